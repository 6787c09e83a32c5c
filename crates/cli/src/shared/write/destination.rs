//! Decides where a command may write. A command [claims](claim) each path before its work begins, and nothing can be
//! written without such a claim.
//!
//! | at the path | result |
//! |---|---|
//! | nothing | allowed, if its folder takes a new file |
//! | a file that the command has read, under any name | refused |
//! | a file that splitbrain has written as the same [`Kind`], or an empty one | it is replaced |
//! | any other regular file, or a write-protected one | refused |
//! | a FIFO or a character device, also through a link (`/dev/stdout`, `/dev/fd/63`) | it receives the data directly |
//! | a link to a regular file, to a folder or to nothing | refused: use the path of the file itself |
//! | a folder, a block device or a socket | refused |

use super::kind::{Format, Kind};
use super::{Temporary, folder_of, is_stream, outside};
use crate::shared::output::{Failure, plain};
use std::collections::BTreeMap;
use std::fs::{self, Metadata, Permissions};
use std::io::{self, ErrorKind};
use std::path::{Component, Path, PathBuf};
use std::sync::{Mutex, PoisonError};

/// A path at which the command may write one kind of output.
#[derive(Clone, Debug)]
pub(crate) struct Destination {
    path: PathBuf,
    kind: Kind,
}

/// What a destination holds at present.
pub(super) enum Found {
    Nothing,
    Stream,
    Folder,
    /// A file that may be replaced.
    File(Permissions),
}

/// Checks that the command may write this kind of output at a path. It changes no file, and creates no folder.
pub(crate) fn claim(path: impl Into<PathBuf>, kind: impl Into<Kind>) -> Result<Destination, Failure> {
    let destination = Destination { path: path.into(), kind: kind.into() };
    let checked = destination.look().and_then(|found| {
        if matches!(found, Found::Stream) {
            return Ok(());
        }
        destination.reserve()?;
        // The user learns now, and not after an hour of work, that the folder is read-only.
        Temporary::within(&destination.existing_folder()?).map(drop)
    });
    checked.map_err(|why| destination.failed(&why))?;
    Ok(destination)
}

impl From<Format> for Kind {
    fn from(format: Format) -> Self {
        Kind::File(format)
    }
}

const NOT_NEW: &str = "it already exists: expected a new or an empty folder";

fn refused<T>(why: impl Into<String>) -> io::Result<T> {
    Err(io::Error::new(ErrorKind::InvalidInput, why.into()))
}

impl Destination {
    /// Returns the path as the user knows it.
    pub fn path(&self) -> &Path {
        &self.path
    }

    pub(super) fn must_be_new(&self) -> bool {
        self.kind == Kind::New
    }

    pub(super) fn failed(&self, why: &io::Error) -> Failure {
        Failure::Bad(format!("{} cannot be written: {}", self.path.display(), plain(why)))
    }

    /// Returns what is at the path, or the reason why it must stay. Writing asks again, because hours may have passed
    /// since the claim.
    pub(super) fn look(&self) -> io::Result<Found> {
        if self.path == Path::new("-") {
            return refused("`-` is not a file: use /dev/stdout, or ./- for a file of this name");
        }
        let place = outside(&self.path);
        if self.kind.is_folder() && place.is_dir() {
            self.check_content(&place)?;
            return Ok(Found::Folder);
        }
        if !self.kind.is_folder() && self.path.to_string_lossy().ends_with(std::path::is_separator) {
            return refused("it is a directory's name; add the name of a file");
        }
        if let Some(extension) = self.kind.wrong_extension(&self.path) {
            return refused(format!("its name ends in `.{extension}`, but this output is {}", self.kind.name()));
        }

        match fs::symlink_metadata(&place) {
            Ok(_) if self.kind == Kind::NewFolder => refused(NOT_NEW),
            Ok(_) if self.kind.is_folder() => refused("it is not a directory"),
            Ok(found) if is_stream(&place, &found) => Ok(Found::Stream),
            Ok(found) => self.check_file(&place, &found).map(|()| Found::File(found.permissions())),
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => Ok(Found::Nothing),
            Err(error) => Err(error),
        }
    }

    fn check_file(&self, place: &Path, found: &Metadata) -> io::Result<()> {
        // A hunt reads its coverage in order to replace it.
        let is_update = matches!(self.kind, Kind::Update | Kind::File(Format::Coverage));
        if !is_update && place.is_file() && inputs().iter().any(|input| is_same_file(input, place)) {
            return refused("it is an input of this command; choose another name");
        }

        let is_unedited = |text: &String| found.is_file() && fs::read(place).is_ok_and(|old| old == text.as_bytes());
        match &self.kind {
            Kind::Template(text) if is_unedited(text) => {}
            Kind::Template(_) | Kind::New => return refused("it already exists; not overwriting"),
            _ => {}
        }

        if found.is_symlink() {
            return refused("it is a symbolic link, and would be replaced; name the file that it leads to");
        }
        if found.is_dir() {
            return refused("it is a directory");
        }
        if !found.is_file() {
            return refused("it is not a regular file");
        }
        if found.permissions().readonly() {
            return refused("it is write-protected");
        }

        if let Kind::File(format) = self.kind
            && !format.is_format_of(place)?
        {
            let kind = self.kind.name();
            return refused(format!(
                "it exists, and splitbrain has not written it as {kind}; remove it, or use another name"
            ));
        }
        Ok(())
    }

    fn check_content(&self, folder: &Path) -> io::Result<()> {
        if self.kind == Kind::Folder || folder.read_dir()?.next().is_none() {
            return Ok(());
        }
        let Kind::OwnFolder(witness, format) = self.kind else {
            return refused(NOT_NEW);
        };

        let is_inside = |input: &PathBuf| {
            let mut folders = input.ancestors().skip(1);
            folders.any(|above| same_file::is_same_file(above, folder).unwrap_or(false))
        };
        if inputs().iter().filter_map(|input| input.canonicalize().ok()).any(|input| is_inside(&input)) {
            return refused("it has an input of this command; choose another folder");
        }
        let witness = folder.join(witness);
        if !witness.is_file() || !format.is_format_of(&witness)? {
            return refused(format!("it has other files than {}; choose another folder", Kind::File(format).name()));
        }
        Ok(())
    }

    /// Keeps two outputs of one command apart.
    fn reserve(&self) -> io::Result<()> {
        static RESERVED: Mutex<BTreeMap<PathBuf, Kind>> = Mutex::new(BTreeMap::new());
        if self.kind == Kind::Update {
            return Ok(());
        }

        let mut reserved = RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
        let earlier = reserved.entry(std::path::absolute(&self.path)?).or_insert_with(|| self.kind.clone());
        if *earlier != self.kind {
            return refused(format!("this command also writes {} there; choose another name", earlier.name()));
        }
        Ok(())
    }

    /// Returns the innermost folder on the way to the output that exists already.
    fn existing_folder(&self) -> io::Result<PathBuf> {
        let folder = if self.kind.is_folder() { &self.path } else { folder_of(&self.path) };
        let existing = folder.ancestors().find(|part| outside(part).exists()).unwrap_or(Path::new("."));
        if !outside(existing).is_dir() {
            return refused(format!("{} is not a directory", existing.display()));
        }
        // Once the missing folder is created, `..` can lead to a file that nobody has looked at.
        let missing = folder.strip_prefix(existing).unwrap_or(folder);
        if missing.components().any(|part| part == Component::ParentDir) {
            return refused("its `..` follows a folder that does not exist");
        }
        Ok(outside(existing))
    }
}

/// The inputs that the reader of scenarios does not know.
static OTHER_INPUTS: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

/// Protects an input that is read as a stream, such as a history.
pub(crate) fn protect(input: &Path) {
    OTHER_INPUTS.lock().unwrap_or_else(PoisonError::into_inner).push(input.to_owned());
}

fn inputs() -> Vec<PathBuf> {
    let mut inputs = splitbrain_scenario::files_read();
    inputs.extend_from_slice(&OTHER_INPUTS.lock().unwrap_or_else(PoisonError::into_inner));
    inputs
}

fn is_same_file(input: &Path, file: &Path) -> bool {
    use same_file::Handle;
    let input = match input {
        _ if input == Path::new("-") => Handle::stdin(),
        _ if input.is_file() => Handle::from_path(input),
        // Opening a FIFO would block.
        _ => return false,
    };
    input.is_ok_and(|input| Handle::from_path(file).is_ok_and(|file| file == input))
}
