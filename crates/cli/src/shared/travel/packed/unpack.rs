//! Makes the files of an archive the root folder of this process.
//!
//! Splitbrain and its machines then find each file under its recorded path, and nothing else. The files are in memory,
//! and disappear with the process.

use super::archive::{self, Destination};
use super::{Entry, Kind, Status};
use crate::shared::travel::namespace::{self, Outside, STAGE, staged};
use nix::sys::stat::futimens;
use nix::sys::time::TimeSpec;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

/// The folders that a machine replaces by its own.
const PRIVATE: [&str; 3] = ["/run", "/tmp", "/var/tmp"];

/// Unpacks an archive and enters it. Returns the text of its failure file.
pub fn enter(path: &Path) -> Result<(String, Outside), String> {
    let file = File::open(path).map_err(|error| format!("it cannot be read: {error}"))?;
    let no_namespace = |error| format!("it needs a mount namespace, like the supervisor, and gets none: {error}");

    let outside = namespace::begin().map_err(no_namespace)?;
    let failure = archive::read(file, &mut Stage)?;
    change_root().map_err(no_namespace)?;
    Ok((failure, outside))
}

fn change_root() -> io::Result<()> {
    for folder in ["/dev", "/proc"].map(Path::new) {
        namespace::show(folder, &staged(folder))?;
    }
    namespace::finish(Path::new("/"))?;

    // From here on, an absolute link of the archive leads into it.
    PRIVATE.into_iter().try_for_each(fs::create_dir_all)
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
