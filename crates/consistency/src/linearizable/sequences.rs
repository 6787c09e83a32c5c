//! Numbers for lists of symbols. Equal lists have equal numbers.

use hashbrown::HashTable;
use splitbrain_core::node::mix;

/// The number of the empty list.
pub const EMPTY: u32 = 0;

/// A tree of all lists seen so far. A hash table with a fixed hash finds the children. It is never iterated.
#[derive(Clone, Debug)]
pub struct Sequences {
    /// For each number, the list without its last symbol, and that symbol.
    lists: Vec<(u32, u64)>,
    children: HashTable<u32>,
}

fn hash(list: (u32, u64)) -> u64 {
    mix(list.1.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ u64::from(list.0))
}

impl Default for Sequences {
    fn default() -> Self {
        Sequences { lists: vec![(EMPTY, 0)], children: HashTable::new() }
    }
}

impl Sequences {
    /// Returns the number of `list` with `symbol` appended.
    pub fn push(&mut self, list: u32, symbol: u64) -> u32 {
        let wanted = (list, symbol);
        let Sequences { lists, children } = self;
        if let Some(found) = children.find(hash(wanted), |child| lists[*child as usize] == wanted) {
            return *found;
        }
        let new = lists.len() as u32;
        lists.push(wanted);
        children.insert_unique(hash(wanted), new, |child| hash(lists[*child as usize]));
        new
    }

    /// Returns the number of `list` with `symbols` appended.
    pub fn extend(&mut self, list: u32, symbols: &[u64]) -> u32 {
        symbols.iter().fold(list, |list, symbol| self.push(list, *symbol))
    }

    /// Returns the number of `list` with `symbols` appended, if the tree contains that list.
    pub fn find(&self, list: u32, symbols: &[u64]) -> Option<u32> {
        symbols.iter().try_fold(list, |list, symbol| {
            let wanted = (list, *symbol);
            self.children.find(hash(wanted), |child| self.lists[*child as usize] == wanted).copied()
        })
    }

    /// Returns the number of lists, including the empty one.
    pub fn count(&self) -> usize {
        self.lists.len()
    }
}
