//! The counts that clients have received from an atomic counter.

use splitbrain_core::compact::Lookup;

/// The counts of one counter that clients have received so far.
///
/// An atomic counter (Herlihy & Wing 1990) gives every client a number of its own, and one that is higher than all
/// those that clients had received before it asked. Numbers may be missing: some clients never learn theirs.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// The client that received each count.
    received: Lookup<u64, String>,
    highest: u64,
}

impl Counts {
    /// Returns the highest count that any client has received. Note it when a client asks.
    pub fn highest(&self) -> u64 {
        self.highest
    }

    /// Adds a count that `who` has received. `before` was the highest one when `who` asked.
    ///
    /// # Errors
    /// Returns what contradicts the count.
    pub fn receive(&mut self, who: String, count: u64, before: u64) -> Result<(), String> {
        if let Some(other) = self.received.get(&count) {
            return Err(format!("{who} got the count {count}, and so did {other}"));
        }
        if count <= before {
            return Err(format!("{who} got the count {count}, but a client had received {before} before it asked"));
        }
        self.received.insert(count, who);
        self.highest = self.highest.max(count);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_client_gets_a_higher_count_than_those_before_it() {
        let mut counts = Counts::default();
        // Two clients ask at the same time, and get their numbers in the other order.
        assert_eq!(counts.receive("b".to_owned(), 2, 0), Ok(()));
        assert_eq!(counts.receive("a".to_owned(), 1, 0), Ok(()));
        assert_eq!(counts.highest(), 2);
        assert!(counts.receive("c".to_owned(), 2, 0).unwrap_err().contains("and so did b"));
        assert!(counts.receive("d".to_owned(), 0, 2).unwrap_err().contains("had received 2 before"));
    }
}
