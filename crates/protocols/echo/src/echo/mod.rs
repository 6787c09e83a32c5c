//! Echo: the smallest protocol with a message, a timer, a client request and durable state. Copy it to start your own.
//!
//! **The problem.** A client sends a word to a node. The node returns the word after every other node has written it to
//! disk. The workload is the one of Maelstrom's first lesson. The exchange of messages is the acknowledged broadcast of
//! the textbooks (Cachin, Guerraoui & Rodrigues, *Introduction to Reliable and Secure Distributed Programming*, 2011,
//! section 3.2), without the failure detector.
//!
//! **Messages.**
//!
//! 1. The client sends a word to a node.
//! 2. The node sends `Say` to every other node, and repeats it after a timeout to the nodes that have not answered.
//! 3. Each of them writes the word to disk and answers with `Heard`.
//! 4. After the last answer, the node returns the word to the client.
//!
//! **What is durable** ([`Book`]): the words that a node has heard from others. A crash deletes the open requests and
//! the counter of heard words. The client asks again.
//!
//! **What is left out.** The failure detector: a node that stays down blocks every echo.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::compact::Lookup;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{
    BugCount, Bugs, Context, Delays, Fact, Nanos, Need, Node, NodeId, NotDurable, Outcome, PlantedBug, Protocol,
    Record, RequestId, Requires, SortedMap, Stable, StateConstraint, schema_of,
};
use splitbrain_core::spec::echo::{Echo as EchoFamily, EchoFact};
use splitbrain_parts::quorum::Tally;
use std::fmt;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// How long a node waits for answers before it repeats a word.
    pub repeat: Nanos,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// A planted bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Bug {
    /// A node claims to have written a word down but has it only in memory.
    HeardNotNoted,
}

/// The durable state: the words that a node has heard from others, by request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Book {
    words: Lookup<RequestId, u64>,
}

/// A record of the disk: a word heard from another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Noted {
    /// The client's request that the word belongs to.
    pub request: RequestId,
    /// The word.
    pub word: u64,
}

impl Stable for Book {
    type Record = Noted;
    fn apply(&mut self, Noted { request, word }: Noted) {
        self.words.insert(request, word);
    }
}

impl Default for Config {
    fn default() -> Self {
        Config { repeat: Nanos::from_millis(100), bugs: Bugs::default() }
    }
}

/// The messages between nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    /// Sent by the node that a client has asked, to every other node: a client has sent this word.
    Say {
        /// The client's request.
        request: RequestId,
        /// The word.
        word: u64,
    },
    /// The answer to `Say`: the word is on disk.
    Heard {
        /// The request of the `Say`.
        request: RequestId,
    },
}

/// The timers: one for each open request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Repeats the word to the nodes that have not answered.
    Repeat(RequestId),
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Echo {
    /// The number of `Say` messages received since the node started.
    heard: u64,
    /// The open requests, each with its word and the nodes that have written it down.
    asked: SortedMap<RequestId, (u64, Tally)>,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// The number of `Say` messages received since the node started.
    pub heard: u64,
    /// The number of words on disk.
    pub noted: usize,
    /// The number of open requests.
    pub open: usize,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "heard {}, noted {}, {} open", self.heard, self.noted, self.open)
    }
}

impl Node for Echo {
    type Family = EchoFamily;
    type Config = Config;
    type Stable = Book;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(_: &mut Context<Self>) -> Self {
        Echo { heard: 0, asked: SortedMap::new() }
    }

    fn on_request(&mut self, request: RequestId, word: u64, cx: &mut Context<Self>) {
        cx.fact(EchoFact::Asked { request, word });
        self.asked.insert(request, (word, Tally::of(cx.id())));
        self.say(request, cx);
        self.answer_if_heard_by_all(request, cx);
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Say { request, word } => {
                self.heard += 1;
                self.note(Noted { request, word }, cx);
                cx.send(from, Message::Heard { request });
            }
            Message::Heard { request } => {
                // The request is unknown if the client has its answer already, or if this node has restarted since.
                let Some((_, heard_by)) = self.asked.get_mut(&request) else { return };
                heard_by.add(from);
                self.answer_if_heard_by_all(request, cx);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Repeat(request) => self.say(request, cx),
        }
    }

    fn view(&self, book: &Book) -> View {
        View { heard: self.heard, noted: book.words.len(), open: self.asked.len() }
    }

    fn waits_for(&self, _: NodeId, nodes: u32, _: &Book) -> Option<String> {
        let (request, (_, heard_by)) = self.asked.first_key_value()?;
        let silent: Vec<String> =
            NodeId::all(nodes).filter(|node| !heard_by.has(*node)).map(|node| node.to_string()).collect();
        Some(format!("waits until {} have the word of {request}", silent.join(", ")))
    }

    /// The lost words do no harm: a node that still needs an answer repeats its `Say`.
    fn recover(_: u64, cx: &mut Context<Self>) -> Option<Self> {
        Some(Self::start(cx))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        emit(EchoFact::Noted { request: record.request, word: record.word });
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, book: &Book) -> Result<Requires<EchoFact>, NotDurable> {
        match message {
            Message::Say { request, word } => {
                Ok(Requires::FactOfSender(EchoFact::Asked { request: *request, word: *word }))
            }
            Message::Heard { request } if !book.words.contains_key(request) => Err("the word is not on its disk"),
            Message::Heard { .. } => Ok(Requires::Nothing),
        }
    }
}

impl Echo {
    /// Returns the number of `Say` messages received since the node started.
    pub fn heard(&self) -> u64 {
        self.heard
    }

    /// Writes a word to disk, unless it is there already.
    fn note(&self, noted: Noted, cx: &mut Context<Self>) {
        if !cx.stable().words.contains_key(&noted.request) && !cx.config().bugs.makes(Bug::HeardNotNoted) {
            cx.write(noted);
        }
    }

    /// Sends a word to all nodes that have not answered, and sets the timer to repeat it.
    fn say(&self, request: RequestId, cx: &mut Context<Self>) {
        let Some((word, heard_by)) = self.asked.get(&request) else { return };
        for peer in cx.peers().filter(|peer| !heard_by.has(*peer)) {
            cx.send(peer, Message::Say { request, word: *word });
        }
        cx.set_timer(Timer::Repeat(request), cx.config().repeat);
    }

    fn answer_if_heard_by_all(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let nodes = cx.nodes();
        let all = self.asked.get(&request).filter(|(_, heard_by)| heard_by.count() == nodes);
        let Some(&(word, _)) = all else { return };
        self.asked.remove(&request);
        cx.cancel_timer(Timer::Repeat(request));
        cx.reply(request, Outcome::Done(word));
    }
}

impl Protocol for Echo {
    const ABOUT: &'static str =
        "every node stores a client's word before the client gets it back; a small example to copy";
    const SOURCE: &'static str = "Cachin, Guerraoui & Rodrigues 2011, section 3.2; Maelstrom's echo workload";
    const BUGS: &'static [PlantedBug] = &[PlantedBug {
        name: "heard-not-noted",
        about: "a node claims to have written a word down but has it only in memory",
        caught_by: "durable-before-send",
        source: "Pillai et al. 2014 (OSDI): applications that acknowledge before their writes are durable",
    }];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] =
        &[StateConstraint { name: "words", text: "up to 4 words at a node", within: |node, _| node.heard() <= 4 }];

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, _: u32) -> Result<(), (&'static str, String)> {
        if config.repeat == Nanos::ZERO {
            return Err(("repeat", "0s is not allowed: expected more than 0s".to_owned()));
        }
        Ok(())
    }

    /// An echo needs all nodes.
    fn needs(_: &Config, nodes: u32) -> Vec<Need> {
        vec![Need::all("nodes", NodeId::all(nodes))]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.repeat
    }

    /// Twenty rounds of two messages and two syncs, each with one repetition and one retry of the client.
    fn liveness_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        (config.repeat + delays.message_max * 2 + delays.sync_max * 2 + delays.retry_max) * 20
    }

    /// A round with a wide margin, and two repetitions.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some(config.repeat * 2 + (delays.message_max + delays.sync_max) * 8)
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some(config.repeat + (delays.message_max + delays.sync_max) * 8)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        message_kinds()
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Say Heard)
}
