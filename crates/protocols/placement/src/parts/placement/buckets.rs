//! Members in a row of buckets: jump consistent hashing (Lamping & Veach 2014) and the plain modulo.

use crate::parts::placement::{Member, Salt, Zones};
use splitbrain_core::node::{NodeId, SortedSet};
/// How a key finds its bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Row {
    /// With [`jump`]. Few keys move when a bucket is added or removed at the end of the row.
    Jump,
    /// With the hash modulo the number of buckets. Nearly all keys move after every change.
    Modulo,
}

/// The members in ascending order, each with as many buckets as its weight.
///
/// Jump hashing "is only suitable when buckets can be numbered sequentially", and arbitrary ones "cannot be removed".
/// If a member in the middle joins or leaves, all buckets after it shift.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Buckets {
    row: Row,
    salt: Salt,
    buckets: Vec<NodeId>,
    zones: Zones,
}

/// Returns the bucket of a key: figure 1 of the paper, with integers. The paper uses floating-point numbers, whose
/// rounding gives another bucket for a few keys in many millions.
///
/// # Panics
/// Panics if `buckets` is 0.
pub fn jump(key: u64, buckets: u64) -> u64 {
    assert!(buckets > 0, "no bucket to jump to");
    let (mut key, mut bucket, mut next) = (key, 0, 0);
    while next < buckets {
        bucket = next;
        key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = match (bucket + 1).checked_mul(1 << 31) {
            Some(scaled) => scaled / ((key >> 33) + 1),
            None => (u128::from(bucket + 1) * (1 << 31) / u128::from((key >> 33) + 1)) as u64,
        };
    }
    bucket
}

impl Buckets {
    /// Creates a row without members.
    pub fn new(row: Row) -> Self {
        Buckets::salted(row, Salt::NONE)
    }

    pub(super) fn salted(row: Row, salt: Salt) -> Self {
        Buckets { row, salt, buckets: Vec::new(), zones: Zones::default() }
    }

    /// Adds a member. Does nothing if the node is already a member.
    pub fn join(&mut self, member: Member) {
        if self.zones.insert(member) {
            self.line_up();
        }
    }

    /// Removes a member. Does nothing if the node is not a member.
    pub fn leave(&mut self, node: NodeId) {
        if self.zones.remove(node) {
            self.line_up();
        }
    }

    fn line_up(&mut self) {
        let of = |member: Member| (0..member.weight).map(move |_| member.node);
        self.buckets = self.zones.iter().flat_map(of).collect();
    }

    #[inline(always)]
    fn first(&self, key: u64) -> usize {
        let count = self.buckets.len() as u64;
        let bucket = match self.row {
            Row::Jump => jump(self.salt.hash_key(key), count),
            Row::Modulo => self.salt.hash_key(key) % count,
        };
        bucket as usize
    }

    /// Returns the owner of a key, or `None` without members.
    #[inline(always)]
    pub(super) fn owner(&self, key: u64) -> Option<NodeId> {
        (!self.buckets.is_empty()).then(|| self.buckets[self.first(key)])
    }

    /// Iterates over all members once, starting with the key's bucket and continuing around the row.
    pub fn walk(&self, key: u64) -> impl Iterator<Item = NodeId> + '_ {
        let first = if self.buckets.is_empty() { 0 } else { self.first(key) };
        let (before, from) = self.buckets.split_at(first);
        let mut met = SortedSet::new();
        from.iter().chain(before).copied().filter(move |node| met.insert(*node))
    }

    /// Returns the members.
    pub fn members(&self) -> &Zones {
        &self.zones
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values come from the tests of ClickHouse, lithammer and .NEXT.
    #[test]
    fn it_jumps_where_others_do() {
        let known = [(1, 1, 0), (42, 57, 43), (0xDEAD_10CC, 1, 0), (0xDEAD_10CC, 666, 361), (256, 1024, 520)];
        for (key, buckets, bucket) in known {
            assert_eq!(jump(key, buckets), bucket, "{key:x} of {buckets}");
        }
    }

    #[test]
    fn a_key_that_jumps_jumps_to_the_new_bucket() {
        for key in (0..2000).map(crate::parts::placement::hash_key) {
            for buckets in 1..40 {
                let (before, after) = (jump(key, buckets), jump(key, buckets + 1));
                assert!(after == before || after == buckets, "{key:x} of {buckets}");
            }
        }
    }
}
