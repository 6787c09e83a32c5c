//! Moves this process into a mount namespace of its own, in which files have the paths of a recorded run.
//!
//! The process must not have a second thread yet. Nothing changes for any other process.

use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, unshare};
use nix::unistd::{chdir, getegid, geteuid, pivot_root};
use std::fs::{self, File};
use std::io;
use std::os::fd::IntoRawFd;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

/// Where a new folder is built. Every host that can run machines has this one, and they replace it anyway.
pub(crate) const STAGE: &str = "/sys";
const NONE: Option<&str> = None;

/// Paths that lead to the former current directory, and to the former root.
pub struct Outside {
    pub folder: PathBuf,
    pub root: PathBuf,
}

/// Creates the namespace, with an empty file system in memory at [`STAGE`].
pub(crate) fn begin() -> io::Result<Outside> {
    let handle = |path| File::open(path).map(|open| PathBuf::from(format!("/proc/self/fd/{}", open.into_raw_fd())));
    let outside = Outside { folder: handle(".")?, root: handle("/")? };

    // Without a user namespace, an administrator can still raise limits.
    let (user, group) = (geteuid(), getegid());
    if unshare(CloneFlags::CLONE_NEWNS).is_err() {
        unshare(CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS)?;
        fs::write("/proc/self/setgroups", "deny")?;
        fs::write("/proc/self/uid_map", format!("{user} {user} 1"))?;
        fs::write("/proc/self/gid_map", format!("{group} {group} 1"))?;
    }

    mount(NONE, "/", NONE, MsFlags::MS_PRIVATE | MsFlags::MS_REC, NONE)?;
    mount(Some("tmpfs"), STAGE, Some("tmpfs"), MsFlags::MS_NOSUID, Some("size=5g,mode=755"))?;
    Ok(outside)
}

pub(crate) fn staged(path: &Path) -> PathBuf {
    Path::new(STAGE).join(path.strip_prefix("/").unwrap_or(path))
}

/// Makes a file or a folder appear at a new place.
pub(crate) fn show(source: &Path, place: &Path) -> io::Result<()> {
    if source.is_dir() { fs::create_dir_all(place) } else { File::create(place).map(drop) }?;
    Ok(mount(Some(source), place, NONE, MsFlags::MS_BIND | MsFlags::MS_REC, NONE)?)
}

/// Lets the stage replace a folder.
pub(crate) fn finish(folder: &Path) -> io::Result<()> {
    if folder.parent().is_some() {
        return Ok(mount(Some(STAGE), folder, NONE, MsFlags::MS_MOVE, NONE)?);
    }

    // See the notes in pivot_root(2).
    fs::create_dir(staged(Path::new(STAGE)))?;
    chdir(STAGE)?;
    pivot_root(".", ".")?;
    umount2(".", MntFlags::MNT_DETACH)?;
    Ok(chdir("/")?)
}

/// Gives the current directory a second path, and goes there.
pub fn move_to(path: &Path) -> io::Result<Outside> {
    let (here, outside) = (std::env::current_dir()?, begin()?);

    // Nothing can be created in a folder of the host, so a copy of its entries replaces the last one that exists.
    let existing = path.ancestors().find(|folder| folder.is_dir()).unwrap_or(path);
    let missing = path.strip_prefix(existing).unwrap_or(path);
    if existing == path {
        show(&here, path)?;
    } else {
        for entry in existing.read_dir()?.flatten() {
            let (source, place) = (entry.path(), staged(entry.file_name().as_ref()));
            match source.read_link() {
                _ if missing.starts_with(entry.file_name()) || source == Path::new(STAGE) => {}
                Ok(target) => symlink(target, place)?,
                // An entry can have gone meanwhile, or belong to a file system that only its owner may use.
                Err(_) => _ = show(&source, &place),
            }
        }
        show(&here, &staged(missing))?;
        finish(existing)?;
    }
    std::env::set_current_dir(path).map(|()| outside)
}
