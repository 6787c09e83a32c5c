//! Changes to the properties of some links.

use super::{Order, Replay, Straggle, percent};
use crate::network::latency::Delay;
use crate::units::{Rate, Size};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Chance;
use splitbrain_core::node::Span;

/// Changes to the properties of a link. Properties without a value keep their current value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LinkChange {
    /// The one-way delay of a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latency: Option<Delay>,
    /// The share of messages that are lost, from 0 to 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss: Option<Chance>,
    /// The share of messages that arrive twice, from 0 to 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duplication: Option<Chance>,
    /// The share of messages that arrive damaged and are dropped, from 0 to 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub corruption: Option<Chance>,
    /// Whether messages can overtake each other.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order: Option<Order>,
    /// The capacity of the link per second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bandwidth: Option<Rate>,
    /// The amount of data that can wait on a link with limited bandwidth.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<Size>,
    /// A much longer delay for some messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub straggle: Option<Straggle>,
    /// A late second delivery of some messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replay: Option<Replay>,
}

impl LinkChange {
    /// Returns whether no property changes.
    pub fn is_empty(&self) -> bool {
        self.changes().is_empty()
    }

    /// Returns the keys of the properties that change.
    pub fn changes(&self) -> Vec<&'static str> {
        let keys = [
            ("latency", self.latency.is_some()),
            ("loss", self.loss.is_some()),
            ("duplication", self.duplication.is_some()),
            ("corruption", self.corruption.is_some()),
            ("order", self.order.is_some()),
            ("bandwidth", self.bandwidth.is_some()),
            ("queue", self.queue.is_some()),
            ("straggle", self.straggle.is_some()),
            ("replay", self.replay.is_some()),
        ];
        keys.iter().filter(|(_, changed)| *changed).map(|(key, _)| *key).collect()
    }

    /// Names the changes for the story, with the amounts that are one number or a range.
    pub(crate) fn changes_in_words(&self) -> String {
        let amount = |key: &str| match (key, &self.latency) {
            ("latency", Some(Delay::Constant(time))) => Some(time.to_string()),
            ("latency", Some(Delay::Uniform(span))) => Some(format!("{} to {}", span.min, span.max)),
            ("loss", _) => self.loss.map(percent),
            ("straggle", _) => self.straggle.map(|late| format!("of {} by {}", percent(late.chance), late.length.max)),
            _ => None,
        };

        let told = |key: &str| match (key, self.straggle) {
            ("straggle", Some(late)) if late.chance == Chance::ALWAYS => match late.length {
                Span { min, max } if min < max => format!("a delay of {min} to {max}"),
                Span { max, .. } => format!("a delay of {max}"),
            },
            _ => amount(key).map_or(key.to_owned(), |amount| format!("{key} {amount}")),
        };
        Vec::from_iter(self.changes().into_iter().map(told)).join(", ")
    }
}
