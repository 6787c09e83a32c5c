//! A node that misbehaves in every way that splitbrain must survive and report. `config.how` selects one of them.
//!
//! ```console
//! $ cargo run --example misbehaving -- new misbehaving --out misbehaving.json
//! $ cargo run --example misbehaving -- run misbehaving.json --set config.how=panics-in-view --seed 7
//! $ cargo run --example misbehaving -- run misbehaving.json --set config.how=hash-order --twice
//! $ cargo run --example misbehaving -- sweep misbehaving.json --set config.how=hash-order
//! ```
//!
//! The first four depend on something other than the seed, so two runs with the same seed differ. The others panic,
//! refer to something that does not exist, or keep time from passing.

use serde::{Deserialize, Serialize, Serializer};
use splitbrain::node::{
    ClientId, Context, Delays, Fact, Family, Nanos, Need, Node, NodeId, NotDurable, Outcome, PlantedBug, Protocol,
    Record, RequestId, Requires, Span, Stable, StateConstraint, Stream,
};
use splitbrain::registry::explorable_entry;
use splitbrain::spec::family::{FactShape, FamilySpec, Generator, Invariant, Leadership, fact};
use splitbrain::spec::oracle::{CheckResults, Observed, Oracle};
use std::cell::Cell;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};

/// The kinds of misbehaviour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum How {
    #[default]
    NotAtAll,
    HashOrder,
    WallClock,
    GlobalCounter,
    FirstRunOfThread,
    PanicsInStart,
    PanicsInRecover,
    PanicsInMessage,
    PanicsInTimer,
    PanicsInRequest,
    PanicsInView,
    PanicsInDisplay,
    PanicsInWaitsFor,
    PanicsInOnSynced,
    PanicsInBacked,
    PanicsInFactsOf,
    PanicsInApply,
    PanicsInHash,
    PanicsInClone,
    PanicsInDebug,
    PanicsInChecker,
    PanicsInCheckConfig,
    PanicsInPace,
    PanicsInNeeds,
    PanicsInRecoveryBound,
    PanicsInConfiguration,
    PanicsInLivenessBound,
    DropsNode,
    DropsMessage,
    NoMessage,
    Underflow,
    TimeUnderflow,
    SendsNowhere,
    RedirectsNowhere,
    AnswersNobody,
    AnswersUnasked,
    EmptyTimer,
    ChoosesNothing,
    ChoosesOfThree,
    PresupposesUnlisted,
    SendsForEver,
    LazyForEver,
    TimerForEver,
    PingPong,
}

impl How {
    fn panics(self, here: How, place: &str) {
        assert!(self != here, "it panics in {place}");
    }
}

/// The family: nodes take notes. Its checker and its clients misbehave too.
struct Notes;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum NoteFact {
    Noted { how: How, note: u64 },
}

impl Family for Notes {
    type Op = u64;
    type Reply = u64;
    type Fact = NoteFact;
}

impl FamilySpec for Notes {
    const NAME: &'static str = "notes";
    const ABOUT: &'static str = "nodes take notes";
    const INVARIANTS: &'static [Invariant] =
        &[Invariant { name: "noted", meaning: "a note is a number below 2^63", source: "made up" }];
    const FACTS: &'static [FactShape] = &[fact("Noted", &["how", "note"])];
    const OPERATIONS: &'static [&'static str] = &["note"];
    const HAS_LEADERS: bool = false;
    type Oracle = Checker;
    type Generator = Words;

    fn fact_kind(_: &NoteFact) -> usize {
        0
    }
    fn can_be_required(_: &NoteFact) -> bool {
        false
    }
    fn leads(_: &NoteFact) -> Option<Leadership> {
        None
    }
    fn reads_only(_: &u64) -> bool {
        false
    }
    fn parse_op(text: &str) -> Result<u64, String> {
        assert!(text != "13", "13 is not read");
        text.parse().map_err(|_| format!("`{text}` is not a number"))
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Checker;

impl Oracle<Notes> for Checker {
    fn new(_: u32) -> Self {
        Checker
    }
    fn observe(&mut self, seen: &Observed<Notes>, findings: &mut CheckResults) {
        if let Observed::Fact(_, NoteFact::Noted { how, note }) = seen {
            how.panics(How::PanicsInChecker, "the checker");
            findings.check(0, if *note < 1 << 63 { Ok(()) } else { Err("a huge note".to_owned()) });
        }
    }
}

/// Draws the operations. It panics if `workload.keys` is 1001 in `new`, 1002 in `draw`, or 1003 in `learn`.
struct Words {
    keys: u32,
    next: u64,
}

impl Generator<Notes> for Words {
    fn new(keys: u32) -> Self {
        assert!(keys != 1001, "no words can be made");
        Words { keys, next: 0 }
    }
    fn draw(&mut self, _: usize, _: ClientId, _: &mut Stream) -> u64 {
        assert!(self.keys != 1002 || self.next < 5, "no words are left");
        self.next += 1;
        self.next
    }
    fn learn(&mut self, _: &u64, _: Option<&u64>) {
        assert!(self.keys != 1003, "nothing can be learnt");
    }
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    how: How,
}

/// A part of each message whose traits are implemented by hand, so that they can panic.
struct Token(How);

impl Clone for Token {
    fn clone(&self) -> Self {
        self.0.panics(How::PanicsInClone, "clone");
        Token(self.0)
    }
}
impl Hash for Token {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.panics(How::PanicsInHash, "hash");
        self.0.hash(state);
    }
}
impl PartialEq for Token {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}
impl Eq for Token {}
impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.panics(How::PanicsInDebug, "debug");
        f.write_str("Token")
    }
}
impl Drop for Token {
    fn drop(&mut self) {
        // A second panic during unwinding would abort the program.
        assert!(std::thread::panicking() || self.0 != How::DropsMessage, "it panics as a message is dropped");
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Message {
    Note { request: RequestId, note: u64, token: Token },
    Noted { request: RequestId, note: u64 },
}

#[derive(Clone, Debug, Hash)]
struct Written {
    how: How,
    note: u64,
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Disk {
    last: u64,
}

impl Stable for Disk {
    type Record = Written;
    fn apply(&mut self, Written { how, note }: Written) {
        how.panics(How::PanicsInApply, "apply");
        self.last = note;
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    Tick,
}

#[derive(Serialize)]
struct View {
    #[serde(serialize_with = "plain")]
    how: How,
    heard: u64,
}

fn plain<S: Serializer>(_: &How, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_unit()
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.how.panics(How::PanicsInDisplay, "display");
        write!(f, "heard {}", self.heard)
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Misbehaving {
    how: How,
    heard: u64,
}

impl Drop for Misbehaving {
    fn drop(&mut self) {
        assert!(std::thread::panicking() || self.how != How::DropsNode, "it panics as a node is dropped");
    }
}

/// Returns a number that depends on something other than the seed.
fn outside(how: How) -> u64 {
    static COUNTER: AtomicU64 = AtomicU64::new(0);
    thread_local!(static FIRST: Cell<u64> = const { Cell::new(0) });
    match how {
        How::HashOrder => {
            #[expect(clippy::disallowed_types, reason = "this is the mistake")]
            let set: std::collections::HashSet<u64> = (0..16).collect();
            set.into_iter().next().unwrap_or(0)
        }
        How::WallClock => {
            #[expect(clippy::disallowed_types, reason = "this is the mistake")]
            let since = std::time::SystemTime::now().duration_since(std::time::SystemTime::UNIX_EPOCH);
            since.map_or(0, |since| since.as_nanos() as u64)
        }
        How::GlobalCounter => COUNTER.fetch_add(1, Ordering::Relaxed),
        How::FirstRunOfThread => u64::from(FIRST.replace(FIRST.get() + 1) < 3),
        _ => 0,
    }
}

impl Node for Misbehaving {
    type Family = Notes;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        let how = cx.config().how;
        how.panics(How::PanicsInStart, "start");
        if [How::PanicsInTimer, How::TimerForEver].contains(&how) {
            cx.set_timer(Timer::Tick, Nanos::from_millis(1));
        }
        Misbehaving { how, heard: 0 }
    }

    fn recover(_: u64, cx: &mut Context<Self>) -> Option<Self> {
        cx.config().how.panics(How::PanicsInRecover, "recover");
        None
    }

    fn on_request(&mut self, request: RequestId, note: u64, cx: &mut Context<Self>) {
        self.how.panics(How::PanicsInRequest, "request");
        let next = NodeId::new((cx.id().index() as u32 + 1) % cx.nodes());
        let note = note + outside(self.how);
        match self.how {
            How::NoMessage => std::panic::panic_any(7u8),
            How::Underflow => self.heard -= note + 1,
            How::TimeUnderflow => cx.set_timer(Timer::Tick, cx.now() - (cx.now() + Nanos::from_millis(1))),
            How::SendsNowhere => cx.send(NodeId::new(cx.nodes()), Message::Noted { request, note }),
            How::RedirectsNowhere => cx.reply(request, Outcome::Redirect(NodeId::new(cx.nodes()))),
            How::AnswersNobody => cx.reply(RequestId { client: ClientId::new(999), sequence: 1 }, Outcome::Done(note)),
            How::AnswersUnasked => cx.reply(RequestId { sequence: 999, ..request }, Outcome::Done(note)),
            How::SendsForEver => loop {
                cx.send(next, Message::Noted { request, note });
            },
            How::EmptyTimer => {
                cx.set_timer(Timer::Tick, Span { min: Nanos::from_millis(2), max: Nanos::from_millis(1) });
            }
            How::ChoosesNothing => _ = cx.choose(0),
            How::ChoosesOfThree => _ = cx.choose(3),
            How::LazyForEver | How::PanicsInOnSynced => cx.write_lazy(Written { how: self.how, note }),
            _ => {}
        }
        cx.write(Written { how: self.how, note });
        cx.send(next, Message::Note { request, note, token: Token(self.how) });
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        self.how.panics(How::PanicsInMessage, "message");
        match message {
            Message::Note { request, note, .. } => {
                self.heard += 1;
                cx.send(from, Message::Noted { request, note });
            }
            Message::Noted { request, note } if self.how == How::PingPong => {
                cx.send(from, Message::Note { request, note, token: Token(self.how) });
            }
            Message::Noted { .. } if self.how == How::PanicsInWaitsFor => {}
            Message::Noted { request, note } => cx.reply(request, Outcome::Done(note)),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        self.how.panics(How::PanicsInTimer, "timer");
        cx.set_timer(timer, Nanos::ZERO);
    }

    fn on_synced(&mut self, _: &Disk, cx: &mut Context<Self>) {
        self.how.panics(How::PanicsInOnSynced, "on_synced");
        if self.how == How::LazyForEver {
            cx.write_lazy(Written { how: self.how, note: 1 });
        }
    }

    fn view(&self, _: &Disk) -> View {
        assert!(self.how != How::PanicsInView || self.heard == 0, "it panics in view");
        View { how: self.how, heard: self.heard }
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        config.how.panics(How::PanicsInConfiguration, "configuration");
        None
    }

    fn waits_for(&self, _: NodeId, _: u32, _: &Disk) -> Option<String> {
        self.how.panics(How::PanicsInWaitsFor, "waits_for");
        None
    }

    fn facts_of(Written { how, note }: &Record<Self>, tell: &mut impl FnMut(Fact<Self>)) {
        how.panics(How::PanicsInFactsOf, "facts_of");
        tell(NoteFact::Noted { how: *how, note: *note });
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, _: &Disk) -> Result<Requires<NoteFact>, NotDurable> {
        Ok(match message {
            Message::Note { token: Token(How::PresupposesUnlisted), note, .. } => {
                Requires::FactOfSender(NoteFact::Noted { how: How::NotAtAll, note: *note })
            }
            Message::Note { token: Token(how), .. } => {
                how.panics(How::PanicsInBacked, "backed");
                Requires::Nothing
            }
            Message::Noted { .. } => Requires::Nothing,
        })
    }
}

impl Protocol for Misbehaving {
    const ABOUT: &'static str = "a node that misbehaves as it is told";
    const SOURCE: &'static str = "made up";
    const BUGS: &'static [PlantedBug] = &[];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] =
        &[StateConstraint { name: "notes", text: "up to 2 notes heard", within: |node, _| node.heard <= 2 }];

    fn check_config(config: &Config, _: u32) -> Result<(), (&'static str, String)> {
        config.how.panics(How::PanicsInCheckConfig, "check_config");
        Ok(())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.how.panics(How::PanicsInPace, "pace");
        Nanos::from_millis(50)
    }

    fn needs(config: &Config, _: u32) -> Vec<Need> {
        config.how.panics(How::PanicsInNeeds, "needs");
        Vec::new()
    }

    fn recovery_bound(config: &Config, _: u32, _: &Delays) -> Nanos {
        config.how.panics(How::PanicsInRecoveryBound, "recovery_bound");
        Nanos::ZERO
    }

    fn liveness_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        config.how.panics(How::PanicsInLivenessBound, "liveness_bound");
        (delays.retry_max + delays.message_max * 4) * 4
    }
}

fn main() -> ExitCode {
    splitbrain::main(&[explorable_entry::<Misbehaving>("misbehaving")])
}
