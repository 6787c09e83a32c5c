//! The resolved properties of each link. They contain no names and only integers.

use crate::config::{Order, Replay, Straggle};
use crate::network::latency::Draw;
use crate::units::{Rate, Size};
use splitbrain_core::node::{Chance, Nanos, NodeId};
use std::cmp::Reverse;

/// The bytes in the queue of a link that the time limits allow for: a few dozen messages.
const USUAL_QUEUE: u64 = 4096;

/// The properties of a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkModel {
    /// The distribution of the one-way delay.
    pub latency: Draw,
    /// The share of messages that are lost.
    pub loss: Chance,
    /// The share of messages that arrive twice.
    pub duplication: Chance,
    /// The share of messages that arrive damaged.
    pub corruption: Chance,
    /// Whether messages can overtake each other.
    pub order: Order,
    /// The capacity per second. `None` means unlimited.
    pub bandwidth: Option<Rate>,
    /// The amount of data that can wait for bandwidth.
    pub queue: Size,
    /// A much longer delay for some messages.
    pub straggle: Option<Straggle>,
    /// A late second delivery of some messages.
    pub replay: Option<Replay>,
}

impl Default for LinkModel {
    fn default() -> Self {
        LinkModel {
            latency: Draw::Constant(Nanos::ZERO),
            loss: Chance::NEVER,
            duplication: Chance::NEVER,
            corruption: Chance::NEVER,
            order: Order::Reordering,
            bandwidth: None,
            queue: Size::DEFAULT_QUEUE,
            straggle: None,
            replay: None,
        }
    }
}

/// Changes to the properties of a link. `None` keeps the current value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ModelChange {
    /// The distribution of the one-way delay.
    pub latency: Option<Draw>,
    /// The share of messages that are lost.
    pub loss: Option<Chance>,
    /// The share of messages that arrive twice.
    pub duplication: Option<Chance>,
    /// The share of messages that arrive damaged.
    pub corruption: Option<Chance>,
    /// Whether messages can overtake each other.
    pub order: Option<Order>,
    /// The capacity per second.
    pub bandwidth: Option<Rate>,
    /// The amount of data that can wait for bandwidth.
    pub queue: Option<Size>,
    /// A much longer delay for some messages.
    pub straggle: Option<Straggle>,
    /// A late second delivery of some messages.
    pub replay: Option<Replay>,
}

impl ModelChange {
    /// Returns the change without the properties that another one sets.
    pub(crate) fn without(self, other: &ModelChange) -> ModelChange {
        ModelChange {
            latency: self.latency.filter(|_| other.latency.is_none()),
            loss: self.loss.filter(|_| other.loss.is_none()),
            duplication: self.duplication.filter(|_| other.duplication.is_none()),
            corruption: self.corruption.filter(|_| other.corruption.is_none()),
            order: self.order.filter(|_| other.order.is_none()),
            bandwidth: self.bandwidth.filter(|_| other.bandwidth.is_none()),
            queue: self.queue.filter(|_| other.queue.is_none()),
            straggle: self.straggle.filter(|_| other.straggle.is_none()),
            replay: self.replay.filter(|_| other.replay.is_none()),
        }
    }

    /// Combines two changes of one link. Where both change a property, the harsher value applies.
    pub(crate) fn harsher(self, other: &ModelChange) -> ModelChange {
        fn most<T: Clone, K: Ord>(one: Option<T>, other: &Option<T>, harshness: fn(&T) -> K) -> Option<T> {
            one.into_iter().chain(other.clone()).max_by_key(harshness)
        }
        ModelChange {
            latency: most(self.latency, &other.latency, |latency| (latency.median(), latency.max())),
            loss: self.loss.max(other.loss),
            duplication: self.duplication.max(other.duplication),
            corruption: self.corruption.max(other.corruption),
            order: most(self.order, &other.order, |order| *order == Order::Reordering),
            bandwidth: most(self.bandwidth, &other.bandwidth, |rate| Reverse(*rate)),
            queue: most(self.queue, &other.queue, |size| Reverse(*size)),
            straggle: most(self.straggle, &other.straggle, |straggle| (straggle.chance, straggle.length.max)),
            replay: most(self.replay, &other.replay, |replay| (replay.chance, replay.after.max)),
        }
    }
}

impl LinkModel {
    /// Returns whether the link can only lose a message or deliver it once, independent of other messages.
    #[inline]
    pub fn is_plain(&self) -> bool {
        let once = self.duplication == Chance::NEVER && self.replay.is_none();
        let undelayed = self.bandwidth.is_none() && self.straggle.is_none() && self.order == Order::Reordering;
        once && undelayed && self.corruption == Chance::NEVER
    }

    /// Returns the properties after a change.
    #[inline]
    pub fn with(&self, change: &ModelChange) -> LinkModel {
        LinkModel {
            latency: change.latency.clone().unwrap_or_else(|| self.latency.clone()),
            loss: change.loss.unwrap_or(self.loss),
            duplication: change.duplication.unwrap_or(self.duplication),
            corruption: change.corruption.unwrap_or(self.corruption),
            order: change.order.unwrap_or(self.order),
            bandwidth: change.bandwidth.or(self.bandwidth),
            queue: change.queue.unwrap_or(self.queue),
            straggle: change.straggle.or(self.straggle),
            replay: change.replay.or(self.replay),
        }
    }

    /// Returns the properties after the end of the faults: no loss, no corruption, no extra delay and no late second
    /// delivery. The other properties stay: latency, order, bandwidth and duplication.
    pub fn healed(&self) -> LinkModel {
        LinkModel { loss: Chance::NEVER, corruption: Chance::NEVER, straggle: None, replay: None, ..self.clone() }
    }

    /// Returns the longest time that a message takes after the end of the faults. This holds for messages up to the
    /// size of the link's queue.
    pub fn message_max(&self) -> Nanos {
        let waits = self.bandwidth.map_or(Nanos::ZERO, |bandwidth| bandwidth.takes(self.queue.0) * 2);
        self.latency.max() + waits
    }

    /// Returns the time that the time limits allow for the queue of the link. A message that waits longer is late.
    pub fn usual_wait(&self) -> Nanos {
        self.bandwidth.map_or(Nanos::ZERO, |bandwidth| bandwidth.takes(USUAL_QUEUE.min(self.queue.0 * 2)))
    }
}

/// The links between the clients of one zone and each node, as indexes in [`NetworkModel::models`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientZone {
    /// The links to the nodes.
    pub requests: Vec<u32>,
    /// The links from the nodes.
    pub replies: Vec<u32>,
    /// The nodes with the shortest delay.
    pub nearest: Vec<NodeId>,
}

/// The properties of all links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkModel {
    /// The distinct kinds of links.
    pub models: Vec<LinkModel>,
    /// The class of each node.
    pub classes: Vec<u32>,
    /// The number of classes.
    pub class_count: u32,
    /// The index in `models` for each pair of classes, ordered by the sender's class and then the receiver's.
    pub kinds: Vec<u32>,
    /// The properties of the links between clients and nodes.
    pub clients: LinkModel,
    /// The change that each declared fault makes to links. It is empty for faults that change none.
    pub changes: Vec<ModelChange>,
}

impl NetworkModel {
    /// Creates a network in which all links have the same properties.
    pub fn uniform(model: LinkModel, nodes: u32) -> Self {
        let clients = client_model(&model);
        NetworkModel {
            models: vec![model],
            classes: vec![0; nodes as usize],
            class_count: 1,
            kinds: vec![0],
            clients,
            changes: Vec::new(),
        }
    }

    /// Returns the properties of the link between two nodes.
    #[inline(always)]
    pub fn link(&self, from: NodeId, to: NodeId) -> &LinkModel {
        if self.models.len() == 1 {
            return &self.models[0];
        }
        let row = self.classes[from.index()] * self.class_count;
        &self.models[self.kinds[(row + self.classes[to.index()]) as usize] as usize]
    }

    /// Returns a link of a [`ClientZone`], or that of clients without a zone.
    pub(crate) fn of_client(&self, kind: Option<u32>) -> &LinkModel {
        kind.map_or(&self.clients, |kind| &self.models[kind as usize])
    }

    /// Gives all links their properties after the end of the faults.
    pub fn heal(&mut self) {
        self.models.iter_mut().for_each(|model| *model = model.healed());
        self.clients = self.clients.healed();
    }

    /// Returns the longest time that a message takes on any link whose queue is no longer than usual.
    pub fn timely_max(&self) -> Nanos {
        let all = self.models.iter().chain([&self.clients]);
        all.map(|model| model.latency.max() + model.usual_wait()).max().unwrap_or(Nanos::ZERO)
    }

    /// Returns the median delay of the slowest link, with its usual wait.
    pub fn message_median(&self) -> Nanos {
        let all = self.models.iter().chain([&self.clients]);
        all.map(|model| model.latency.median() + model.usual_wait()).max().unwrap_or(Nanos::ZERO)
    }

    /// Returns the longest time that a message takes on any link after the end of the faults.
    pub fn message_max(&self) -> Nanos {
        let all = self.models.iter().chain([&self.clients]);
        all.map(LinkModel::message_max).max().unwrap_or(Nanos::ZERO)
    }
}

/// Returns the properties of the links between clients and nodes. Latency, loss and order are the same as between
/// nodes. Messages are not duplicated, and bandwidth is unlimited.
pub fn client_model(model: &LinkModel) -> LinkModel {
    LinkModel { latency: model.latency.clone(), loss: model.loss, order: model.order, ..LinkModel::default() }
}
