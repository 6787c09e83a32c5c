//! Leaders in a stable period: one must be elected in time, and it must keep leading once all nodes have heard from it.

use super::{Circumstances, LEADER_ELECTED, LEADER_KEPT, LivenessMonitor, StablePeriod};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::phrase;

impl LivenessMonitor {
    /// Returns the leader and the start of its term, if it is one of the fault-free nodes.
    pub(super) fn led_by(&self, moment: Circumstances) -> Option<(NodeId, Nanos)> {
        let period = self.period.as_ref()?;
        moment.led.filter(|(leader, _)| period.nodes[leader.index()])
    }

    /// Returns the leader if all nodes have heard from it, and the group around it has only lost nodes since.
    pub(super) fn known_to_all(&self, moment: Circumstances) -> Option<NodeId> {
        let (bounds, period, (leader, _)) = (self.bounds.as_ref()?, self.period.as_ref()?, self.leads?);
        let heard = period.is_whole() && self.in_calm(period, moment) > bounds.heard?;
        if heard { Some(leader) } else { self.known_to_all.filter(|known| *known == leader) }
    }

    /// Returns for how long the leader has led since the last disturbance has passed.
    pub(super) fn in_calm(&self, period: &StablePeriod, moment: Circumstances) -> Nanos {
        moment.now.saturating_sub(self.leads_since.max(period.calm))
    }

    /// Registers that a node has become the leader or stopped leading.
    pub fn note_leader(&mut self, moment: Circumstances) {
        let leads = self.led_by(moment);
        if self.period.is_some() && leads != self.leads {
            self.look_at_leader(true, moment);
            (self.leads, self.leads_since) = (leads, moment.now);
        }
    }

    /// Checks how long the current leader has led, or how long there has been none. `changes` is `true` if this ends
    /// now.
    pub(super) fn look_at_leader(&mut self, changes: bool, moment: Circumstances) {
        let (Some(bounds), Some(period)) = (&self.bounds, &self.period) else { return };
        let lasted = moment.now.saturating_sub(self.leads_since);
        let in_calm = self.in_calm(period, moment);
        match (self.leads, bounds.heard) {
            (Some((leader, _)), Some(heard)) if in_calm > heard || self.known_to_all == Some(leader) => {
                self.checked[LEADER_KEPT] += 1;
                if changes && self.found[LEADER_KEPT].is_none() {
                    let (since, now) = (self.leads_since.rounded(), moment.now.rounded());
                    let env = self.circumstances(Circumstances { led: None, ..moment });
                    let evidence = phrase!("{leader} led only from {since} to {now}, {env}");
                    self.find(LEADER_KEPT, evidence, moment);
                }
            }
            (Some(_), _) => {}
            (None, _) => {
                let Some(allowed) = self.elects_within().filter(|allowed| lasted > *allowed) else { return };
                if self.found[LEADER_ELECTED].is_none() {
                    let (since, now) = (self.leads_since.rounded(), moment.now.rounded());
                    let env = self.circumstances(Circumstances { led: None, ..moment });
                    let evidence =
                        phrase!("no node led from {since} to {now}, {env}; the limit is {}", allowed.rounded());
                    self.find(LEADER_ELECTED, evidence, moment);
                }
            }
        }
    }

    /// Returns the maximum time that the fault-free nodes may be without a leader. Returns `None` if they do not need
    /// one.
    fn elects_within(&self) -> Option<Nanos> {
        let (bounds, period) = (self.bounds.as_ref()?, self.period.as_ref()?);
        let counts = self.has_leaders && bounds.recovery > Nanos::ZERO && !period.only_leader;
        counts.then(|| period.ready.saturating_sub(period.since))
    }

    /// Checks the current leader at the end of a stable period.
    pub(super) fn close_leader(&mut self, moment: Circumstances) {
        self.look_at_leader(false, moment);
        let lasted = self.period.as_ref().map_or(Nanos::ZERO, |period| moment.now.saturating_sub(period.since));
        let is_known = self.elects_within().is_some_and(|allowed| self.leads.is_some() || lasted > allowed);
        self.checked[LEADER_ELECTED] += u64::from(is_known);
    }
}
