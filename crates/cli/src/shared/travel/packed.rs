//! A failure in one archive with the files of the host that its programs use.
//!
//! The archive is a tar file in gzip. It has `failure.json`, then `files.json` with a list of all [`Entry`]s, and then
//! the content of each file below `root/`.

mod archive;
mod collect;
mod unpack;

pub use archive::write;
pub use collect::collect;
pub use unpack::enter;

use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// The files of an archive are unpacked into memory.
pub const BYTES_MAX: u64 = 4 << 30;
const ENTRIES_MAX: usize = 200_000;

/// The folders that come from the kernel.
const OF_KERNEL: [&str; 3] = ["/dev", "/proc", "/sys"];

fn is_of_kernel(path: &Path) -> bool {
    OF_KERNEL.iter().any(|folder| path.starts_with(folder))
}

/// A name on the host. Entries follow their folder, in the order in which that lists them.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    pub path: PathBuf,
    pub kind: Kind,
    pub mode: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Kind {
    Folder,
    Link {
        target: PathBuf,
    },
    /// A file that a program has read.
    File(Status),
    /// A file of which programs know only the status. The archive lacks its content.
    Stub(Status),
}

/// Python compares both with those in a compiled module.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Status {
    pub size: u64,
    /// Seconds since 1970, and nanoseconds.
    pub modified: [i64; 2],
}

impl Entry {
    /// Returns its size if the archive has its content.
    pub fn packed_size(&self) -> Option<u64> {
        if let Kind::File(status) = self.kind { Some(status.size) } else { None }
    }
}

fn check_size(entries: &[Entry]) -> Result<(), String> {
    let bytes = entries.iter().filter_map(Entry::packed_size).fold(0, u64::saturating_add);
    if bytes > BYTES_MAX || entries.len() > ENTRIES_MAX {
        let (count, gib) = (entries.len(), BYTES_MAX >> 30);
        return Err(format!("it has {bytes} bytes in {count} entries, but the limits are {gib} GiB and {ENTRIES_MAX}"));
    }
    Ok(())
}
