//! Says what a search covers. A pass means nothing beyond that.

use crate::{Explorable, Messages, Options, Search};
use splitbrain_core::design::FailureLimit;
use splitbrain_core::node::{NodeId, RequestId};

/// Longer lists of requests end with their number.
const REQUESTS_SHOWN: usize = 12;

/// The requests and the limits of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bounds {
    /// The size of the cluster.
    pub nodes: u32,
    /// The requests of clients.
    pub requests: Vec<Request>,
    /// The number of crashes.
    pub crashes: u32,
    /// Whether these can also occur within a step.
    pub crashes_in_steps: bool,
    /// Whether a message can arrive more than once.
    pub duplicates: bool,
    /// Whether the links keep the order of their messages.
    pub ordered_links: bool,
    /// The limits of a design on the nodes that crash.
    pub failure_limits: Vec<FailureLimit>,
    /// Whether `eventually` assumes that crashed nodes restart.
    pub fair_restarts: bool,
    /// The number of timers that may fire.
    pub timers: Option<u32>,
    /// The number of lines in the schedule from whose end the search begins.
    pub start: Option<usize>,
}

/// A request with the nodes at which it may arrive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    id: RequestId,
    /// The text of the operation.
    pub op: String,
    /// The nodes.
    pub at: Vec<NodeId>,
}

impl Bounds {
    /// Describes a search.
    pub fn of<N: Explorable>(search: &Search<N>, options: &Options) -> Self {
        let mut bounds = Bounds {
            nodes: search.nodes,
            requests: Vec::new(),
            crashes: search.crashes,
            crashes_in_steps: options.crashes_in_steps && search.crashes > 0,
            fair_restarts: options.fair_restarts,
            timers: options.timers,
            start: None,
            duplicates: options.order.map_or(search.messages == Messages::Set, |order| order.may_repeat),
            ordered_links: options.order.is_some(),
            failure_limits: Vec::new(),
        };
        for (node, id, op) in &search.requests {
            bounds.add(*id, op.to_string(), *node);
        }
        bounds
    }

    fn add(&mut self, id: RequestId, op: String, node: NodeId) {
        match self.requests.last_mut() {
            Some(last) if last.id == id => last.at.push(node),
            Some(_) | None => self.requests.push(Request { id, op, at: vec![node] }),
        }
    }

    /// Lists the requests: `put k1 1 at n1; get k1 at any node`.
    pub fn requests_in_words(&self) -> String {
        let words = |Request { op, at, .. }: &Request| match at.len() {
            count if count > 1 && count == self.nodes as usize => format!("{op} at any node"),
            _ => format!("{op} at {}", at.iter().map(NodeId::to_string).collect::<Vec<_>>().join(" or ")),
        };

        let mut all: Vec<String> = self.requests.iter().take(REQUESTS_SHOWN).map(words).collect();
        all.extend((self.requests.len() > REQUESTS_SHOWN).then(|| format!("{} in all", self.requests.len())));
        if all.is_empty() { "none".to_owned() } else { all.join("; ") }
    }

    /// Describes the cluster and its faults.
    pub fn limits_in_words(&self) -> String {
        let nodes = if self.nodes == 1 { "1 node".to_owned() } else { format!("{} nodes", self.nodes) };
        let when = if self.crashes_in_steps { "also within a step" } else { "between steps" };
        let crashes = match self.crashes {
            0 => "no crash".to_owned(),
            1 => format!("at most 1 crash, {when}"),
            crashes => format!("at most {crashes} crashes, {when}"),
        };
        let messages = if self.duplicates { "any number of times" } else { "at most once" };
        let timers = match self.timers {
            None => String::new(),
            Some(0) => "no timer fires; ".to_owned(),
            Some(1) => "at most 1 timer fires; ".to_owned(),
            Some(timers) => format!("at most {timers} timers fire; "),
        };
        let limits = self.failure_limits.iter().filter(|_| self.crashes > 0);
        let limits: String = limits.map(|limit| format!("{limit}; ")).collect();
        let order = if self.ordered_links { ", in the order of its link" } else { "" };
        format!("{nodes}; {crashes}; {limits}{timers}a message arrives {messages}{order}")
    }
}
