//! Hands out the results of seeds: recorded ones from the files, and the others by running and recording them.

use crate::line::{Key, Line, Record};
use crate::lines::Lines;
use crate::writer::Writer;
use crate::{Folder, Parts, Shard};
use serde::Serialize;
use serde::de::DeserializeOwned;
use splitbrain_scenario::SeedRange;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// The reason why a journal gives no further results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// A merge needs a seed that no shard has recorded.
    Missing,
    /// A file cannot be read or written.
    Failed(String),
}

/// Runs a seed. Returns `None` to end the work.
type Run<'r, T> = dyn Fn(u64) -> Option<Record<T>> + Sync + 'r;

/// The results of one shard, or of a whole campaign. Ask for them in the order of their [`Key`]s.
pub struct Journal {
    shard: Shard,
    parts: Parts,
    part: usize,
    campaign: u64,
    lines: Lines,
    writer: Option<Writer>,
    is_merge: bool,
    trouble: Option<Trouble>,
    /// The number of results that came from the files.
    pub reused: u64,
    /// The number of results that were run.
    pub ran: u64,
}

impl Journal {
    /// Creates a journal that runs every seed and records nothing.
    pub fn none() -> Self {
        let (parts, lines) = Default::default();
        Journal {
            shard: Shard::WHOLE,
            parts,
            part: 0,
            campaign: 0,
            lines,
            writer: None,
            is_merge: false,
            trouble: None,
            reused: 0,
            ran: 0,
        }
    }

    /// Creates a journal that runs the seeds which a shard still lacks, and records them in the folder at `path`.
    ///
    /// # Errors
    /// If a file cannot be read or created.
    pub fn of_shard(folder: &Folder, path: &Path, shard: Shard) -> Result<Self, String> {
        let mut writer = Writer::new(path, &folder.campaign, shard);
        // Even a shard that is killed before its first result tells `merge` what the campaign is.
        if !folder.found.contains(&shard) {
            writer.create()?;
        }
        Ok(Journal { shard, writer: Some(writer), is_merge: false, ..Journal::of_merge(folder)? })
    }

    /// Creates a journal that has all recorded seeds and runs none.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub fn of_merge(folder: &Folder) -> Result<Self, String> {
        let (parts, campaign) = (Parts::new(&folder.campaign.parts), folder.campaign.fingerprint());
        Ok(Journal { parts, campaign, lines: folder.lines()?, is_merge: true, ..Journal::none() })
    }

    /// Returns the shard whose seeds the journal hands out.
    pub fn shard(&self) -> Shard {
        self.shard
    }

    /// Returns whether new results are recorded.
    pub fn records(&self) -> bool {
        self.writer.is_some()
    }

    /// Returns why there are no further results, if that is so.
    pub fn trouble(&self) -> Option<&Trouble> {
        self.trouble.as_ref()
    }

    /// Ends the work because a recorded result is of no use.
    pub fn fail(&mut self, why: String) {
        self.trouble.get_or_insert(Trouble::Failed(why));
    }

    /// Moves on to a later part.
    pub fn begin(&mut self, part: usize) {
        assert!(part >= self.part, "the files are read only forwards");
        self.part = part;
    }

    /// Returns this shard's share of the first `seeds` of the current part.
    pub fn own(&self, seeds: SeedRange) -> impl Iterator<Item = u64> + use<> {
        seeds.all().skip(self.parts.skipped(self.part, self.shard)).step_by(self.shard.count as usize)
    }

    /// Returns the number of seeds in [`Journal::own`].
    pub fn count(&self, seeds: SeedRange) -> u64 {
        let rest = seeds.count().saturating_sub(self.parts.skipped(self.part, self.shard) as u128);
        u64::try_from(rest.div_ceil(u128::from(self.shard.count))).unwrap_or(u64::MAX)
    }

    /// Returns the next seed of the current part that the files have.
    pub fn next_recorded(&self) -> Option<u64> {
        self.lines.peek().filter(|key| key.part == self.part && self.trouble.is_none()).map(|key| key.seed)
    }

    /// Returns the result of a seed, if the files have it.
    pub fn recorded<T: DeserializeOwned>(&mut self, seed: u64) -> Option<Record<T>> {
        let found = self.lines.find(self.key(seed)).and_then(|line| line.map(Line::decode).transpose());
        let record = self.noted(found).flatten();
        self.reused += u64::from(record.is_some());
        record
    }

    /// Records the result of a seed. It is safe from a kill after [`Journal::flush`].
    pub fn record<T: Serialize>(&mut self, seed: u64, record: &Record<T>) {
        let line = self.records().then(|| record.line(self.campaign, self.key(seed)));
        self.write(&line.unwrap_or_default());
    }

    fn write(&mut self, line: &[u8]) {
        self.ran += 1;
        self.with_writer(|writer| writer.add(line));
    }

    /// Writes what is recorded so far.
    pub fn flush(&mut self) {
        self.with_writer(Writer::flush);
    }

    /// Waits until all results are on the disk.
    pub fn sync(&mut self) {
        self.flush();
        self.with_writer(Writer::sync);
    }

    /// Returns the results of ascending seeds. Runs those that are not recorded on all threads of the current pool. The
    /// list ends early at the first seed for which `run` returns `None`, and if there is [`Trouble`].
    pub fn results<T>(&mut self, seeds: &[u64], run: &Run<T>) -> Vec<Record<T>>
    where
        T: Serialize + DeserializeOwned + Send,
    {
        let recorded = seeds.iter().map(|seed| self.recorded(*seed)).collect();
        self.completed(seeds, recorded, run)
    }

    /// Returns the results of ascending seeds up to the first recorded failure. Runs those that are not recorded.
    pub fn results_until_failure<T>(&mut self, seeds: &[u64], run: &Run<T>) -> Vec<Record<T>>
    where
        T: Serialize + DeserializeOwned + Send,
    {
        let mut recorded: Vec<Option<Record<T>>> = seeds.iter().map(|seed| self.recorded(*seed)).collect();
        let failure = recorded.iter().position(|record| record.as_ref().is_some_and(|record| record.failure.is_some()));
        recorded.truncate(failure.map_or(seeds.len(), |place| place + 1));
        self.completed(seeds, recorded, run)
    }

    /// Fills the gaps in the results of the first seeds.
    fn completed<T: Serialize + Send>(
        &mut self,
        seeds: &[u64],
        mut results: Vec<Option<Record<T>>>,
        run: &Run<T>,
    ) -> Vec<Record<T>> {
        let open: Vec<usize> = (0..results.len()).filter(|place| results[*place].is_none()).collect();
        if !open.is_empty() && self.is_merge {
            self.trouble.get_or_insert(Trouble::Missing);
        }

        if !open.is_empty() && self.trouble.is_none() {
            let (campaign, part, records) = (self.campaign, self.part, self.records());
            let slots = Mutex::new(&mut results);
            self.run_in_order(open.len(), &|turn| {
                let (place, seed) = (open[turn], seeds[open[turn]]);
                let record = run(seed)?;
                let line = if records { record.line(campaign, Key { part, seed }) } else { Vec::new() };
                slots.lock().unwrap_or_else(PoisonError::into_inner)[place] = Some(record);
                Some(line)
            });
        }
        results.into_iter().map_while(|result| result).collect()
    }

    /// Starts the runs in order, and writes each line as soon as all earlier ones are written. A kill thus costs only
    /// the runs since the oldest one that is under way.
    fn run_in_order(&mut self, count: usize, run: &(dyn Fn(usize) -> Option<Vec<u8>> + Sync)) {
        let (next, shared) = (AtomicUsize::new(0), Mutex::new((&mut *self, vec![None; count], 0)));
        rayon::broadcast(|_| {
            loop {
                let turn = next.fetch_add(1, Ordering::Relaxed);
                let Some(line) = (turn < count).then(|| run(turn)).flatten() else { break };

                let (journal, lines, written) = &mut *shared.lock().unwrap_or_else(PoisonError::into_inner);
                lines[turn] = Some(line);
                while let Some(line) = lines.get_mut(*written).and_then(Option::take) {
                    journal.write(&line);
                    *written += 1;
                }
                if journal.trouble.is_some() {
                    break;
                }
            }
        });
        self.flush();
    }

    fn key(&self, seed: u64) -> Key {
        Key { part: self.part, seed }
    }

    /// Uses the writer, unless it has failed: a line after a torn one would be lost with it.
    fn with_writer(&mut self, action: impl FnOnce(&mut Writer) -> Result<(), String>) {
        if let (Some(writer), None) = (&mut self.writer, &self.trouble) {
            let done = action(writer);
            self.noted(done);
        }
    }

    fn noted<T>(&mut self, result: Result<T, String>) -> Option<T> {
        result.map_err(|why| self.fail(why)).ok()
    }
}
