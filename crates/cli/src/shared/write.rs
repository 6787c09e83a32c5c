//! Writes files completely or not at all.
//!
//! Each file is first written under a temporary name in the same folder, and renamed when it is complete. So neither a
//! full disk nor another process can leave half a file. If several files belong together, they are renamed only after
//! all of them are complete, so a failure does not mix old and new files. The rest depends on what exists at the path:
//!
//! | at the path | result |
//! |---|---|
//! | nothing | the file is created |
//! | a regular file | it is replaced and keeps its permissions; a write-protected file is refused |
//! | a FIFO or a character device, also through a link (`/dev/stdout`, `/dev/fd/63`) | it receives the data directly |
//! | a link to a regular file, to a folder or to nothing | refused: use the path of the file itself |
//! | a folder, a block device or a socket | refused |

use crate::shared::output::{Failure, plain};
use splitbrain_core::spec::escape;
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

/// A file to write, with its path and content.
pub(crate) struct NewFile {
    path: PathBuf,
    bytes: Vec<u8>,
}

impl NewFile {
    /// Creates a text file for people.
    pub fn text(path: PathBuf, text: &str) -> Self {
        Self::bytes(path, escape::lines(text).as_bytes())
    }

    /// Creates a file with JSON or EDN.
    pub fn data(path: PathBuf, text: &str) -> Self {
        Self::bytes(path, escape::data(text).as_bytes())
    }

    /// Creates a file with exactly these bytes.
    pub fn bytes(path: PathBuf, bytes: &[u8]) -> Self {
        NewFile { path, bytes: bytes.to_vec() }
    }
}

/// Writes several files that belong together. If one of them cannot be prepared, none is replaced.
pub(crate) fn write_files(files: &[NewFile]) -> Result<(), Failure> {
    let places: Vec<PathBuf> = files.iter().map(|file| outside(&file.path)).collect();
    let prepared = files.iter().zip(&places);
    let prepared = prepared.map(|(file, place)| prepare(place, &file.bytes).map_err(|why| failed(&file.path, &why)));
    for (file, prepared) in files.iter().zip(prepared.collect::<Result<Vec<_>, _>>()?) {
        prepared.put(false).map_err(|why| failed(&file.path, &why))?;
    }
    Ok(())
}

fn failed(path: &Path, why: &io::Error) -> Failure {
    Failure::Bad(format!("{} cannot be written: {}", path.display(), plain(why)))
}

/// Writes a file that must not exist yet.
pub(crate) fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    if let Ok(found) = fs::symlink_metadata(path)
        && !is_stream(path, &found)
    {
        return Err(Failure::Bad(format!("{} already exists; not overwriting", path.display())));
    }
    let written = prepare(path, escape::data(text).as_bytes()).and_then(|prepared| prepared.put(true));
    written.map_err(|why| failed(path, &why))
}

/// Data that is ready to appear at a path.
struct Prepared<'a> {
    path: &'a Path,
    what: Content<'a>,
}

enum Content<'a> {
    /// A complete temporary file.
    File(Temporary),
    /// Bytes for a stream.
    Stream(&'a [u8]),
}

/// Writes a temporary file next to `path`, unless a stream is there.
fn prepare<'a>(path: &'a Path, bytes: &'a [u8]) -> io::Result<Prepared<'a>> {
    let refused = |why: &str| Err(io::Error::new(ErrorKind::InvalidInput, why));
    if path == Path::new("-") {
        return refused("`-` is not a file: use /dev/stdout, or ./- for a file of this name");
    }
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let found = match fs::symlink_metadata(path) {
        Ok(found) => Some(found),
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    match &found {
        Some(found) if is_stream(path, found) => return Ok(Prepared { path, what: Content::Stream(bytes) }),
        Some(found) if found.is_symlink() => {
            return refused("it is a symbolic link, and would be replaced; name the file that it leads to");
        }
        Some(found) if found.is_dir() => return refused("it is a directory"),
        Some(found) if !found.is_file() => return refused("it is not a regular file"),
        Some(found) if found.permissions().readonly() => return refused("it is write-protected"),
        Some(_) => {}
        None => create_folder(folder)?,
    }
    let mut file = Temporary::within(folder)?;
    file.write(bytes, found.as_ref().map(Metadata::permissions))?;
    Ok(Prepared { path, what: Content::File(file) })
}

impl Prepared<'_> {
    /// Renames the temporary file, or writes to the stream. With `fresh`, no file may exist at the path.
    fn put(self, fresh: bool) -> io::Result<()> {
        match self.what {
            Content::File(file) => file.rename(self.path, fresh),
            Content::Stream(bytes) => {
                let written = OpenOptions::new().write(true).open(self.path).and_then(|mut to| to.write_all(bytes));
                // A reader that closes the stream early is not an error.
                written.or_else(|why| if why.kind() == ErrorKind::BrokenPipe { Ok(()) } else { Err(why) })
            }
        }
    }
}

/// Creates a folder and its parents.
pub(crate) fn make_folder(folder: &Path) -> Result<(), Failure> {
    create_folder(folder).map_err(|why| failed(folder, &why))
}

/// Creates a folder and its parents. If a file is in the way, the error names it.
fn create_folder(folder: &Path) -> io::Result<()> {
    fs::create_dir_all(folder).map_err(|error| match folder.ancestors().find(|part| part.exists() && !part.is_dir()) {
        Some(file) => io::Error::new(error.kind(), format!("{} is not a directory", file.display())),
        None => error,
    })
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
