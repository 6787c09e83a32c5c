//! Tells what has become of each transfer of leadership. The result comes from the elections, and not from the leader.

use super::{Chronicle, Period};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_core::spec::story::{Moment, Sentence};

pub(super) struct Transfer {
    ordered: Moment,
    leader: NodeId,
    successor: NodeId,
    /// It is late after this time. A schedule has no such limit.
    deadline: Nanos,
    successor_is_paused: bool,
    campaign: Option<Campaign>,
}

/// A term that the successor has begun at a message from the leader, and not at its own timer.
#[derive(Clone, Copy)]
struct Campaign {
    term: u64,
    /// Otherwise the message may have been a mere answer, such as a pre-vote.
    sender_leads: bool,
}

impl Chronicle {
    pub fn on_transfer_begun(&mut self, now: Moment, leader: NodeId, successor: NodeId, timeout: Option<Nanos>) {
        let deadline = timeout.map_or(Nanos(u64::MAX), |timeout| now.time + timeout);
        let transfer =
            Transfer { ordered: now, leader, successor, deadline, successor_is_paused: false, campaign: None };
        self.transfers.push(transfer);
    }

    pub fn on_successor_paused(&mut self) {
        self.transfers.last_mut().expect("a transfer has begun").successor_is_paused = true;
    }

    /// Notes that `node` enters a term at a message from `sender`. The call comes before that of `leadership`.
    pub fn enters_term_at_message(&mut self, node: NodeId, term: u64, sender: NodeId) {
        let sender_leads = self.terms.open.iter().any(|index| self.terms.all[*index].what.leader == sender);
        let latest = self.transfers.iter_mut().rfind(|it| (it.leader, it.successor) == (sender, node));
        if let Some(transfer) = latest.filter(|_| self.first_in_term.get(&term).is_none()) {
            transfer.campaign.get_or_insert(Campaign { term, sender_leads });
        }
    }

    pub(super) fn tell_transfers(&self, now: Nanos) -> impl Iterator<Item = Sentence> {
        self.transfers.iter().enumerate().map(move |(place, transfer)| {
            let Transfer { leader, successor, .. } = transfer;
            let failure = || {
                let why = self.failure(transfer, self.transfers.get(place + 1), now)?;
                Some(phrase!("the transfer of leadership from {leader} to {successor} fails: {why}"))
            };
            let text = self.success(transfer).or_else(failure).unwrap_or_else(|| {
                phrase!("{leader} begins to transfer its leadership to {successor}, which does not lead by the end")
            });
            Sentence::event(transfer.ordered, text)
        })
    }

    fn success(&self, &Transfer { leader, successor, deadline, campaign, .. }: &Transfer) -> Option<Evidence> {
        let Campaign { term, sender_leads } = campaign?;
        let won = self.terms.all.iter().find(|it| (it.what.number, it.what.leader) == (term, successor))?.from;

        Some(if !sender_leads {
            phrase!("{leader} begins to transfer its leadership to {successor}, which leads from {won}")
        } else if won.time > deadline {
            phrase!("{leader} transfers its leadership to {successor}, which leads only from {won}")
        } else {
            phrase!("{leader} transfers its leadership to {successor}")
        })
    }

    /// Says why a transfer without success has failed. Returns `None` if it may still succeed.
    fn failure(&self, transfer: &Transfer, next: Option<&Transfer>, now: Nanos) -> Option<Evidence> {
        let &Transfer { ordered, successor, deadline, .. } = transfer;
        let election = self.terms.all.iter().find(|term| term.from.step > ordered.step && term.from.time <= deadline);
        let end = election.map_or(deadline, |term| term.from.time);

        if let Some(obstacle) = self.obstacle(transfer, end) {
            return Some(obstacle);
        }
        if next.is_some_and(|next| next.ordered.time < end) {
            return Some(phrase!("the next transfer replaces it"));
        }
        match election.map(|term| term.what.leader) {
            Some(winner) if winner == successor => Some(phrase!("{winner} wins only an election of its own")),
            Some(winner) => Some(phrase!("{winner} wins the next election")),
            None => (now >= deadline).then(|| phrase!("{successor} does not take over")),
        }
    }

    /// Finds a fault that affects the two nodes between the order and `end`.
    fn obstacle(&self, transfer: &Transfer, end: Nanos) -> Option<Evidence> {
        fn overlaps<T>(period: &Period<T>, from: Moment, end: Nanos) -> bool {
            period.from.time < end && period.until.is_none_or(|until| until.step > from.step)
        }
        let &Transfer { ordered, leader, successor, .. } = transfer;
        let is_down = |node| self.crashes.all.iter().any(|it| it.what.node == node && overlaps(it, ordered, end));
        let is_cut = |from, to| {
            let mut cuts = self.cuts.all.iter().filter(|cut| overlaps(cut, ordered, end));
            cuts.any(|cut| cut.what.from.contains(&from) && cut.what.to.contains(&to))
        };

        if is_down(successor) {
            Some(phrase!("{successor} is down"))
        } else if transfer.successor_is_paused {
            Some(phrase!("{successor} is paused"))
        } else if is_cut(leader, successor) {
            Some(phrase!("{leader} cannot reach {successor}"))
        } else if is_cut(successor, leader) {
            Some(phrase!("{successor} cannot reach {leader}"))
        } else {
            is_down(leader).then(|| phrase!("{leader} crashes"))
        }
    }
}
