//! Phase 2: every site learns that all have voted yes, before any site commits.

use crate::parts::transaction_requests::gather;
use crate::three_phase_commit::state::{node_of, site_of, sites};
use crate::three_phase_commit::voting::own_site;
use crate::three_phase_commit::{Bug, Change, Committable, Message, State, ThreePhaseCommit, Timer};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::atomic_commit::{CommitFact, Reply, Site, Txn};
use splitbrain_parts::quorum::majority;

impl ThreePhaseCommit {
    /// "If all the votes are Yes, the coordinator sends PRE-COMMIT messages to all participants." (Bernstein et al.
    /// 1987, section 7.5) From now on the sites may commit without the coordinator, so it first writes a record of
    /// this.
    pub(super) fn precommit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(voting) = self.voting.remove(&txn) else { return };
        cx.cancel_timer(Timer::Votes(txn));
        let reply = Reply::Committed(gather(&voting.op, sites(cx.nodes()), &voting.yes));
        let committable = Committable { request: voting.request, sites: voting.sites, reply };
        let record = Change::PreCommit { txn, committable };
        if cx.config().bugs.makes(Bug::PrecommitSentFirst) {
            cx.write_lazy(record)
        } else {
            cx.write(record)
        }
        self.acknowledged.insert(txn, Default::default());
        self.send_precommit(txn, cx);
        cx.set_timer(Timer::Answers(txn), cx.config().timeout);
    }

    /// Sends the pre-commit to all sites that have not acknowledged it.
    pub(super) fn send_precommit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let (Some(heard), Some(committable)) = (self.acknowledged.get(&txn), cx.stable().committable.get(&txn)) else {
            return;
        };
        let left: Vec<Site> = committable.sites.iter().copied().filter(|site| !heard.contains(site)).collect();
        left.into_iter().for_each(|site| cx.send(node_of(site), Message::PreCommit { txn }));
        cx.set_timer(Timer::Resend(txn), cx.config().resend);
    }

    /// Makes the site committable. A site that has crashed since its vote does not answer, because the others already
    /// consider it crashed. It asks for the decision instead.
    pub(super) fn on_precommit(&mut self, from: NodeId, txn: Txn, cx: &mut Context<Self>) {
        match cx.stable().state(txn) {
            Some(State::Committed) => return cx.send(from, Message::Ack { txn }),
            Some(State::Uncertain | State::Committable) if self.watched.contains_key(&txn) => {}
            Some(State::Aborted | State::Uncertain | State::Committable) | None => return,
        }
        self.hear(txn, cx);
        cx.send(from, Message::Ack { txn });
        cx.set_timer(Timer::Doubt(txn), cx.config().timeout * 2);
    }

    /// Records that this site is committable.
    pub(super) fn hear(&mut self, txn: Txn, cx: &mut Context<Self>) {
        if cx.stable().state(txn) == Some(State::Uncertain) {
            cx.write(Change::Hear { site: own_site(cx), txn });
        }
    }

    /// "The coordinator waits for ACK messages from all participants that voted Yes. When it has received them all, it
    /// decides Commit." (section 7.5) An elected site does the same.
    pub(super) fn on_ack(&mut self, from: NodeId, txn: Txn, cx: &mut Context<Self>) {
        let Some(site) = site_of(from) else { return };
        if site_of(cx.id()).is_some() {
            return self.on_ack_of_round(site, txn, cx);
        }
        let (Some(heard), Some(committable)) = (self.acknowledged.get_mut(&txn), cx.stable().committable.get(&txn))
        else {
            return;
        };
        heard.insert(site);
        let all = committable.sites.len() as u32;
        let count = heard.len() as u32;
        if count >= all || count >= majority(all) && cx.config().bugs.makes(Bug::MajorityCommittable) {
            self.commit(txn, cx);
        }
    }

    /// Commits without the missing acknowledgements: their sites are considered crashed (section 7.5). All other sites
    /// are committable.
    pub(super) fn on_acks_missing(&mut self, txn: Txn, cx: &mut Context<Self>) {
        if self.acknowledged.contains_key(&txn) {
            cx.fact(CommitFact::TimedOut { txn });
            self.commit(txn, cx);
        }
    }
}
