//! The bytes of a file. Holes take no memory, and copies share their pages: a log may be preallocated to many MiB.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use splitbrain_core::node::Digest;
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock, OnceLock};

pub const PAGE: usize = 4096;

/// All pages that a program has filled with zeros.
static ZEROS: LazyLock<Arc<[u8; PAGE]>> = LazyLock::new(|| Arc::new([0; PAGE]));

#[derive(Clone, Default)]
pub struct Content {
    size: usize,
    /// The offset up to which `fallocate` has given it blocks.
    pub(crate) reserved: usize,
    /// Each start and each crash state copies all files, and changes few of them.
    pages: Arc<Pages>,
}

#[derive(Clone, Default)]
struct Pages {
    /// All bytes beyond the size are 0.
    by_number: BTreeMap<usize, Arc<[u8; PAGE]>>,
    fingerprint: OnceLock<u128>,
}

impl Content {
    pub fn size(&self) -> usize {
        self.size
    }

    /// Returns up to `most` bytes.
    pub fn read(&self, offset: usize, most: usize) -> Vec<u8> {
        let mut bytes = vec![0; most.min(self.size.saturating_sub(offset))];
        let end = offset + bytes.len();
        for (number, page) in self.pages.by_number.range(offset / PAGE..=end / PAGE) {
            let (from, to) = (offset.max(number * PAGE), end.min((number + 1) * PAGE));
            bytes[from - offset..to - offset].copy_from_slice(&page[from - number * PAGE..to - number * PAGE]);
        }
        bytes
    }

    /// Returns the offset and the bytes of each page that may have other bytes than zeros.
    pub fn pages(&self) -> impl Iterator<Item = (usize, &[u8])> {
        let filled = self.pages.by_number.iter().filter(|(_, page)| !Arc::ptr_eq(page, &ZEROS));
        filled.map(|(number, page)| (number * PAGE, &page[..PAGE.min(self.size - number * PAGE)]))
    }

    /// Returns whether the page with this number is no hole.
    pub fn has_page(&self, number: usize) -> bool {
        self.pages.by_number.contains_key(&number)
    }

    /// Returns a hash of its size and its bytes.
    pub fn fingerprint(&self) -> u128 {
        let pages = self.pages().map(|(offset, bytes)| (offset, Digest::of_bytes(bytes)));
        *self.pages.fingerprint.get_or_init(|| Digest::of(&(self.size, Vec::from_iter(pages))))
    }

    /// Begins each change, even one of only the size.
    fn pages_mut(&mut self) -> &mut BTreeMap<usize, Arc<[u8; PAGE]>> {
        let pages = Arc::make_mut(&mut self.pages);
        pages.fingerprint.take();
        &mut pages.by_number
    }

    pub fn write(&mut self, mut offset: usize, mut bytes: &[u8]) {
        self.size = self.size.max(offset + bytes.len());
        let pages = self.pages_mut();
        while !bytes.is_empty() {
            let (part, rest) = bytes.split_at(bytes.len().min(PAGE - offset % PAGE));
            let page = pages.entry(offset / PAGE).or_insert_with(|| ZEROS.clone());
            if !page[offset % PAGE..].starts_with(part) {
                Arc::make_mut(page)[offset % PAGE..][..part.len()].copy_from_slice(part);
            }
            (offset, bytes) = (offset + part.len(), rest);
        }
    }

    pub fn resize(&mut self, size: usize) {
        if size < self.size {
            self.reserved = self.reserved.min(size);
        }
        self.size = size;
        let pages = self.pages_mut();
        pages.split_off(&size.div_ceil(PAGE));
        if let Some(last) = pages.get_mut(&(size / PAGE)) {
            Arc::make_mut(last)[size % PAGE..].fill(0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{Purpose, Stream};

    #[test]
    fn each_change_of_a_copy_renews_only_its_own_fingerprint() {
        let changes: [fn(&mut Content); 3] = [|it| it.write(0, b"b"), |it| it.write(9, &[]), |it| it.resize(9)];
        for change in changes {
            let mut original = Content::default();
            original.write(0, b"a");
            let (before, mut copy) = (original.fingerprint(), original.clone());

            change(&mut copy);
            assert_ne!(copy.fingerprint(), before);
            assert_eq!((original.fingerprint(), original.read(0, 9)), (before, b"a".to_vec()));
        }
    }

    #[test]
    fn it_behaves_like_a_vector() {
        let mut draws = Stream::new(0, Purpose::Disk, 0);
        let mut place = || (draws.below(9) * 2048 + draws.below(3)).saturating_sub(1) as usize;
        let (mut content, mut model) = (Content::default(), Vec::new());
        for round in 1..2000_usize {
            let (offset, length) = (place(), place());
            if round.is_multiple_of(3) {
                content.resize(offset);
                model.resize(offset, 0);
            } else {
                content.write(offset, &vec![round as u8; length]);
                model.resize(model.len().max(offset + length), 0);
                model[offset..][..length].fill(round as u8);
            }
            let (offset, most) = (place(), place());
            assert!(content.read(offset, most).iter().eq(model.iter().skip(offset).take(most)), "round {round}");
            assert!(content.pages().all(|(offset, bytes)| model[offset..].starts_with(bytes)));
        }
    }
}
