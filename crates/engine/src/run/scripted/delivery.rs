//! Plays the lines of a schedule that name a message or a timer.

use crate::observe::trace::MessageName;
use crate::run::scripted::ScriptedRun;
use crate::run::scripted::names::{Channel, Name};
use crate::run::scripted::transport::SetTimer;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external;

/// Why a timer of a node that is up cannot expire.
enum Unexpired {
    NotSet,
    Before(Nanos),
}

impl ScriptedRun {
    pub(super) fn deliver(&mut self, from: NodeId, to: NodeId, name: &MessageName) -> Result<(), String> {
        self.up(to)?;
        if self.is_cut(from, to) {
            return Err("the link is cut".to_owned());
        }
        let channel = self.transport.sent(from, to, name)?;
        assert!(self.try_to_deliver(channel, name.number));
        Ok(())
    }

    /// Returns whether the message could arrive.
    pub fn try_to_deliver(&mut self, channel: Channel, number: u64) -> bool {
        let can_pass = self.cluster.is_up(channel.to) && !self.is_cut(channel.from, channel.to);
        let Some(&mut Some(envelope)) = self.transport.message(channel, number).filter(|_| can_pass) else {
            return false;
        };
        self.transport.traffic.delivered += 1;
        if let Some(undelivered) = &mut self.transport.undelivered {
            undelivered.retain(|other| *other != (channel, number));
        }
        self.nodes.deliver(&envelope, &mut self.cluster, &mut self.transport);
        true
    }

    fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.transport.cuts.iter().any(|(cut, off)| cut.contains(&from) && off.contains(&to))
    }

    pub(super) fn drop_message(&mut self, from: NodeId, to: NodeId, name: &MessageName) -> Result<(), String> {
        let channel = self.transport.sent(from, to, name)?;
        assert!(self.try_to_drop(channel, name.number));
        Ok(())
    }

    /// Returns whether the message was on its way.
    pub fn try_to_drop(&mut self, channel: Channel, number: u64) -> bool {
        let was_sent = self.transport.message(channel, number).and_then(Option::take).is_some();
        self.transport.traffic.lost += u64::from(was_sent);
        was_sent
    }

    pub(super) fn fire(&mut self, node: NodeId, timer: &str) -> Result<(), String> {
        self.up(node)?;
        let name = self.transport.names.add(timer);
        self.expire(node, name).map_err(|why| match why {
            Unexpired::Before(due) => format!("this timer does not expire before {due}"),
            Unexpired::NotSet => {
                let set = self.transport.timers[node.index()].keys();
                let mut set: Vec<&str> = set.map(|name| self.transport.names.text(*name)).collect();
                set.sort_by_key(|text| *text);
                let set = if set.is_empty() { "none".to_owned() } else { set.join(", ") };
                format!("{node} has not set this timer; it has set {set}")
            }
        })
    }

    /// Returns whether the timer could expire.
    pub fn try_to_fire(&mut self, node: NodeId, timer: Name) -> bool {
        self.cluster.is_up(node) && self.expire(node, timer).is_ok()
    }

    fn expire(&mut self, node: NodeId, timer: Name) -> Result<(), Unexpired> {
        for event in external::Event::PLAIN {
            if let Some(id) = self.nodes.timer_for(node, event, &mut self.transport)
                && self.transport.known_timers[node.index()][id.0 as usize].name == timer
            {
                self.nodes.fire(node, id, &mut self.cluster, &mut self.transport);
                return Ok(());
            }
        }

        let timers = &mut self.transport.timers[node.index()];
        let SetTimer { id, due } = *timers.get(&timer).ok_or(Unexpired::NotSet)?;
        let is_early = self.transport.clocks[node.index()].read(self.cluster.now) < due;
        if is_early && !self.transport.timers_are_free {
            return Err(Unexpired::Before(due));
        }
        timers.remove(&timer);
        if is_early && !std::mem::replace(&mut self.cluster.is_timeless, true) {
            let (name, now) = (self.transport.names.text(timer), self.cluster.now);
            self.transport.early_timer = Some(format!("`fire {node} {name}` at {now}, although it is set to {due}"));
        }
        self.nodes.fire(node, id, &mut self.cluster, &mut self.transport);
        Ok(())
    }
}
