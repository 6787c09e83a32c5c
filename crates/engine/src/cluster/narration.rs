//! Collects the story of a run, if the caller wants one.

use crate::cluster::nodes::Nodes;
use crate::cluster::panics::catch_panic;
use crate::cluster::state::Cluster;
use crate::cluster::transport::Meaning;
use crate::observe::chronicle::Chronicle;
use crate::observe::story::Story;
use crate::observe::summary::Ending;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::family::Leadership;
use splitbrain_core::spec::story::{Moment, Sentence, Setting};

impl Cluster {
    /// Starts the story, before the first step.
    pub fn begin_story(&mut self, nodes: &mut dyn Nodes, has_default_mix: bool) {
        let mut setting = Setting::default();
        (setting.nodes, setting.config, setting.has_default_mix) =
            (self.nodes(), nodes.configuration(), has_default_mix);
        nodes.oracle().begin_story(&setting);
        self.chronicle = Some(Box::default());

        if let Some(recording) = &mut self.recording {
            // A panic here is the family's.
            self.judge.checking = true;
            nodes.oracle().begin_picture(&setting, recording.picture_now());
            self.judge.checking = false;
        }
    }

    pub fn moment(&self) -> Moment {
        Moment::new(self.now, self.steps)
    }

    /// Adds something to the story.
    pub fn narrate(&mut self, add: impl FnOnce(&mut Chronicle, Moment)) {
        let now = self.moment();
        if let Some(chronicle) = &mut self.chronicle {
            add(chronicle, now);
        }
    }

    /// Returns the sender of the message that the current step delivers.
    #[inline]
    pub fn sender(&self) -> Option<NodeId> {
        let (step, sender) = self.last_delivery;
        (step == self.steps).then_some(sender)
    }

    pub fn narrate_leadership(&mut self, node: NodeId, meaning: &Meaning) {
        // The fact of a record comes with its sync, which may be a later step.
        let sender = self.sender().or(self.slots[node.index()].wrote_at_message_of);
        if let (Some(Leadership::Ends(term)), Some(sender)) = (meaning.leads, sender) {
            self.narrate(|chronicle, _| chronicle.enters_term_at_message(node, term, sender));
        }
        self.narrate(|chronicle, now| match (meaning.leads, meaning.leads_group) {
            (Some(change), _) => chronicle.leadership(now, node, None, change),
            (None, Some((group, change))) => chronicle.leadership(now, node, Some(group), change),
            (None, None) => {}
        });
    }

    /// Ends the term of a node that has stepped down within it.
    #[cold]
    pub fn narrate_follower(&mut self, node: NodeId) {
        self.narrate(|chronicle, now| chronicle.leadership(now, node, None, Leadership::Ends(0)));
    }

    pub fn narrate_settings(&mut self, node: NodeId, change: &str) {
        self.narrate(|chronicle, now| chronicle.on_strike(now, format!("{node} gets the settings {change}")));
    }

    /// Keeps the story at the end of the faults. Its figures are about that phase.
    pub fn keep_story(&mut self, nodes: &mut dyn Nodes) {
        let story = self.story_so_far(nodes);
        self.narrate(|chronicle, _| chronicle.kept = story);
    }

    /// Adds the recovery to the story that was kept. The read-back, which restarts all nodes, is not told.
    pub fn add_recovery_to_story(&mut self, nodes: &mut dyn Nodes) {
        let Some(later) = self.story_so_far(nodes) else { return };
        self.narrate(|chronicle, _| chronicle.kept = chronicle.kept.take().map(|kept| kept.continued_by(later)));
    }

    pub fn end_story(&mut self, nodes: &mut dyn Nodes, ending: &Ending) -> Option<Story> {
        let kept = self.chronicle.as_mut()?.kept.take();
        let Ending::Violated(violation) = ending else { return kept.or_else(|| self.story_so_far(nodes)) };

        let mut story = Story { ends_in_violation: true, ..self.story_so_far(nodes)? };
        let place = violation.node.map_or(String::new(), |node| format!(" at {node}"));
        // The name of a program's assertion can be a whole sentence.
        let quote = if violation.invariant.contains(' ') { "`" } else { "" };
        let text = format!("{quote}{}{quote} is violated{place}, which ends the run", violation.invariant);
        story.of_family.push(Sentence::event(self.moment(), text));
        Some(story)
    }

    fn story_so_far(&self, nodes: &mut dyn Nodes) -> Option<Story> {
        let mut story = self.chronicle.as_ref()?.story(self.now);
        if let Err(panic) = catch_panic(|| nodes.oracle().add_to_story(&mut story)) {
            story.of_family = vec![Sentence::summary(format!("the family's narrator panics: {}", panic.of_others()))];
        }
        Some(story)
    }
}
