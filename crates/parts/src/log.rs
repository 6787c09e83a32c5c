//! The log of a replica: entries, and a snapshot that may replace its start.

use crate::snapshot::Snapshot;
use splitbrain_families::replicated_log::{Command, Configuration, Entry, Index, Term};
use std::sync::Arc;

/// A log of entries with increasing indexes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct EntryLog {
    /// The latest snapshot, which replaces the start of the log.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The index of the last entry that the snapshot covers. The entries below start after it.
    base: u64,
    entries: Vec<Entry>,
}

impl EntryLog {
    /// Writes an entry, usually at the end of the log. An existing entry at this index is replaced.
    ///
    /// # Panics
    /// Panics if the entry would leave a gap.
    pub fn put(&mut self, index: Index, entry: Entry) {
        let place = (index.0 - self.base - 1) as usize;
        match self.entries.get_mut(place) {
            Some(other) => *other = entry,
            None => {
                assert_eq!(place, self.entries.len(), "the log has a gap before {index}");
                self.entries.push(entry);
            }
        }
    }

    /// Deletes the entries after `last`.
    pub fn truncate(&mut self, last: Index) {
        self.entries.truncate(last.0.saturating_sub(self.base) as usize);
    }

    /// Replaces the start of the log by a snapshot. `keep` says whether the entries after the snapshot remain.
    pub fn replace_start(&mut self, snapshot: Arc<Snapshot>, keep: bool) {
        let covered = snapshot.index.0.saturating_sub(self.base) as usize;
        let gone = if keep { covered.min(self.entries.len()) } else { self.entries.len() };
        self.entries.drain(..gone);
        self.base = snapshot.index.0;
        self.snapshot = Some(snapshot);
    }

    /// Returns the index of the last entry, or 0 if there is none.
    #[inline]
    pub fn last_index(&self) -> Index {
        Index(self.base + self.entries.len() as u64)
    }

    /// Returns the term of the last entry, or 0 if there is none.
    pub fn last_term(&self) -> Term {
        self.entries.last().map_or_else(|| self.snapshot_term(), |entry| entry.term)
    }

    /// Returns the index of the last entry that the snapshot covers, or 0 without a snapshot.
    #[inline]
    pub fn snapshot_index(&self) -> Index {
        Index(self.base)
    }

    fn snapshot_term(&self) -> Term {
        self.snapshot.as_ref().map_or(Term(0), |snapshot| snapshot.term)
    }

    /// Returns the entry at `index`, or `None` if the log ends before it or a snapshot has replaced it.
    #[inline]
    pub fn entry(&self, index: Index) -> Option<&Entry> {
        self.entries.get((index.0.checked_sub(self.base)? as usize).checked_sub(1)?)
    }

    /// Returns the term of the entry at `index`. The term of index 0 is 0. Returns `None` past the end of the log, and
    /// for entries before the last one that the snapshot covers.
    #[inline]
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index.0 == self.base { Some(self.snapshot_term()) } else { self.entry(index).map(|entry| entry.term) }
    }

    /// Returns up to `count` entries after `index`.
    pub fn entries_after(&self, index: Index, count: u32) -> &[Entry] {
        let rest = &self.entries[(index.0 - self.base) as usize..];
        &rest[..rest.len().min(count as usize)]
    }

    /// Returns the index of the first entry whose term is at least `term`, or the index after the log if there is none.
    pub fn begin_of(&self, term: Term) -> Index {
        Index(self.base + self.entries.partition_point(|entry| entry.term < term) as u64 + 1)
    }

    /// Returns the latest configuration in the log or in the snapshot, with the index of its entry or of the snapshot.
    pub fn configuration(&self) -> Option<(Index, Configuration)> {
        self.configuration_up_to(self.last_index())
    }

    /// Returns the latest configuration up to `index`, with the index of its entry or of the snapshot.
    pub fn configuration_up_to(&self, index: Index) -> Option<(Index, Configuration)> {
        let upto = index.0.saturating_sub(self.base) as usize;
        let mut entries = self.entries[..upto.min(self.entries.len())].iter().enumerate().rev();
        let in_log = entries.find_map(|(place, entry)| match entry.command {
            Command::Configure(configuration) => Some((Index(self.base + place as u64 + 1), configuration)),
            Command::Noop | Command::Opaque(_) | Command::Apply(..) | Command::Reconfigure(..) => None,
        });
        let in_snapshot = || {
            let snapshot = self.snapshot.as_ref()?;
            snapshot.configuration.map(|configuration| (snapshot.index, configuration))
        };
        in_log.or_else(in_snapshot)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::machine::Machine;

    fn log(terms: &[u64]) -> EntryLog {
        let mut log = EntryLog::default();
        for (term, index) in terms.iter().zip(1..) {
            log.put(Index(index), of_term(*term));
        }
        log
    }

    fn of_term(term: u64) -> Entry {
        Entry { term: Term(term), command: Command::Noop }
    }

    fn snapshot(index: u64, term: u64) -> Arc<Snapshot> {
        let (index, term) = (Index(index), Term(term));
        Arc::new(Snapshot { index, term, configuration: None, machine: Machine::default() })
    }

    #[test]
    fn a_snapshot_takes_the_place_of_the_beginning() {
        let mut log = log(&[1, 1, 2, 4]);
        log.replace_start(snapshot(2, 1), true);
        assert_eq!((log.snapshot_index(), log.last_index(), log.last_term()), (Index(2), Index(4), Term(4)));
        let terms: Vec<Option<u64>> = (0..6).map(|at| log.term_at(Index(at)).map(|term| term.0)).collect();
        assert_eq!(terms, [None, None, Some(1), Some(2), Some(4), None]);
        assert_eq!(log.entries_after(Index(2), 9).len(), 2);
        assert_eq!((log.begin_of(Term(3)), log.begin_of(Term(5))), (Index(4), Index(5)));
        log.put(Index(5), of_term(4));
        log.truncate(Index(3));
        assert_eq!((log.last_index(), log.last_term()), (Index(3), Term(2)));
    }

    #[test]
    fn a_snapshot_that_is_installed_keeps_what_fits_behind_it_or_nothing() {
        let mut fits = log(&[1, 1, 2]);
        let mut other = fits.clone();
        fits.replace_start(snapshot(2, 1), true);
        assert_eq!((fits.last_index(), fits.last_term()), (Index(3), Term(2)));
        other.replace_start(snapshot(2, 2), false);
        assert_eq!((other.last_index(), other.last_term()), (Index(2), Term(2)));
        // This snapshot covers more than the log contains.
        fits.replace_start(snapshot(9, 5), false);
        assert_eq!((fits.last_index(), fits.term_at(Index(9)), fits.entry(Index(9))), (Index(9), Some(Term(5)), None));
    }
}
