//! Two-phase commit as in the TLA+ module TwoPhase (tlaplus/Examples, based on Gray & Lamport, "Consensus on
//! Transaction Commit", 2006, appendix). The first node is the transaction manager, and the others are resource
//! managers. Spontaneous actions of the module are timers here, so the numbers of states are comparable.

use super::commit::{Commit, CommitFact};
use splitbrain::node::{Context, Nanos, Node, NodeId, NotDurable, RequestId, Requires};

/// The messages between the transaction manager and the resource managers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// From a resource manager: it has prepared.
    Prepared,
    /// From the transaction manager to all: commit.
    Commit,
    /// From the transaction manager to all: abort.
    Abort,
}

/// The spontaneous actions. Only the transaction manager uses `Commit`, and only resource managers use `Prepare`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Prepare,
    Commit,
    Abort,
}

/// The states of `rmState` and `tmState` in the module.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum TwoPhase {
    Manager { state: State, prepared: Vec<bool> },
    Resource(State),
}

/// The possible bugs.
#[derive(Clone, Copy, Default)]
pub struct Config {
    /// The transaction manager commits when a majority has prepared, as in consensus.
    pub commits_on_majority: bool,
    /// The transaction manager sends its decision before it emits the fact.
    pub tells_late: bool,
}

impl Node for TwoPhase {
    type Family = Commit;
    type Config = Config;
    type Stable = ();
    type Message = Message;
    type Timer = Timer;
    type View = &'static str;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.set_timer(Timer::Abort, Nanos::from_millis(50));
        if cx.id() == MANAGER {
            return TwoPhase::Manager { state: State::Working, prepared: vec![false; cx.nodes() as usize - 1] };
        }
        cx.set_timer(Timer::Prepare, Nanos::from_millis(1));
        TwoPhase::Resource(State::Working)
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match (self, message) {
            (TwoPhase::Manager { state: State::Working, prepared }, Message::Prepared) => {
                prepared[from.index() - 1] = true;
                let ready = prepared.iter().filter(|prepared| **prepared).count();
                let majority = cx.config().commits_on_majority && ready * 2 > prepared.len();
                if ready == prepared.len() || majority {
                    cx.set_timer(Timer::Commit, Nanos::ZERO);
                }
            }
            (TwoPhase::Resource(state), Message::Commit) => state.learn(State::Committed, CommitFact::Committed, cx),
            (TwoPhase::Resource(state), Message::Abort) => state.learn(State::Aborted, CommitFact::Aborted, cx),
            (TwoPhase::Manager { .. }, Message::Prepared | Message::Commit | Message::Abort)
            | (TwoPhase::Resource(_), Message::Prepared) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match (self, timer) {
            (TwoPhase::Manager { state, .. }, Timer::Commit) => {
                *state = State::Committed;
                cx.cancel_timer(Timer::Abort);
                decide(true, cx);
            }
            (TwoPhase::Manager { state, .. }, Timer::Abort) => {
                *state = State::Aborted;
                cx.cancel_timer(Timer::Commit);
                decide(false, cx);
            }
            (TwoPhase::Resource(state), Timer::Prepare) => {
                *state = State::Prepared;
                cx.cancel_timer(Timer::Abort);
                cx.send(MANAGER, Message::Prepared);
            }
            (TwoPhase::Resource(state), Timer::Abort) => state.learn(State::Aborted, CommitFact::Aborted, cx),
            (TwoPhase::Manager { .. }, Timer::Prepare) | (TwoPhase::Resource(_), Timer::Commit) => {}
        }
    }

    fn on_request(&mut self, request: RequestId, _op: u64, _cx: &mut Context<Self>) {
        unreachable!("{request}: nobody asks two-phase commit for anything here");
    }

    fn view(&self, (): &()) -> &'static str {
        "not looked at"
    }

    fn check_durable(
        message: &Message,
        _from: NodeId,
        _to: NodeId,
        (): &(),
    ) -> Result<Requires<CommitFact>, NotDurable> {
        Ok(match message {
            Message::Prepared => Requires::Nothing,
            Message::Commit => Requires::FactOfSender(CommitFact::Decided { commit: true }),
            Message::Abort => Requires::FactOfSender(CommitFact::Decided { commit: false }),
        })
    }
}

const MANAGER: NodeId = NodeId::new(0);

fn decide(commit: bool, cx: &mut Context<TwoPhase>) {
    let late = cx.config().tells_late;
    if !late {
        cx.fact(CommitFact::Decided { commit });
    }
    cx.broadcast(if commit { Message::Commit } else { Message::Abort });
    if late {
        cx.fact(CommitFact::Decided { commit });
    }
}

impl State {
    fn learn(&mut self, outcome: State, fact: CommitFact, cx: &mut Context<TwoPhase>) {
        if *self == outcome {
            return;
        }
        *self = outcome;
        cx.cancel_timer(Timer::Prepare);
        cx.cancel_timer(Timer::Abort);
        cx.fact(fact);
    }
}
