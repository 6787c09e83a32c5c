//! Passes facts, messages and replies to the oracle of a family and to the checks that apply to every family.

use crate::cluster::nodes::AnyOracle;
use crate::cluster::state::Cluster;
use crate::cluster::transport::{Meaning, Transport};
use crate::erased::Layout;
use crate::observe::checks::Outgoing;
use crate::observe::refusals::{Refusal, Refusals};
use crate::observe::story::Story;
use splitbrain_core::node::{Digest, NodeId, NotDurable, Outcome, RequestId, Requires, SortedSet, Stream};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::{FamilySpec, Leadership, UNKNOWN_TERM, kind};
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, OpenChange, Oracle};
use splitbrain_core::spec::picture::{Illustrator, Picture};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_core::spec::story::{Narrator, Setting};
use std::fmt::Display;
use std::hash::Hash;

pub(super) struct Checks<F: FamilySpec> {
    oracle: F::Oracle,
    /// `None` unless the run tells its story.
    narrator: Option<Box<dyn Narrator<F>>>,
    /// `None` unless the run is also recorded.
    illustrator: Option<Box<dyn Illustrator<F>>>,
    /// `None` unless the run counts its lost writes.
    tracker: Option<Box<dyn WriteTracker<F>>>,
    /// Whether only the tracker sees events. The oracle then demands nothing more.
    is_retired: bool,
    /// The last fact that a message required, with its emitter. The next message usually requires the same one.
    last_required: Option<(F::Fact, Option<NodeId>)>,
    refusals: Refusals,
}

impl<F: FamilySpec> Checks<F> {
    pub fn new(layout: Layout, config: Option<serde_json::Value>) -> Self {
        let mut oracle = F::Oracle::new(layout.nodes);
        if let Some(config) = &config {
            oracle.configured(config);
        }
        let tracker = if layout.counts_losses { F::write_tracker(config.as_ref()) } else { None };
        Checks {
            oracle,
            narrator: None,
            illustrator: None,
            tracker,
            is_retired: false,
            last_required: None,
            refusals: Refusals::default(),
        }
    }

    pub fn on_reconfigured(&mut self, id: NodeId, change: &str) {
        self.oracle.reconfigured(id, change);
    }

    #[inline(always)]
    pub fn observe(&mut self, id: NodeId, seen: &Observed<F>, cluster: &mut Cluster) {
        if let Some(tracker) = &mut self.tracker {
            tracker.observe(seen);
            if self.is_retired {
                return;
            }
        }
        if F::READS_TIME {
            let time = cluster.time_at(id);
            cluster.judge.results.set_time(time);
        }
        if F::READS_STEPS {
            cluster.judge.results.set_step(cluster.steps);
        }
        cluster.judge.checking = true;
        self.oracle.observe(seen, &mut cluster.judge.results);
        if self.narrator.is_some() {
            self.describe(seen, cluster);
        }
        cluster.judge.checking = false;
        if cluster.judge.results.violated.is_some() {
            cluster.judge.note_findings(cluster.context(id));
        }
    }

    #[cold]
    fn describe(&mut self, seen: &Observed<F>, cluster: &mut Cluster) {
        if let Some(narrator) = &mut self.narrator {
            narrator.observe(cluster.moment(), seen);
        }
        if let (Some(illustrator), Some(recording)) = (&mut self.illustrator, &mut cluster.recording) {
            illustrator.observe(seen, recording.picture_now());
        }
    }

    /// Handles a fact that a handler has emitted. Unlike one that follows from a record, it is not in the digest yet.
    #[inline]
    pub fn emit(&mut self, id: NodeId, fact: &F::Fact, cluster: &mut Cluster, transport: &mut dyn Transport) {
        if !F::is_annotation(fact) {
            cluster.judge.digest.absorb(id.index() as u64);
            fact.hash(&mut cluster.judge.digest);
        }
        self.fact(id, fact, cluster, transport);
    }

    /// Passes a fact to the checks and to the transport.
    #[inline(never)]
    pub fn fact(&mut self, id: NodeId, fact: &F::Fact, cluster: &mut Cluster, transport: &mut dyn Transport) {
        if cluster.is_recording() && !F::is_snapshot(fact) {
            cluster.record_fact(id, fact, F::leads(fact));
            cluster.record_words(&|| F::fact_in_words(id, fact));
        }
        cluster.judge.count_fact(id, kind::<F>(fact), fact);
        if F::can_be_required(fact) {
            cluster.judge.remember(id, Digest::fingerprint(fact));
        }
        self.observe(id, &Observed::Fact(id, fact), cluster);

        if let Some(length) = F::MACHINES.and_then(|machines| (machines.quiet_period)(fact)) {
            transport.stop_faults(cluster.now, length);
        }
        if !meaning::<F>(fact).is_empty() {
            pass_on::<F>(id, fact, cluster, transport);
        }
    }

    /// Observes the arrival of a request.
    #[inline(always)]
    pub fn on_asked(&mut self, id: NodeId, request: RequestId, op: &F::Op, cluster: &mut Cluster) {
        if !F::reads_only(op) {
            // After this moment, the new attempt could explain an effect, or replace it.
            self.check_last_refusal(request, &mut cluster.judge.results);
            self.refusals.on_arrived(id, request);
        }
        self.observe(id, &Observed::Asked(request, op), cluster);
    }

    /// Checks the last refusal that the client of a request has got.
    fn check_last_refusal(&self, request: RequestId, results: &mut CheckResults) {
        if let Some(refusal) = self.refusals.last_of(request.client) {
            self.check_refusal(refusal, results);
        }
    }

    #[inline(never)]
    fn check_refusal(&self, refusal: Refusal, results: &mut CheckResults) {
        if let Some(check) = self.oracle.contradicts_refusal(refusal.request) {
            results.check(check, Err(refusal.evidence()));
        }
    }

    /// Records and checks a reply. `was_made` says whether a client has made the request.
    #[inline(always)]
    pub fn check_reply(
        &mut self,
        id: NodeId,
        request: RequestId,
        was_made: bool,
        outcome: &Outcome<F::Reply>,
        cluster: &mut Cluster,
    ) {
        if cluster.is_recording() {
            let shown: Outcome<&dyn Display> = match outcome {
                Outcome::Done(reply) => Outcome::Done(reply),
                Outcome::Refused(why) => Outcome::Refused(why),
                Outcome::Unknown => Outcome::Unknown,
                Outcome::Redirect(node) => Outcome::Redirect(*node),
            };
            cluster.record_reply(id, request, shown);
        }
        if !was_made {
            cluster.judge.on_unrequested(cluster.context(id), request);
        }

        if matches!(outcome, Outcome::Refused(_) | Outcome::Redirect(_)) {
            self.refusals.on_refused(id, request);
            self.check_last_refusal(request, &mut cluster.judge.results);
        }

        cluster.judge.answered += 1;
        request.hash(&mut cluster.judge.digest);
        outcome.hash(&mut cluster.judge.digest);
        self.observe(id, &Observed::Answered(id, request, outcome), cluster);
    }

    /// Checks a message that leaves its node. The sender's disk must support it, and the fact that it requires must
    /// have been emitted.
    #[inline(always)]
    pub fn check_message(
        &mut self,
        id: NodeId,
        sent: Outgoing,
        claim: Result<Requires<F::Fact>, NotDurable>,
        cluster: &mut Cluster,
    ) {
        cluster.judge.durable_sends = cluster.judge.durable_sends.wrapping_add(u64::from(claim.is_ok()));
        match &claim {
            Ok(Requires::Nothing) => {}
            Ok(Requires::FactOfSender(fact)) => self.require(id, sent, fact, Some(id), cluster),
            Ok(Requires::FactOfAnyNode(fact)) => self.require(id, sent, fact, None, cluster),
            Err(why) => cluster.judge.not_durable(cluster.context(id), sent, why),
        }
    }

    /// Checks that a fact required by a message has been emitted, either by the node `by` or by any node.
    #[inline(never)]
    fn require(&mut self, id: NodeId, sent: Outgoing, fact: &F::Fact, by: Option<NodeId>, cluster: &mut Cluster) {
        if matches!(&self.last_required, Some((last, emitter)) if last == fact && *emitter == by) {
            return cluster.judge.on_announced();
        }
        if !F::can_be_required(fact) {
            return cluster.judge.on_untracked(cluster.context(id), sent, fact);
        }
        if !cluster.judge.was_emitted(Digest::fingerprint(fact), by) {
            return cluster.judge.on_unannounced(cluster.context(id), sent, fact, by);
        }
        self.last_required = Some((fact.clone(), by));
        cluster.judge.on_announced();
    }
}

#[inline(always)]
fn meaning<F: FamilySpec>(fact: &F::Fact) -> Meaning {
    Meaning {
        doubt: F::doubt(fact),
        obligation: F::obligation(fact),
        leads_group: F::leads_group(fact),
        leads: F::leads(fact),
    }
}

/// Computes the meaning again. Most facts have none, and for them only the test remains.
#[inline(never)]
fn pass_on<F: FamilySpec>(id: NodeId, fact: &F::Fact, cluster: &mut Cluster, transport: &mut dyn Transport) {
    let meaning = meaning::<F>(fact);
    if meaning.leads == Some(Leadership::Begins(UNKNOWN_TERM)) {
        let begins = Leadership::Begins(cluster.steps + 1);
        transport.fact(cluster.now, id, &Meaning { leads: Some(begins), leads_group: Some((0, begins)), ..meaning });
    } else {
        transport.fact(cluster.now, id, &meaning);
    }
    cluster.narrate_leadership(id, &meaning);
}

impl<F: FamilySpec> AnyOracle for Checks<F> {
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        if self.is_retired { Ok(()) } else { self.oracle.is_quiescent(survivors) }
    }

    fn is_at_rest(&self, survivors: &[bool]) -> bool {
        self.is_retired || self.oracle.is_at_rest(survivors)
    }

    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        self.oracle.at_end(survivors, results);
        self.refusals.all().for_each(|refusal| self.check_refusal(refusal, results));
    }

    fn begin_bound(&mut self) {
        self.oracle.begin_bound();
    }

    fn keeps_up(&self, survivors: &[bool]) -> bool {
        self.oracle.keeps_up(survivors)
    }

    fn known(&self, survivors: &[bool]) -> u64 {
        self.oracle.known(survivors)
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        self.oracle.backlog(survivors)
    }

    fn unfinished(&self) -> Option<Evidence> {
        self.oracle.unfinished()
    }

    fn open_change(&self, works: &[bool]) -> Option<OpenChange> {
        self.oracle.open_change(works)
    }

    fn begin_story(&mut self, setting: &Setting) {
        self.narrator = Some(F::narrator(setting));
    }

    fn begin_picture(&mut self, setting: &Setting, picture: &mut Picture) {
        self.illustrator = F::illustrator(setting);
        if let Some(illustrator) = &mut self.illustrator {
            illustrator.begin(picture);
        }
    }

    fn add_to_story(&mut self, story: &mut Story) {
        let narrator = self.narrator.as_mut().expect("the story has begun");
        story.of_family = narrator.sentences();
        for measure in F::MEASURES {
            story.samples.push(narrator.sample(measure.info.name));
        }
    }

    fn sometimes(&self) -> Sometimes {
        self.oracle.sometimes()
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.oracle.counted()
    }

    fn retire(&mut self) {
        // Without a tracker, the oracle itself may have to count the lost writes.
        self.is_retired = self.tracker.is_some();
    }

    fn lost_writes(&self) -> Option<SortedSet<RequestId>> {
        self.tracker.as_ref().map(|tracker| tracker.lost())
    }

    fn replica_sets(&self) -> Vec<Vec<NodeId>> {
        self.tracker.as_ref().map(|tracker| tracker.replica_sets()).unwrap_or_default()
    }

    fn suffice(&self, nodes: &[bool]) -> bool {
        F::suffice(&self.oracle, nodes)
    }

    fn suffice_for_good(&self, nodes: &[bool]) -> bool {
        F::suffice_for_good(&self.oracle, nodes)
    }

    fn is_voter(&self, node: NodeId) -> bool {
        F::is_voter(&self.oracle, node)
    }

    fn survivors(&self, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        F::survivors(&self.oracle, nodes, lost, draws)
    }
}
