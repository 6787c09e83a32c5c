//! Notes the faults and the leaders of a run for its [`Story`].

mod transfers;

use crate::observe::story::{Disruption, Story};
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_core::spec::family::{Leadership, UNKNOWN_TERM};
use splitbrain_core::spec::story::{Moment, Sentence, by_number, some_of};
use transfers::Transfer;

#[derive(Default)]
pub(crate) struct Chronicle {
    /// What `run.draws` has done to messages.
    pub changed_messages: Vec<Sentence>,
    crashes: Periods<Crash>,
    cuts: Periods<Cut>,
    others: Periods<Injected>,
    terms: Periods<Term>,
    transfers: Vec<Transfer>,
    /// The first node in each term.
    first_in_term: SortedMap<u64, NodeId>,
    /// The story up to the end of the faults, or up to the end of the recovery once that is over.
    pub kept: Option<Story>,
}

struct Crash {
    node: NodeId,
    was_leader: bool,
}

struct Cut {
    /// Several faults can cut the same links, and each ends at its own time. A schedule has no occurrences.
    occurrence: Option<usize>,
    from: Vec<NodeId>,
    to: Vec<NodeId>,
}

/// A fault that is neither a crash nor a cut between nodes.
struct Injected {
    occurrence: usize,
    text: String,
}

struct Term {
    leader: NodeId,
    group: Option<u32>,
    number: u64,
    /// The moment at which another node began to lead, if this one did not notice.
    replaced: Option<Moment>,
}

struct Period<T> {
    what: T,
    from: Moment,
    until: Option<Moment>,
}

struct Periods<T> {
    all: Vec<Period<T>>,
    /// The indexes of those that have not ended.
    open: Vec<usize>,
}

impl<T> Default for Periods<T> {
    fn default() -> Self {
        Periods { all: Vec::new(), open: Vec::new() }
    }
}

impl<T> Periods<T> {
    fn begin(&mut self, from: Moment, what: T) {
        self.open.push(self.all.len());
        self.all.push(Period { what, from, until: None });
    }

    /// Ends the oldest open period that matches, and returns whether there was one.
    fn end(&mut self, now: Moment, matches: impl Fn(&T) -> bool) -> bool {
        let Some(place) = self.open.iter().position(|index| matches(&self.all[*index].what)) else { return false };
        self.all[self.open.remove(place)].until = Some(now);
        true
    }

    /// Groups the periods that begin in consecutive steps, and have the same times.
    fn simultaneous(&self) -> impl Iterator<Item = &[Period<T>]> {
        let times = |period: &Period<T>| (period.from.time, period.until.map(|until| until.time));
        self.all.chunk_by(move |one, next| times(one) == times(next) && next.from.step <= one.from.step + 1)
    }

    fn last_end(&self, now: Nanos) -> Option<Nanos> {
        self.all.iter().map(|period| period.until.map_or(now, |until| until.time)).max()
    }
}

impl<T> Period<T> {
    /// Completes a sentence with the end of the period.
    fn lasting(&self, text: &str) -> Sentence {
        let end = match self.until {
            Some(until) if until == self.from => Evidence::default(),
            Some(until) => phrase!(" until {until}"),
            None => phrase!(" until the run ends"),
        };
        Sentence::event(self.from, phrase!("{text}{end}"))
    }
}

impl Chronicle {
    pub fn on_crashed(&mut self, now: Moment, node: NodeId) {
        let mut was_leader = false;
        // A node can lead several groups.
        while self.terms.end(now, |term| term.leader == node) {
            was_leader = true;
        }
        self.crashes.begin(now, Crash { node, was_leader });
    }

    pub fn on_started(&mut self, now: Moment, node: NodeId) {
        self.crashes.end(now, |crash| crash.node == node);
    }

    pub fn on_links_changed(
        &mut self,
        now: Moment,
        healed: bool,
        occurrence: Option<usize>,
        from: &[NodeId],
        to: &[NodeId],
    ) {
        if healed {
            self.cuts.end(now, |cut| cut.occurrence == occurrence && cut.from == from && cut.to == to);
        } else if !from.is_empty() && !to.is_empty() && self.kept.is_none() {
            // Later cuts only silence the nodes that do not heal, which `settles` tells.
            self.cuts.begin(now, Cut { occurrence, from: from.to_vec(), to: to.to_vec() });
        }
    }

    pub fn on_fault_begun(&mut self, now: Moment, occurrence: usize, text: String) {
        self.others.begin(now, Injected { occurrence, text });
    }

    pub fn on_fault_ended(&mut self, now: Moment, occurrence: usize) {
        self.others.end(now, |injected| injected.occurrence == occurrence);
    }

    /// Notes the end of the faults. `lasts` tells the occurrences that go on, and `outside` the nodes left out.
    pub fn on_settling(&mut self, now: Moment, lasts: impl Fn(usize) -> bool, outside: &[String]) {
        while self.others.end(now, |injected| !lasts(injected.occurrence)) {}

        let ends_faults = self.kept.as_ref().is_some_and(|story| story.faults_end == Some(now.time));
        if !outside.is_empty() {
            let (nodes, are) = (some_of(outside), by_number(outside.len(), "is", "are"));
            self.on_strike(now, format!("the faults end; {nodes} {are} left out, and the others must recover"));
        } else if ends_faults {
            self.on_strike(now, "the faults end, and all nodes must recover".to_owned());
        }
    }

    /// Notes a fault that takes no time.
    pub fn on_strike(&mut self, now: Moment, text: String) {
        self.others.all.push(Period { what: Injected { occurrence: usize::MAX, text }, from: now, until: Some(now) });
    }

    pub fn leadership(&mut self, now: Moment, node: NodeId, group: Option<u32>, change: Leadership) {
        self.terms.end(now, |term| term.leader == node && term.group == group);
        let (Leadership::Begins(term) | Leadership::Ends(term)) = change;
        self.first_in_term.entry(term).or_insert(node);
        let Leadership::Begins(number) = change else { return };

        for index in &self.terms.open {
            let Period { what: earlier, .. } = &self.terms.all[*index];
            if earlier.group == group && earlier.number <= number && earlier.replaced.is_none() {
                self.terms.all[*index].what.replaced = Some(now);
            }
        }
        self.terms.begin(now, Term { leader: node, group, number, replaced: None });
    }

    /// Returns the part of the story that needs no family.
    pub fn story(&self, now: Nanos) -> Story {
        let mut faults: Vec<Sentence> = self.crashes.simultaneous().map(tell_crashes).collect();
        faults.extend(self.cuts.simultaneous().map(tell_cuts));
        faults.extend(self.others.all.iter().map(|period| period.lasting(&period.what.text)));
        faults.extend(self.tell_transfers(now));
        faults.extend_from_slice(&self.changed_messages);

        let has_groups = self.terms.all.iter().any(|term| term.what.group > Some(0));
        let leaders = self.terms.all.iter().map(|term| tell_term(term, has_groups)).collect();

        let faults_end = self.crashes.last_end(now).max(self.cuts.last_end(now)).max(self.others.last_end(now));
        let disruption = self.disruption().filter(|_| !has_groups);
        Story { faults, leaders, faults_end, end: now, disruption, ..Story::default() }
    }

    fn disruption(&self) -> Option<Disruption> {
        const TERMS_MIN: u64 = 10;
        let first = self.terms.all.first()?.what.number;
        let winners: SortedMap<u64, NodeId> =
            self.terms.all.iter().map(|it| (it.what.number, it.what.leader)).collect();

        let mut in_vain: SortedMap<NodeId, u64> = SortedMap::new();
        for (term, node) in self.first_in_term.iter().filter(|(term, _)| **term > first) {
            *in_vain.entry(*node).or_default() += u64::from(winners.get(term) != Some(node));
        }
        let (node, terms) = in_vain.into_iter().max_by_key(|(_, terms)| *terms)?;
        (terms >= TERMS_MIN).then_some(Disruption { node, terms })
    }
}

fn tell_crashes(crashes: &[Period<Crash>]) -> Sentence {
    let name = |crash: &Crash| format!("{}{}", crash.node, if crash.was_leader { " (leader)" } else { "" });
    let nodes = some_of(crashes.iter().map(|crash| name(&crash.what)));
    let Period { from, until, .. } = crashes[0];
    // The steps of a schedule take no time.
    if from.time > Nanos::ZERO && until.is_some_and(|until| until.time == from.time) {
        let verbs = by_number(crashes.len(), "crashes, and restarts", "crash, and restart");
        return Sentence::event(from, format!("{nodes} {verbs} at once"));
    }

    let verbs = by_number(crashes.len(), "crashes, and is down", "crash, and are down");
    crashes[0].lasting(&format!("{nodes} {verbs}"))
}

fn tell_cuts(cuts: &[Period<Cut>]) -> Sentence {
    const PARTS_MAX: usize = 3;

    let mut parts = Vec::new();
    for (place, Period { what: Cut { from, to, .. }, .. }) in cuts.iter().enumerate() {
        let reverse = cuts.iter().position(|other| other.what.from == *to && other.what.to == *from);
        match reverse {
            Some(earlier) if earlier < place => {}
            Some(_) => {
                let (few, many) = if to.len() < from.len() { (to, from) } else { (from, to) };
                let verb = by_number(few.len(), "is", "are");
                parts.push(format!("{} {verb} cut off from {}", some_of(few), some_of(many)));
            }
            None => parts.push(format!("{} cannot reach {}", some_of(from), some_of(to))),
        }
    }

    if parts.len() > PARTS_MAX {
        parts.truncate(PARTS_MAX - 1);
        parts.push("further links are cut".to_owned());
    }
    cuts[0].lasting(&parts.join("; "))
}

fn tell_term(period: &Period<Term>, has_groups: bool) -> Sentence {
    let Term { leader, group, number, replaced } = period.what;
    let group = group.filter(|_| has_groups).map_or(String::new(), |group| format!(" g{group}"));

    let term = if number == UNKNOWN_TERM { String::new() } else { format!(" in term {number}") };
    let mut sentence = period.lasting(&format!("{leader} leads{group}{term}"));
    if let Some(replaced) = replaced {
        sentence.text = phrase!("{}, unaware that it is replaced at {replaced}", sentence.text);
    }
    sentence
}
