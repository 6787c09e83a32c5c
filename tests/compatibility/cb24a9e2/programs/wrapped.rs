//! The smallest adapter for raft-rs. `docs/library-under-test.md` explains it.

use raft::{RawNode, StateRole, eraftpb as pb, storage::MemStorage};
use splitbrain::node::{Foreign, SortedSet, Stable, Wrapped};
use splitbrain::parts::machine::{Answer, Machine};
use splitbrain::prelude::*;
use splitbrain::spec::replicated_log::{Command, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain::spec::store::Op;

#[derive(Clone)]
struct Sent(pb::Message);

impl Foreign for Sent {
    fn kind(&self) -> String {
        format!("{:?}", self.0.get_msg_type())
    }
    fn bytes(&self) -> Vec<u8> {
        protobuf::Message::write_to_bytes(&self.0).unwrap()
    }
    fn text(&self) -> String {
        format!("term: {}, index: {}", self.0.term, self.0.index)
    }
}

// raft-rs counts nodes from 1.
fn peer(node: NodeId) -> u64 {
    node.index() as u64 + 1
}
fn node(peer: u64) -> NodeId {
    NodeId::new(peer as u32 - 1)
}

/// Decodes an entry: a request and its operation as text, or nothing.
fn command(data: &[u8]) -> Command {
    match str::from_utf8(data).unwrap().split_once(' ') {
        Some((request, op)) => Command::Apply(request.parse().unwrap(), op.parse().unwrap()),
        None => Command::Noop,
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Disk {
    term: u64,
    vote: u64,
    log: Vec<(u64, Vec<u8>)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Change {
    Term(u64),
    Vote { term: u64, vote: u64 },
    Truncate(u64),
    Append { index: u64, term: u64, data: Vec<u8> },
}

impl Stable for Disk {
    type Record = Change;
    fn apply(&mut self, change: Change) {
        match change {
            Change::Term(term) => (self.term, self.vote) = (term, 0),
            Change::Vote { vote, .. } => self.vote = vote,
            Change::Truncate(last) => self.log.truncate(last as usize),
            Change::Append { term, data, .. } => self.log.push((term, data)),
        }
    }
}

struct Server {
    raw: RawNode<MemStorage>,
    store: Machine,
    asked: SortedSet<RequestId>,
    led: u64,
    timeout: usize,
}

impl Server {
    /// Saves, sends and applies. Runs after every call of the library.
    fn work(&mut self, cx: &mut Context<Self>) {
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            let (term, vote) = (self.raw.raft.term, self.raw.raft.vote);
            if term != cx.stable().term {
                cx.write(Change::Term(term));
                self.timeout = 15 + cx.choose(15) as usize;
            }
            if vote != cx.stable().vote {
                cx.write(Change::Vote { term, vote });
            }
            if self.raw.raft.state == StateRole::Leader && self.led < term {
                self.led = term;
                cx.fact(LogFact::Elected { term: Term(term) });
            }
            for entry in ready.entries() {
                if entry.index <= cx.stable().log.len() as u64 {
                    cx.write(Change::Truncate(entry.index - 1));
                }
                cx.write(Change::Append { index: entry.index, term: entry.term, data: entry.data.to_vec() });
            }
            self.raw.store().wl().append(ready.entries()).unwrap();
            let messages = [ready.take_messages(), ready.take_persisted_messages()].concat();
            let committed = ready.take_committed_entries();
            let mut light = self.raw.advance(ready);
            // These effects wait until the writes above are durable.
            for message in messages.into_iter().chain(light.take_messages()) {
                cx.send(node(message.to), Wrapped(Sent(message)));
            }
            for entry in committed.into_iter().chain(light.take_committed_entries()) {
                let index = Index(entry.index);
                cx.fact(LogFact::Committed { index, entry_term: Term(entry.term), term: Term(term) });
                let answer = self.store.apply(&command(&entry.data));
                cx.fact(LogFact::Applied { index, state: self.store.hash() });
                if let Answer::Reply(request, reply) = answer
                    && self.asked.remove(&request)
                {
                    cx.reply(request, Outcome::Done(reply));
                }
            }
            self.raw.advance_apply();
        }
    }
}

#[derive(Clone, Default, serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Config {}

impl Node for Server {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Disk;
    type Message = Wrapped<Sent>;
    type Timer = ();
    type View = String;

    fn start(cx: &mut Context<Self>) -> Self {
        let storage = MemStorage::new_with_conf_state((NodeId::all(cx.nodes()).map(peer), []));
        let Disk { term, vote, log } = cx.stable().clone();
        storage.wl().set_hardstate(pb::HardState { term, vote, ..Default::default() });
        for (index, (term, data)) in (1..).zip(log) {
            storage.wl().append(&[pb::Entry { index, term, data: data.into(), ..Default::default() }]).unwrap();
        }
        let mut config = raft::Config::new(peer(cx.id()));
        (config.election_tick, config.heartbeat_tick, config.max_size_per_msg) = (15, 5, 4096);
        let raw = RawNode::new(&config, storage, &slog::Logger::root(slog::Discard, slog::o!())).unwrap();
        cx.set_timer((), Nanos::from_millis(10));
        Server { raw, store: Machine::default(), asked: SortedSet::new(), led: 0, timeout: 15 + cx.choose(15) as usize }
    }
    fn on_timer(&mut self, (): (), cx: &mut Context<Self>) {
        cx.set_timer((), Nanos::from_millis(10));
        self.raw.raft.set_randomized_election_timeout(self.timeout); // raft-rs draws its own from `thread_rng`
        self.raw.tick();
        self.work(cx);
    }
    fn on_message(&mut self, _: NodeId, message: Wrapped<Sent>, cx: &mut Context<Self>) {
        let _ = self.raw.step(message.0.0);
        self.work(cx);
    }
    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        match self.raw.propose(Vec::new(), format!("{request} {op}").into_bytes()) {
            Ok(()) => _ = self.asked.insert(request),
            Err(_) => cx.reply(request, Outcome::Refused("no leader is known")), // a refusal promises no effect
        }
        self.work(cx);
    }
    fn view(&self, disk: &Disk) -> String {
        format!("{:?} t{}", self.raw.raft.state, disk.term)
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(LogFact)) {
        emit(match *change {
            Change::Term(term) => LogFact::TermAdopted { term: Term(term) },
            Change::Vote { term, vote } => LogFact::Voted { term: Term(term), candidate: node(vote) },
            Change::Truncate(last) => LogFact::Truncated { last: Index(last) },
            Change::Append { index, term, ref data } => {
                LogFact::Appended { index: Index(index), entry: Entry { term: Term(term), command: command(data) } }
            }
        });
    }
    fn check_durable(sent: &Wrapped<Sent>, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<LogFact>, NotDurable> {
        // A complete adapter also checks votes and acknowledged entries.
        if disk.term < sent.0.0.term { Err("its term is not on its disk") } else { Ok(Requires::Nothing) }
    }
}

impl Protocol for Server {
    const ABOUT: &'static str = "raft-rs with fixed members";
    const SOURCE: &'static str = "https://docs.rs/raft/0.7.0";
    const BUGS: &'static [PlantedBug] = &[];
    fn bugs(_: &Config) -> Vec<BugCount> {
        Vec::new()
    }
    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(150)
    }
    fn liveness_bound(_: &Config, _: u32, delays: &Delays) -> Nanos {
        Nanos::from_secs(20) + delays.retry_max * 10
    }
}

fn main() -> std::process::ExitCode {
    splitbrain::main(&[replayed_entry::<Server>("wrapped")])
}
