//! Injects the faults `partition` and `hold`, and tells the story of the faults of links.

use crate::faults::declared::Kind;
use crate::faults::plan::{Action, Links, links_around};
use crate::network::state::Cut;
use crate::run::event::Event;
use crate::run::timed::TimedRun;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::story::some_of;

impl TimedRun<'_> {
    pub fn cut(&mut self, by: usize, links: Links, nodes: &[NodeId]) {
        if let Links::Swizzled(windows) = &links {
            return self.swizzle(by, windows);
        }
        for (from, to) in links.ends(self.members, nodes) {
            self.cluster.links(false, Some(by), &from, &to);
            self.transport.network.cut(Cut::new(by, from, to));
        }
    }

    pub fn hold(&mut self, by: usize, links: Links, nodes: &[NodeId]) {
        if let Links::Swizzled(windows) = &links {
            return self.swizzle(by, windows);
        }
        for (from, to) in links.ends(self.members, nodes) {
            self.transport.holds.hold(Cut::new(by, from, to));
        }
    }

    fn swizzle(&mut self, planned: usize, windows: &[(NodeId, Nanos, Nanos)]) {
        for (node, gone, back) in windows {
            let now = self.cluster.now;
            self.transport.queue.push(now + *gone, Event::Swizzle { planned, node: *node, gone: true });
            self.transport.queue.push(now + *back, Event::Swizzle { planned, node: *node, gone: false });
        }
    }

    /// Isolates or reconnects one node of a swizzle.
    pub fn swizzled(&mut self, by: usize, node: NodeId, gone: bool) {
        if self.machines.was_cut_short(by) {
            return;
        }
        let cuts = matches!(self.plan[by].action, Action::Cut(_));
        for (from, to) in links_around(self.members, &[node], true, true) {
            match (cuts, gone) {
                (true, true) => {
                    self.cluster.links(false, Some(by), &from, &to);
                    self.transport.network.cut(Cut { around: Some(node), ..Cut::new(by, from, to) });
                }
                (true, false) => {
                    let healed = self.transport.network.heal_where(|cut| cut.by == by && cut.around == Some(node));
                    self.on_healed_links(healed);
                }
                (false, true) => self.transport.holds.hold(Cut::new(by, from, to)),
                (false, false) => {
                    let released = self.transport.holds.release(by, |link| link.from == from && link.to == to);
                    self.transport.redeliver(self.cluster.now, released);
                }
            }
        }
    }

    pub fn on_healed_links(&mut self, cuts: Vec<Cut>) {
        for cut in cuts {
            self.cluster.links(true, Some(cut.by), &cut.from, &cut.to);
        }
    }

    /// Adds a fault to the story if it delays or changes links.
    pub fn narrate_injection(&mut self, planned: usize, action: &Action, nodes: &[NodeId]) {
        let (members, fault) = (self.members, &self.setup.faults[self.plan[planned].fault]);
        let named = |links: &Links| {
            let ends = links.clone().ends(members, nodes);
            let Some((from, to)) = ends.first() else { return "no links".to_owned() };
            let more = match &ends[1..] {
                [] => "",
                [(back_from, back_to)] if back_from == to && back_to == from => " and back",
                _ => " and some others",
            };
            format!("the links from {} to {}{more}", some_of(from), some_of(to))
        };

        self.cluster.narrate(|chronicle, now| match (action, &fault.kind) {
            (Action::Hold(links), _) => chronicle.fault_begins(now, planned, format!("{} are held up", named(links))),
            (Action::Degrade(links), Kind::Degrade(degrade)) => {
                let links = links.as_ref().map_or("all links between nodes".to_owned(), named);
                let changes = degrade.network.changes_in_words();
                chronicle.fault_begins(now, planned, format!("{links} are degraded ({changes})"));
            }
            _ => {}
        });
    }
}
