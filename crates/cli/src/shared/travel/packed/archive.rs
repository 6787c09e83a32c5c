//! Writes and reads the archive. The reader trusts nothing in it: only a checked list decides where files go.

use super::{Entry, Kind, check_size, is_of_kernel};
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read, Take};
use std::path::{Component, Path, PathBuf};

const FAILURE: &str = "failure.json";
const LIST: &str = "files.json";
/// The limit for both, and for whatever else an archive has besides the listed content.
const TEXT_MAX: u64 = 1 << 28;

fn member_of(entry: &Entry) -> PathBuf {
    Path::new("root").join(entry.path.strip_prefix("/").unwrap_or(&entry.path))
}

/// Returns the archive. It has no time and no owner of its own, so the same files give the same bytes.
pub fn write(failure: &str, entries: &[Entry]) -> io::Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
    let mut add = |name: &Path, mode: u32, size: u64, content: &mut dyn Read| {
        let mut header = tar::Header::new_gnu();
        header.set_mode(mode);
        header.set_size(size);
        archive.append_data(&mut header, name, content)
    };

    let list = serde_json::to_string_pretty(entries)?;
    for (name, text) in [(FAILURE, failure), (LIST, &list)] {
        add(Path::new(name), 0o644, text.len() as u64, &mut text.as_bytes())?;
    }
    for (entry, size) in entries.iter().filter_map(|entry| Some((entry, entry.packed_size()?))) {
        let mut content = File::open(&entry.path)?.take(size);
        add(&member_of(entry), entry.mode, size, &mut content)?;
        if content.limit() > 0 {
            return Err(io::Error::other(format!("{} has changed meanwhile", entry.path.display())));
        }
    }
    archive.into_inner()?.finish()
}

/// Where the content of an archive goes.
pub trait Destination {
    /// Creates all entries, with empty files.
    fn create(&mut self, entries: &[Entry]) -> io::Result<()>;
    fn fill(&mut self, entry: &Entry, content: &mut dyn Read) -> io::Result<()>;
}

type Source = Take<GzDecoder<File>>;

/// Unpacks a whole archive, and returns its failure file. The error says what is wrong with it.
pub fn read(file: File, destination: &mut dyn Destination) -> Result<String, String> {
    let damaged = |error: io::Error| format!("it is damaged: {error}");
    // Headers take at most a few times as much as the list that names them.
    let mut archive = tar::Archive::new(GzDecoder::new(file).take(super::BYTES_MAX + 4 * TEXT_MAX));
    let mut members = archive.entries().map_err(damaged)?;

    let mut next = |name: &Path| {
        let member = members.next().ok_or_else(|| format!("it ends before `{}`", name.display()))?.map_err(damaged)?;
        let found = member.path().map_err(damaged)?;
        if found != name || !member.header().entry_type().is_file() {
            return Err(format!("found `{}`, expected the file `{}`", found.display(), name.display()));
        }
        Ok(member)
    };
    let failure = text(next(Path::new(FAILURE))?)?;
    let entries: Vec<Entry> = serde_json::from_str(&text(next(Path::new(LIST))?)?)
        .map_err(|error| format!("`{LIST}` is damaged: {error}"))?;
    check_size(&entries)?;
    check_paths(&entries)?;

    destination.create(&entries).map_err(|error| format!("it cannot be unpacked: {error}"))?;
    for (entry, size) in entries.iter().filter_map(|entry| Some((entry, entry.packed_size()?))) {
        let mut member = next(&member_of(entry))?;
        if member.size() != size {
            return Err(format!("{} has {} bytes, but the list says {size}", entry.path.display(), member.size()));
        }
        destination.fill(entry, &mut member).map_err(damaged)?;
    }

    if let Some(member) = members.next() {
        return Err(format!(
            "`{}` is not in its list",
            member.and_then(|it| Ok(it.path()?.into_owned())).map_err(damaged)?.display()
        ));
    }
    // The checksum of all bytes follows the last one.
    let mut rest = archive.into_inner();
    io::copy(&mut rest, &mut io::sink()).map_err(damaged)?;
    if rest.limit() == 0 { Err("it is longer than its list says".to_owned()) } else { Ok(failure) }
}

fn text(mut member: tar::Entry<Source>) -> Result<String, String> {
    let name = String::from_utf8_lossy(&member.path_bytes()).into_owned();
    if member.size() > TEXT_MAX {
        return Err(format!("`{name}` has {} bytes, but the limit is {TEXT_MAX}", member.size()));
    }

    let mut text = String::new();
    member.read_to_string(&mut text).map(|_| text).map_err(|error| format!("`{name}` is damaged: {error}"))
}

/// Each entry must be new, and lie in a folder of the list. So nothing is ever written through a link.
fn check_paths(entries: &[Entry]) -> Result<(), String> {
    let (mut folders, mut all) = (BTreeSet::from([Path::new("/")]), BTreeSet::new());
    for Entry { path, kind, .. } in entries {
        let has_name = matches!(path.components().next_back(), Some(Component::Normal(_)));
        let is_inside = has_name && path.parent().is_some_and(|parent| folders.contains(parent)) && !is_of_kernel(path);
        if !is_inside || !all.insert(path) {
            return Err(format!("the path `{}` leads outside its folders, or stands twice", path.display()));
        }
        folders.extend((*kind == Kind::Folder).then_some(path.as_path()));
    }
    Ok(())
}
