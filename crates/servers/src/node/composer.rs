//! Decides which test commands a run has, and when each may start, by the rules of Antithesis.
//!
//! | prefix | starts |
//! |---|---|
//! | `first_` | one of them, before all others |
//! | `parallel_driver_` | while no serial driver runs |
//! | `serial_driver_` | while no other driver runs |
//! | `singleton_driver_` | once, as the only driver of its run |
//! | `anytime_` | next to any driver |
//! | `eventually_` | one of them, after the faults; it kills all others |
//! | `finally_` | instead of that, when all others have ended by themselves |
//!
//! By those rules alone, no command may see what the last fault has done. Then one that can be repeated ends the run.

use super::shared::Shared;
use crate::config::{Prefix, TestCommand};
use splitbrain_core::node::{SortedMap, SortedSet, Stream};

#[derive(Default)]
pub struct Composer {
    /// The commands of all templates, and those that this run has drawn.
    pub all: Vec<TestCommand>,
    pub drawn: Vec<TestCommand>,
    prefers_finally: bool,
    /// Whether a client has asked for those.
    pub is_listed: bool,

    /// The commands that run or wait, in the order of their requests.
    queue: SortedMap<u64, Prefix>,
    tickets: u64,
    started: Vec<Prefix>,
    has_killed: bool,

    /// Whether the faults and the workload are over, and the command that ends the run then.
    pub is_over: bool,
    pub last: Option<TestCommand>,
}

fn draw<T>(all: impl IntoIterator<Item = T>, draws: &mut Stream) -> Option<T> {
    let all: Vec<T> = all.into_iter().collect();
    let place = draws.below(all.len().max(1) as u64);
    all.into_iter().nth(place as usize)
}

impl Composer {
    pub fn new(all: Vec<TestCommand>, mut draws: Stream) -> Composer {
        let template = draw(all.iter().map(|command| &command.template).collect::<SortedSet<_>>(), &mut draws);
        let with = |prefix| all.iter().filter(move |one| Some(&one.template) == template && one.prefix == prefix);

        let mut drawn: Vec<&TestCommand> = with(Prefix::Parallel).chain(with(Prefix::Serial)).collect();
        if let Some(singleton) = draw(with(Prefix::Singleton), &mut draws)
            && (drawn.is_empty() || draws.below(2) == 0)
        {
            drawn = vec![singleton];
        }
        drawn.extend(with(Prefix::Anytime));
        drawn.extend(
            [Prefix::First, Prefix::Eventually, Prefix::Finally]
                .into_iter()
                .filter_map(|one| draw(with(one), &mut draws)),
        );

        let drawn = drawn.into_iter().cloned().collect();
        Composer { all, drawn, prefers_finally: draws.below(2) == 0, ..Composer::default() }
    }

    pub fn with(&self, prefix: Prefix) -> Option<TestCommand> {
        self.drawn.iter().find(|command| command.prefix == prefix).cloned()
    }

    /// Returns whether such a command runs only once, and has had its turn.
    pub fn is_used_up(&self, prefix: Prefix) -> bool {
        let repeats = matches!(prefix, Prefix::Parallel | Prefix::Serial | Prefix::Anytime);
        !repeats && self.started.iter().chain(self.queue.values()).any(|other| *other == prefix)
    }

    pub fn ends_with(&self, prefix: Prefix) -> bool {
        self.last.as_ref().is_some_and(|last| last.prefix == prefix)
    }

    /// Replaces a `finally_` that has not started with an `eventually_`. Returns whether that now ends the run.
    pub fn stop_waiting(&mut self) -> bool {
        if let Some(eventually) = self.with(Prefix::Eventually).filter(|_| !self.started.contains(&Prefix::Finally)) {
            self.last = Some(eventually);
        }
        self.ends_with(Prefix::Eventually)
    }

    /// Returns whether the servers work by themselves, and a last command judges whatever they have done.
    pub fn only_watches(&self) -> bool {
        !self.has_drivers() && self.drawn.iter().any(|command| command.prefix.is_last())
    }

    fn has_drivers(&self) -> bool {
        self.drawn.iter().any(|command| command.prefix.is_driver())
    }

    /// Ends the workload, and chooses the last command.
    pub fn wind_down(&mut self) {
        // A run that ends before its workload begins has only tried to start the servers.
        let has_begun = self.is_listed || self.started.iter().any(|prefix| prefix.is_of_workload());
        if std::mem::replace(&mut self.is_over, true) || !has_begun {
            return;
        }

        // The last commands may rely on what a driver has done.
        let has_worked = !self.has_drivers() || self.started.iter().any(|prefix| prefix.is_driver());
        let (eventually, finally) =
            (self.with(Prefix::Eventually), self.with(Prefix::Finally).filter(|_| !self.has_killed));
        let last = if self.prefers_finally { finally.or(eventually) } else { eventually.or(finally) };

        // With an `eventually_`, the other commands need not ever end.
        let repeated = [Prefix::Anytime, Prefix::Serial, Prefix::Parallel].into_iter().find_map(|it| self.with(it));
        let stand_in = repeated.filter(|_| self.with(Prefix::Eventually).is_none());
        self.last = last.filter(|_| has_worked).or(stand_in.map(|it| TestCommand { prefix: Prefix::Finally, ..it }));
    }
}

/// A place in the queue. A power failure drops it with the node, so it needs no other way to leave.
pub struct Ticket {
    shared: Shared,
    number: u64,
    pub prefix: Prefix,
    is_running: bool,
}

impl Ticket {
    pub fn new(shared: &Shared, prefix: Prefix) -> Ticket {
        let composer = &mut shared.borrow_mut().composer;
        composer.tickets += 1;
        composer.queue.insert(composer.tickets, prefix);
        Ticket { shared: shared.clone(), number: composer.tickets, prefix, is_running: false }
    }

    /// Returns whether the command starts now. None overtakes an earlier one that it cannot run with.
    pub fn try_start(&mut self) -> bool {
        let composer = &mut self.shared.borrow_mut().composer;
        let is_compatible = |earlier: Prefix| match (self.prefix, earlier) {
            (Prefix::Anytime, other) | (other, Prefix::Anytime) => other.is_of_workload(),
            both => both == (Prefix::Parallel, Prefix::Parallel),
        };
        self.is_running = composer.queue.range(..self.number).all(|(_, earlier)| is_compatible(*earlier));
        if self.is_running && !composer.started.contains(&self.prefix) {
            composer.started.push(self.prefix);
        }
        self.is_running
    }

    /// Notes that the command has ended by itself.
    pub fn complete(mut self) {
        self.is_running = false;
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let composer = &mut self.shared.borrow_mut().composer;
        composer.queue.remove(&self.number);
        if self.is_running {
            composer.has_killed = true;
            composer.last.take_if(|last| last.prefix == Prefix::Finally);
        }
    }
}
