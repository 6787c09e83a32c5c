//! One key of a store: a list of symbols with operations to read, replace, append, and compare and set.
//!
//! A register is a cell whose lists have at most one symbol. If only one operation adds an element and some read has
//! seen it, the read shows which list the element was appended to. The append is then illegal in every other state.
//!
//! All lists that no operation mentions, not even as a prefix, are one state. No operation can tell them apart, and an
//! append leads from one of them only to another. So the search does not try each order of unseen appends.

use crate::linearizable::model::{Object, Span, Traits};
use crate::linearizable::sequences::{EMPTY, Sequences};
use splitbrain_core::compact::Lookup;

/// The state for all lists that no operation mentions.
const UNMENTIONED: u32 = u32::MAX;

/// An operation on a cell, with its outcome if it is known.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// Read this list.
    Read(Vec<u64>),
    /// Replaces the content by this list. An empty list deletes the key.
    Put(Vec<u64>),
    /// Appends these symbols.
    Append(Vec<u64>),
    /// Replaces the first list by the second, if the cell contains the first. The flag says whether it did, if that is
    /// known.
    Cas(Vec<u64>, Vec<u64>, Option<bool>),
    /// Proposes this list, which is accepted if the cell is empty. The second list is the content afterwards, if it is
    /// known.
    Propose(Vec<u64>, Option<Vec<u64>>),
}

/// An [`Action`] in which the number of each list replaces the list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Code {
    Read(u32),
    Put(u32),
    /// The symbols to append, and the only list that they can be appended to, if there is only one.
    Append(Vec<u64>, Option<u32>),
    Swapped(u32, u32),
    /// It did not find the first list, and would have replaced it by the second.
    NotSwapped(u32, u32),
    /// It is unknown whether it replaced the first list by the second.
    MaySwap(u32, u32),
    /// It proposed this list, which is now the content. The cell was empty or already contained the list.
    Decided(u32),
    /// It found the first list, and had proposed the second.
    DecidedOther(u32, u32),
    /// It proposed this list, and the decision is unknown.
    MayDecide(u32),
}

/// A cell with the operations of one history.
#[derive(Clone, Debug)]
pub struct Cell {
    lists: Sequences,
    codes: Vec<Code>,
    traits: Vec<Traits>,
}

impl Cell {
    /// Creates a cell with these operations. The caller must leave out reads of unknown outcome.
    pub fn new<'a>(operations: impl Iterator<Item = (&'a Action, Span)> + Clone) -> Self {
        let mut lists = Sequences::default();
        let behind = behind_what(operations.clone(), &mut lists);
        // Reads often come in a row, and see the same list.
        let mut last: (&[u64], u32) = (&[], EMPTY);
        let mut known = |symbols: &'a [u64]| {
            if !symbols.iter().eq(last.0) {
                last = (symbols, lists.extend(EMPTY, symbols));
            }
            last.1
        };
        let code = |(action, span): (&'a Action, Span)| match action {
            Action::Read(seen) => Code::Read(known(seen)),
            Action::Put(new) => Code::Put(known(new)),
            Action::Append(new) => {
                let only = if let [symbol] = new.as_slice() { behind.get(symbol) } else { None };
                Code::Append(new.clone(), only.copied().flatten())
            }
            Action::Cas(expected, new, swapped) => {
                let (expected, new) = (known(expected), known(new));
                match (swapped, span.ret) {
                    (Some(true), Some(_)) => Code::Swapped(expected, new),
                    (Some(false), Some(_)) => Code::NotSwapped(expected, new),
                    (None, _) | (_, None) => Code::MaySwap(expected, new),
                }
            }
            Action::Propose(own, decided) => {
                let own = known(own);
                match (decided, span.ret) {
                    (Some(decided), Some(_)) => match known(decided) {
                        decided if decided == own => Code::Decided(own),
                        decided => Code::DecidedOther(decided, own),
                    },
                    (None, _) | (_, None) => Code::MayDecide(own),
                }
            }
        };
        let codes: Vec<Code> = operations.map(code).collect();
        let mut classes: Lookup<&Code, u32> = Lookup::new();
        let mut traits = Vec::with_capacity(codes.len());
        for equal in codes.chunk_by(Code::eq) {
            let fresh = classes.len() as u32;
            let class = *classes.entry(&equal[0]).or_insert(fresh);
            traits.resize(traits.len() + equal.len(), Traits { class, ..traits_of(&equal[0], &behind, &mut lists) });
        }
        drop(classes);
        Cell { lists, codes, traits }
    }
}

/// Maps each element that exactly one operation adds to the list before it. The list is `None` if no completed
/// operation has seen the element.
fn behind_what<'a>(
    operations: impl Iterator<Item = (&'a Action, Span)> + Clone,
    lists: &mut Sequences,
) -> Lookup<u64, Option<u32>> {
    let mut symbols: Vec<u64> = Vec::new();
    for (action, _) in operations.clone() {
        let added = match action {
            Action::Read(_) => continue,
            Action::Put(new) | Action::Append(new) | Action::Cas(_, new, _) | Action::Propose(new, _) => new,
        };
        symbols.extend_from_slice(added);
    }
    symbols.sort_unstable();
    let mut behind: Lookup<u64, Option<u32>> =
        symbols.chunk_by(u64::eq).filter(|equal| equal.len() == 1).map(|once| (once[0], None)).collect();
    let mut last: &[u64] = &[];
    for (action, span) in operations {
        let seen = match (action, span.ret) {
            (Action::Read(seen), _) | (Action::Cas(seen, _, Some(true)) | Action::Propose(_, Some(seen)), Some(_)) => {
                seen
            }
            (Action::Put(_) | Action::Append(_) | Action::Cas(..) | Action::Propose(..), _) => continue,
        };
        if seen.iter().eq(std::mem::replace(&mut last, seen)) {
            continue;
        }
        let mut list = EMPTY;
        for symbol in seen {
            if let Some(place) = behind.get_mut(symbol) {
                place.get_or_insert(list);
            }
            list = lists.push(list, *symbol);
        }
    }
    behind
}

fn traits_of(code: &Code, behind: &Lookup<u64, Option<u32>>, lists: &mut Sequences) -> Traits {
    match code {
        Code::Read(seen) => Traits { pure: true, needs: Some(*seen), ..Traits::default() },
        Code::Put(new) => Traits { blind: true, makes: Some(*new), ..Traits::default() },
        // Replacing a list by itself requires a state but does not lead to it.
        Code::Swapped(expected, new) if expected == new => {
            Traits { pure: true, needs: Some(*expected), ..Traits::default() }
        }
        Code::Swapped(expected, new) => Traits { needs: Some(*expected), makes: Some(*new), ..Traits::default() },
        Code::NotSwapped(_, new) => Traits { pure: true, could_make: Some(*new), ..Traits::default() },
        Code::DecidedOther(other, own) => {
            Traits { pure: true, needs: Some(*other), could_make: Some(*own), ..Traits::default() }
        }
        Code::MaySwap(expected, new) => Traits { tries: Some(*expected), makes: Some(*new), ..Traits::default() },
        Code::Decided(own) => Traits { makes: Some(*own), ..Traits::default() },
        Code::MayDecide(own) => Traits { tries: Some(EMPTY), makes: Some(*own), ..Traits::default() },
        Code::Append(new, Some(list)) => {
            let made = lists.extend(*list, new);
            Traits { needs: Some(*list), makes: Some(made), ..Traits::default() }
        }
        // If only this operation adds the element and nobody has seen it, no operation needs the resulting list.
        Code::Append(new, None) => {
            let unseen = matches!(new.as_slice(), [symbol] if behind.contains_key(symbol));
            Traits { makes_any: !unseen, ..Traits::default() }
        }
    }
}

impl Object for Cell {
    fn traits(&self) -> &[Traits] {
        &self.traits
    }

    #[inline]
    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        match &self.codes[operation as usize] {
            Code::Read(seen) => (state == *seen).then_some(state),
            Code::Put(new) => Some(*new),
            Code::Append(_, Some(list)) if state != *list => None,
            Code::Append(new, _) => Some(self.lists.find(state, new).unwrap_or(UNMENTIONED)),
            Code::Swapped(expected, new) => (state == *expected).then_some(*new),
            Code::NotSwapped(expected, _) => (state != *expected).then_some(state),
            Code::DecidedOther(other, _) => (state == *other).then_some(state),
            Code::Decided(own) => (state == EMPTY || state == *own).then_some(*own),
            Code::MayDecide(own) => (state == EMPTY && *own != EMPTY).then_some(*own),
            Code::MaySwap(expected, new) => (state == *expected && expected != new).then_some(*new),
        }
    }

    fn size(&self) -> usize {
        self.lists.count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_of_appends_differ_only_if_an_operation_mentions_the_result() {
        let actions = [Action::Append(vec![1]), Action::Append(vec![2]), Action::Cas(vec![1, 2], vec![3], None)];
        let mut cell = Cell::new(actions.iter().map(|action| (action, Span { call: 0, ret: None })));
        let mut after = |order: &[u32]| order.iter().try_fold(EMPTY, |state, operation| cell.step(state, *operation));

        assert!(after(&[0, 1, 2]).is_some(), "the swap finds [1, 2]");
        assert_eq!(after(&[1, 0, 2]), None);
        assert_eq!([after(&[1]), after(&[1, 0]), after(&[0, 0, 1])], [Some(UNMENTIONED); 3]);
    }
}
