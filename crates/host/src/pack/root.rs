//! Makes the files of an archive the root folder of this process, in a mount namespace of its own.
//!
//! Splitbrain and its machines then find each file under its recorded path, and nothing else. The files are in memory,
//! and disappear with the process.

use super::archive::{self, Destination};
use super::{Entry, Kind, OF_KERNEL, Status};
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, unshare};
use nix::sys::stat::futimens;
use nix::sys::time::TimeSpec;
use nix::unistd::{chdir, getegid, geteuid, pivot_root};
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, Read};
use std::os::fd::IntoRawFd;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};

/// Where the root is built. Every host that can run machines has this folder.
const STAGE: &str = "/sys";
/// The folders that a machine replaces by its own.
const PRIVATE: [&str; 3] = ["/run", "/tmp", "/var/tmp"];
const NONE: Option<&str> = None;

/// What remains of the world outside.
pub struct Entered {
    /// The text of the failure file.
    pub failure: String,
    /// Paths that lead to the former current directory, and to the former root.
    pub folder: PathBuf,
    pub root: PathBuf,
}

/// Unpacks an archive and enters it. The process must not have a second thread yet.
pub fn enter(path: &Path) -> Result<Entered, String> {
    let file = File::open(path).map_err(|error| format!("it cannot be read: {error}"))?;
    let handle = |path| File::open(path).map(|open| PathBuf::from(format!("/proc/self/fd/{}", open.into_raw_fd())));
    let outside = |path| handle(path).map_err(|error| format!("the folder `{path}` cannot be opened: {error}"));
    let (folder, root) = (outside(".")?, outside("/")?);

    let no_namespace = |error| format!("it needs a mount namespace, like the supervisor, and gets none: {error}");
    stage().map_err(no_namespace)?;
    let failure = archive::read(file, &mut Stage)?;
    pivot().map_err(no_namespace)?;
    Ok(Entered { failure, folder, root })
}

fn stage() -> io::Result<()> {
    // Without a user namespace, an administrator can still raise limits.
    let (user, group) = (geteuid(), getegid());
    if unshare(CloneFlags::CLONE_NEWNS).is_err() {
        unshare(CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS)?;
        fs::write("/proc/self/setgroups", "deny")?;
        fs::write("/proc/self/uid_map", format!("{user} {user} 1"))?;
        fs::write("/proc/self/gid_map", format!("{group} {group} 1"))?;
    }

    mount(NONE, "/", NONE, MsFlags::MS_PRIVATE | MsFlags::MS_REC, NONE)?;
    Ok(mount(Some("tmpfs"), STAGE, Some("tmpfs"), MsFlags::MS_NOSUID, Some("size=5g,mode=755"))?)
}

fn pivot() -> io::Result<()> {
    for folder in OF_KERNEL {
        fs::create_dir(staged(Path::new(folder)))?;
    }
    for folder in ["/dev", "/proc"] {
        mount(Some(folder), &staged(Path::new(folder)), NONE, MsFlags::MS_BIND | MsFlags::MS_REC, NONE)?;
    }

    // See the notes in pivot_root(2).
    chdir(STAGE)?;
    pivot_root(".", ".")?;
    umount2(".", MntFlags::MNT_DETACH)?;

    // From here on, no link of the archive can lead outside.
    chdir("/")?;
    PRIVATE.into_iter().try_for_each(fs::create_dir_all)
}

fn staged(path: &Path) -> PathBuf {
    Path::new(STAGE).join(path.strip_prefix("/").unwrap_or(path))
}

struct Stage;

impl Destination for Stage {
    fn create(&mut self, entries: &[Entry]) -> io::Result<()> {
        let mut entries = Vec::from_iter(entries);
        if lists_newest_first()? {
            entries.reverse();
        }
        entries.sort_by_key(|entry| entry.path.iter().count());

        for Entry { path, kind, mode } in entries {
            let path = staged(path);
            match kind {
                Kind::Link { target } => {
                    symlink(target, path)?;
                    continue;
                }
                Kind::Folder => fs::create_dir(&path)?,
                Kind::File(status) | Kind::Stub(status) => set_status(&File::create_new(&path)?, status)?,
            }
            fs::set_permissions(path, Permissions::from_mode(mode & 0o777))?;
        }
        Ok(())
    }

    fn fill(&mut self, entry: &Entry, content: &mut dyn Read) -> io::Result<()> {
        let mut file = OpenOptions::new().write(true).open(staged(&entry.path))?;
        io::copy(content, &mut file)?;
        if let Kind::File(status) = &entry.kind { set_status(&file, status) } else { Ok(()) }
    }
}

fn set_status(file: &File, Status { size, modified: [seconds, nanos] }: &Status) -> io::Result<()> {
    let time = TimeSpec::new(*seconds, *nanos);
    file.set_len(*size)?;
    Ok(futimens(file, &time, &time)?)
}

/// Returns the order in which tmpfs lists a folder, which differs between kernels. Java's class path depends on it.
fn lists_newest_first() -> io::Result<bool> {
    let [old, new] = ["old", "new"].map(|name| Path::new(STAGE).join(name));
    fs::create_dir(&old)?;
    fs::create_dir(&new)?;

    let is_newest = fs::read_dir(STAGE)?.flatten().next().is_some_and(|first| first.path() == new);
    fs::remove_dir(old)?;
    fs::remove_dir(new).map(|()| is_newest)
}
