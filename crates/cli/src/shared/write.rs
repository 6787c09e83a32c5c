//! Writes files completely or not at all.
//!
//! Each file is first written under a temporary name in the same folder, and renamed when it is complete. So neither a
//! full disk nor another process can leave half a file. If several files belong together, they are renamed only after
//! all of them are complete, so a failure does not mix old and new files.

mod destination;
mod kind;

pub(crate) use destination::{Destination, claim, protect};
pub(crate) use kind::{Format, Kind};

use crate::shared::output::Failure;
use destination::Found;
use splitbrain_core::text::escape;
use std::collections::BTreeSet;
use std::fs::{self, FileType, Metadata, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};
use tempfile::NamedTempFile;

/// The current temporary files, so that an interrupt can remove them.
static UNFINISHED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Removes all temporary files before the program ends.
pub(crate) fn remove_unfinished() {
    for path in UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner).iter() {
        let _ = fs::remove_file(path);
    }
}

/// The ways to the user's current directory and root, if this process [has moved](crate::shared::travel).
static OUTSIDE: OnceLock<[PathBuf; 2]> = OnceLock::new();

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) fn write_outside(folder: PathBuf, root: PathBuf) {
    OUTSIDE.get_or_init(|| [folder, root]);
}

/// Returns the path by which this process reaches one that the user has named.
pub(crate) fn outside(path: &Path) -> PathBuf {
    match (OUTSIDE.get().filter(|_| path != Path::new("-")), path.strip_prefix("/")) {
        (None, _) => path.to_owned(),
        (Some([_, root]), Ok(rest)) => root.join(rest),
        (Some([folder, _]), Err(_)) => folder.join(path),
    }
}

/// Returns whether anything has this name. If that cannot be told, a claim of the path gives the reason.
pub(crate) fn is_taken(path: &Path) -> bool {
    outside(path).symlink_metadata().is_ok()
}

/// A file to write, with its content.
pub(crate) struct NewFile<'d> {
    destination: &'d Destination,
    bytes: Vec<u8>,
}

impl Destination {
    /// Creates a text file for people.
    pub fn text(&self, text: &str) -> NewFile<'_> {
        self.bytes(escape::lines(text).as_bytes())
    }

    /// Creates a file with JSON or EDN.
    pub fn data(&self, text: &str) -> NewFile<'_> {
        self.bytes(escape::data(text).as_bytes())
    }

    /// Creates a file with exactly these bytes.
    pub fn bytes(&self, bytes: &[u8]) -> NewFile<'_> {
        NewFile { destination: self, bytes: bytes.to_vec() }
    }
}

/// Writes several files that belong together. If one of them cannot be prepared, none is replaced.
pub(crate) fn write_files(files: &[NewFile]) -> Result<(), Failure> {
    let prepared = files.iter().map(|file| file.prepare().map_err(|why| file.destination.failed(&why)));
    let mut prepared = Vec::from_iter(files.iter().zip(prepared.collect::<Result<Vec<_>, _>>()?));

    // A stream can still fail, so it comes before the first file is replaced.
    let streams = Vec::from_iter(prepared.extract_if(.., |(_, it)| matches!(it, Prepared::Stream)));
    for (file, prepared) in streams.into_iter().chain(prepared) {
        file.put(prepared).map_err(|why| file.destination.failed(&why))?;
    }
    Ok(())
}

/// Writes a file that must not exist yet.
pub(crate) fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    write_files(&[claim(path, Kind::New)?.data(text)])
}

/// Writes a file that the user may edit. The same command may run again, but it must not undo those edits.
pub(crate) fn write_template(path: &Path, text: &str) -> Result<(), Failure> {
    write_files(&[claim(path, Kind::template(text))?.data(text)])
}

/// Data that is ready to appear at its destination.
enum Prepared {
    /// A complete temporary file.
    File(Temporary),
    /// A stream takes the bytes directly.
    Stream,
}

impl NewFile<'_> {
    /// Writes a temporary file next to the destination, unless a stream is there.
    fn prepare(&self) -> io::Result<Prepared> {
        let folder = outside(folder_of(self.destination.path()));
        let temporary = |permissions| {
            let mut file = Temporary::within(&folder)?;
            file.write(&self.bytes, permissions).map(|()| file)
        };
        match self.destination.look()? {
            Found::Stream => Ok(Prepared::Stream),
            Found::File(permissions) => temporary(Some(permissions)).map(Prepared::File),
            Found::Nothing => {
                fs::create_dir_all(&folder)?;
                temporary(None).map(Prepared::File)
            }
            Found::Folder => unreachable!("a file is not written to the claim of a folder"),
        }
    }

    /// Renames the temporary file, or writes to the stream.
    fn put(&self, prepared: Prepared) -> io::Result<()> {
        let place = outside(self.destination.path());
        match prepared {
            Prepared::File(file) => file.rename(&place, self.destination.must_be_new()),
            Prepared::Stream => {
                let written = OpenOptions::new().write(true).open(place).and_then(|mut to| to.write_all(&self.bytes));
                // A reader that closes the stream early is not an error.
                written.or_else(|why| if why.kind() == ErrorKind::BrokenPipe { Ok(()) } else { Err(why) })
            }
        }
    }
}

fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// A temporary file. It is removed when it is dropped or when the program is interrupted.
struct Temporary {
    /// `None` after the file has been renamed or removed.
    file: Option<NamedTempFile>,
    name: PathBuf,
}

impl Temporary {
    fn within(folder: &Path) -> io::Result<Self> {
        let mut options = tempfile::Builder::new();
        options.prefix(".splitbrain-").suffix(".part");
        // The umask decides the permissions, as for any new file.
        #[cfg(unix)]
        let everyone = std::os::unix::fs::PermissionsExt::from_mode(0o666);
        #[cfg(unix)]
        options.permissions(everyone);
        // Keep the lock while the file is created, so that an interrupt cannot miss it.
        let mut unfinished = UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner);
        let file = options.tempfile_in(folder)?;
        let name = file.path().to_owned();
        unfinished.insert(name.clone());
        Ok(Temporary { file: Some(file), name })
    }

    /// Writes the content, and sets the permissions of the file that it will replace.
    fn write(&mut self, bytes: &[u8], permissions: Option<Permissions>) -> io::Result<()> {
        let file = self.file.as_mut().expect("it is not renamed yet");
        file.write_all(bytes)?;
        permissions.map_or(Ok(()), |before| file.as_file().set_permissions(before))
    }

    /// Renames the file. With `fresh`, a file that another process has created in the meantime is not replaced.
    fn rename(mut self, path: &Path, fresh: bool) -> io::Result<()> {
        let file = self.file.take().expect("it is not renamed yet");
        let renamed = if fresh { file.persist_noclobber(path) } else { file.persist(path) };
        renamed.map(drop).map_err(|failed| failed.error)
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        // Remove the file from the list only after it has been deleted.
        drop(self.file.take());
        UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner).remove(&self.name);
    }
}

/// Returns whether a path leads to a FIFO or a character device.
fn is_stream(path: &Path, found: &Metadata) -> bool {
    let kind =
        if found.is_symlink() { fs::metadata(path).map(|found| found.file_type()) } else { Ok(found.file_type()) };
    kind.is_ok_and(streams)
}

#[cfg(unix)]
fn streams(kind: FileType) -> bool {
    use std::os::unix::fs::FileTypeExt;
    kind.is_fifo() || kind.is_char_device()
}

#[cfg(not(unix))]
fn streams(_: FileType) -> bool {
    false
}

/// Lets everybody who can read a script execute it.
pub(crate) fn make_executable(path: &Path) -> Result<(), Failure> {
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        let mode = path.metadata().map(|file| file.permissions().mode());
        let set =
            mode.and_then(|mode| std::fs::set_permissions(path, PermissionsExt::from_mode(mode | (mode & 0o444) >> 2)));
        set.map_err(|error| Failure::Bad(format!("{} cannot be made executable: {error}", path.display())))?;
    }
    #[cfg(not(unix))]
    let _ = path;
    Ok(())
}
