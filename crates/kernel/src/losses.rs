//! Says what a power failure has done to each file.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::files::{Content, Inode, PAGE, ROOT, Tree};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// What one file has lost.
#[derive(Debug, PartialEq, Eq)]
pub struct Loss {
    pub inode: Inode,
    pub path: String,
    /// A noun phrase, such as "the creation of log/1".
    pub what: String,
    /// The bytes that it no longer has.
    pub bytes: Vec<Range<usize>>,
}

/// Compares the files before a power failure with those after it. The result is in the order of the paths.
pub fn losses(before: &Tree, after: &Tree) -> Vec<Loss> {
    let (old, new) = (paths(before), paths(after));
    let inodes: BTreeSet<Inode> = old.values().copied().collect();

    // A name that the program had taken from a file.
    let returned = |inode| new.iter().find(|(path, other)| **other == inode && old.get(*path) != Some(other));

    let mut losses = BTreeMap::new();
    for (path, &inode) in &old {
        let name = match (new.get(path), returned(inode)) {
            (Some(same), _) if *same == inode => None,
            (_, Some((former, _))) => Some(format!("the renaming of {former} to {path}")),
            (Some(_), None) => Some(format!("the replacement of {path}")),
            (None, None) => Some(format!("the creation of {path}")),
        };
        let survives = name.is_none() || returned(inode).is_some();
        let (written, left) = (before.content(inode), after.content(inode));
        let (mut bytes, data) = match survives {
            true => {
                let bytes = differences(written, left);
                let data = lost_data(written, left, &bytes, path);
                (bytes, data)
            }
            false => (Vec::new(), None),
        };
        let kept = if survives { left.size() } else { 0 };
        bytes.extend((kept < written.size()).then(|| kept..written.size()));

        let what = name.into_iter().chain(data).reduce(|name, data| format!("{name}, and {data}"));
        losses.extend(what.map(|what| (path, Loss { inode, path: path.clone(), what, bytes })));
    }

    for (path, &inode) in new.iter().filter(|(path, inode)| !old.contains_key(*path) && !inodes.contains(inode)) {
        let what = format!("the removal of {path}");
        losses.insert(path, Loss { inode, path: path.clone(), what, bytes: Vec::new() });
    }
    losses.into_values().collect()
}

fn paths(tree: &Tree) -> BTreeMap<String, Inode> {
    let (mut paths, mut folders) = (BTreeMap::new(), vec![(String::new(), ROOT)]);
    while let Some((prefix, folder)) = folders.pop() {
        for (name, inode) in tree.entries(folder) {
            let path = format!("{prefix}{}", name.replace('\0', "\\x"));
            folders.extend(inode.is_directory.then(|| (format!("{path}/"), inode)));
            paths.insert(path, inode);
        }
    }
    paths
}

/// Returns the bytes that a file has before and afterwards, but with other values.
fn differences(before: &Content, after: &Content) -> Vec<Range<usize>> {
    let common = before.size().min(after.size());
    let starts: BTreeSet<usize> = before.pages().chain(after.pages()).map(|(start, _)| start).collect();

    let mut ranges: Vec<Range<usize>> = Vec::new();
    for &start in starts.range(..common) {
        let [old, new] = [before, after].map(|content| content.read(start, PAGE.min(common - start)));
        for byte in (0..old.len()).filter(|offset| old[*offset] != new[*offset]).map(|offset| start + offset) {
            match ranges.last_mut() {
                Some(last) if last.end == byte => last.end += 1,
                _ => ranges.push(byte..byte + 1),
            }
        }
    }
    ranges
}

fn lost_data(before: &Content, after: &Content, differences: &[Range<usize>], path: &str) -> Option<String> {
    let range = differences.first().zip(differences.last()).map(|(first, last)| (first.start, last.end - 1));
    let are_zeros = differences.iter().all(|it| after.read(it.start, it.len()).iter().all(|byte| *byte == 0));

    if range.is_some() && after.pages().all(|(_, bytes)| bytes.iter().all(|byte| *byte == 0)) {
        return Some(format!("all data of {path}, which has {} zeros", after.size()));
    }

    let instead = if are_zeros { "zeros" } else { "older data" };
    let bytes =
        range.map(|(first, last)| format!("writes to the bytes {first} to {last} of {path}, which has {instead}"));
    let size = format!("{} bytes instead of {}", after.size(), before.size());
    match (bytes, after.size().cmp(&before.size())) {
        (bytes, std::cmp::Ordering::Equal) => bytes,
        (Some(bytes), _) => Some(format!("{bytes} there, and {size}")),
        (None, std::cmp::Ordering::Less) => Some(format!("the end of {path}, which has {size}")),
        (None, std::cmp::Ordering::Greater) => Some(format!("the truncation of {path}, which has {size}")),
    }
}
