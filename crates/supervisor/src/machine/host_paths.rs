//! Which path of the host a path of a machine stands for.

use super::Machine;
use super::mounts::{NAME_FILES, PRIVATE, kept};
use splitbrain_core::programs::host::Access;
use std::path::{Path, PathBuf};

impl Machine {
    /// Returns `None` for the machine's own files. Of those that it replaces, only their existence matters.
    pub(crate) fn on_host(&self, path: &Path, access: Access) -> Option<(PathBuf, Access)> {
        let mounted = self.options.mounts.iter().find_map(|mount| {
            Some(mount.source.iter().chain(path.strip_prefix(&mount.place).ok()?).collect::<PathBuf>())
        });
        if let Some(source) = mounted {
            return Some((source, access));
        }

        let is_private = ["/dev", "/proc", "/sys"].iter().chain(&PRIVATE).any(|own| path.starts_with(own));
        let is_kept = || self.kept.get_or_init(|| kept(&self.options.visible)).iter().any(|one| path.starts_with(one));
        let access = if NAME_FILES.iter().any(|file| path == *file) { Access::Seen } else { access };
        (path.is_absolute() && (!is_private || is_kept())).then(|| (path.to_owned(), access))
    }

    /// Returns the paths of the host whose existence has decided how the machine is built.
    pub fn foundations(&self) -> Vec<PathBuf> {
        let mounts = self.options.mounts.iter();
        let of_mounts = mounts.flat_map(|mount| [mount.source.clone(), mount.place.iter().take(2).collect()]);
        kept(&self.options.visible).into_iter().chain(NAME_FILES.map(PathBuf::from)).chain(of_mounts).collect()
    }
}
