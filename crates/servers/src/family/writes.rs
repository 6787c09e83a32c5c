//! Finds the acknowledged writes that the final reads miss. This holds for stores that are not linearizable too.

use super::store::Store;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId};
use splitbrain_core::spec::history::{Event, History, Stage};
use splitbrain_families::store::{Element, Key, Op, Reply};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Writes {
    /// The requests that have reached a node, and that it has not refused.
    calls: BTreeMap<RequestId, Call>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Call {
    pub id: RequestId,
    pub op: Op,
    pub asked: Nanos,
    pub done: Option<(Nanos, NodeId, Reply)>,
}

/// The writes to one key that a final read has missed.
pub struct Loss<'a> {
    pub read: &'a Call,
    /// In the order of their acknowledgements.
    pub lost: Vec<&'a Call>,
    /// The latest time at which any call can have removed elements, and that of the call before it.
    last_removers: Vec<(Nanos, RequestId)>,
}

impl Loss<'_> {
    /// Returns whether no call at all can have removed a write. Otherwise only the value of the read rules that out.
    pub fn is_last(&self, write: &Call) -> bool {
        !may_be_removed(write, &self.last_removers)
    }
}

impl Call {
    /// Returns the element that the call has certainly written.
    fn written(&self) -> Option<Element> {
        match (self.op, &self.done.as_ref()?.2) {
            (Op::Put(_, element) | Op::Append(_, element), _) | (Op::Cas(_, _, element), Reply::Swapped(true)) => {
                Some(element)
            }
            _ => None,
        }
    }

    /// Returns the latest time at which the call can have removed elements.
    fn removes_until(&self) -> Option<Nanos> {
        match (self.op, &self.done) {
            (Op::Get(_) | Op::Append(..), _) | (_, Some((.., Reply::Swapped(false)))) => None,
            (_, Some((time, ..))) => Some(*time),
            (_, None) => Some(Nanos(u64::MAX)),
        }
    }

    /// Returns whether a value can be what the call has left, with later appends.
    fn explains(&self, value: &[Element], calls: &[&Call]) -> bool {
        match (self.op, value.first()) {
            (Op::Put(_, element) | Op::Cas(_, _, element), first) => first == Some(&element),
            (_, None) => true,
            (_, Some(first)) => calls.iter().any(|call| matches!(call.op, Op::Append(_, element) if element == *first)),
        }
    }

    pub fn done_at(&self) -> Nanos {
        self.done.as_ref().map_or(Nanos(u64::MAX), |(time, ..)| *time)
    }
}

impl Writes {
    pub fn asked(&mut self, id: RequestId, op: Op, now: Nanos) {
        self.calls.entry(id).or_insert(Call { id, op, asked: now, done: None });
    }

    pub fn answered(&mut self, id: RequestId, node: NodeId, outcome: &Outcome<Reply>, now: Nanos) {
        match outcome {
            Outcome::Done(reply) => {
                self.calls.entry(id).and_modify(|call| call.done = Some((now, node, reply.clone())));
            }
            Outcome::Refused(_) | Outcome::Redirect(_) => _ = self.calls.remove(&id),
            Outcome::Unknown => {}
        }
    }

    /// Returns the first read with an element that no client has written to its key, and that element.
    pub fn invented(&self) -> Option<(&Call, Element)> {
        let element_of = |call: &Call| match call.op {
            Op::Put(key, element) | Op::Append(key, element) | Op::Cas(key, _, element) => Some((key, element)),
            Op::Get(_) | Op::Delete(_) => None,
        };
        let written: BTreeSet<(Key, Element)> = self.calls.values().filter_map(element_of).collect();

        let invented = self.calls.values().filter_map(|call| match &call.done {
            Some((.., Reply::Value(value))) => {
                Some((call, *value.iter().find(|element| !written.contains(&(call.op.key(), **element)))?))
            }
            _ => None,
        });
        invented.min_by_key(|(read, _)| read.done_at())
    }

    /// Returns the losses of each key that was read from this time on.
    pub fn losses(&self, converged: Nanos) -> Vec<Loss<'_>> {
        let last = |calls: Vec<_>| loss(&calls, reads_from(&calls, converged).max_by_key(|read| read.asked)?);
        self.by_key().filter_map(last).collect()
    }

    /// Returns what the first read of each key lacks after a restart. Later writes can hide that from the final read.
    pub fn losses_at(&self, restart: Nanos) -> Vec<Loss<'_>> {
        let first = |mut calls: Vec<_>| {
            let read = reads_from(&calls, restart).min_by_key(|read| read.asked)?;
            calls.retain(|call| call.asked <= read.done_at());

            let mut loss = loss(&calls, read)?;
            loss.lost.retain(|write| write.done_at() < restart);
            Some(loss)
        };
        self.by_key().filter_map(first).collect()
    }

    /// Returns the writes of such a loss that no later read shows.
    pub fn gone_for_good<'a>(&self, loss: Loss<'a>) -> impl Iterator<Item = &'a Call> {
        let is_later = |read: &Call| read.op.key() == loss.read.op.key() && read.done_at() > loss.read.asked;
        let shows = |read: &Call, write: &Call| match (&read.done, write.written()) {
            (Some((.., Reply::Value(value))), Some(element)) => value.contains(&element),
            _ => false,
        };
        let is_back = |write: &Call| self.calls.values().any(|read| is_later(read) && shows(read, write));
        Vec::from_iter(loss.lost.iter().copied().filter(|write| !is_back(write))).into_iter()
    }

    /// Returns the history of each key up to the first power failure that may have lost one of its writes.
    pub fn history_before_loss(&self, power_failures: &[Nanos], may_lose: Nanos) -> History<Store> {
        let (mut history, mut processes) = (Vec::new(), 0..);
        for calls in self.by_key() {
            let is_exposed = |call: &Call, failure: Nanos| {
                !matches!(call.op, Op::Get(_))
                    && call.asked <= failure
                    && failure.saturating_sub(call.done_at()) < may_lose
            };
            let first = power_failures.iter().find(|failure| calls.iter().any(|call| is_exposed(call, **failure)));
            let end = first.copied().unwrap_or(Nanos(u64::MAX));

            for (call, process) in calls.into_iter().filter(|call| call.asked < end).zip(&mut processes) {
                let event = |time, stage| Event { time, process, request: call.id, op: call.op, stage, rank: None };
                let last = match &call.done {
                    Some((time, _, reply)) if *time < end => event(*time, Stage::Ok(reply.clone())),
                    _ if matches!(call.op, Op::Get(_)) => continue,
                    _ => event(call.asked, Stage::Info),
                };
                history.extend([event(call.asked, Stage::Invoke), last]);
            }
        }
        // Operations that touch count as concurrent.
        history.sort_by_key(|event| (event.time, !matches!(event.stage, Stage::Invoke), event.process));
        history
    }

    fn by_key(&self) -> impl Iterator<Item = Vec<&Call>> {
        let mut keys: BTreeMap<Key, Vec<&Call>> = BTreeMap::new();
        self.calls.values().for_each(|call| keys.entry(call.op.key()).or_default().push(call));
        keys.into_values()
    }
}

fn reads_from<'a>(calls: &[&'a Call], time: Nanos) -> impl Iterator<Item = &'a Call> {
    calls.iter().copied().filter(move |call| call.asked >= time && matches!(call.done, Some((.., Reply::Value(_)))))
}

fn loss<'a>(calls: &[&'a Call], read: &'a Call) -> Option<Loss<'a>> {
    let Some((.., Reply::Value(value))) = &read.done else { return None };

    // A write must be in the value unless the call that has left this value may have removed it.
    let is_explaining = |call: &&Call| call.removes_until().is_some() && call.explains(value, calls);
    let explaining: Vec<&Call> = calls.iter().copied().filter(is_explaining).collect();
    let removers = last_removers(&explaining);

    let is_missing = |write: &Call| write.written().is_some_and(|element| !value.contains(&element));
    let is_lost =
        |write: &&Call| write.done_at() < read.asked && !may_be_removed(write, &removers) && is_missing(write);
    let mut lost: Vec<&Call> = calls.iter().copied().filter(is_lost).collect();
    lost.sort_by_key(|write| write.done_at());
    Some(Loss { read, lost, last_removers: last_removers(calls) })
}

/// One of them may be the write in question, so two are enough.
fn last_removers(calls: &[&Call]) -> Vec<(Nanos, RequestId)> {
    let mut removers: Vec<_> = calls.iter().filter_map(|call| Some((call.removes_until()?, call.id))).collect();
    removers.sort_unstable();
    removers.split_off(removers.len().saturating_sub(2))
}

fn may_be_removed(write: &Call, removers: &[(Nanos, RequestId)]) -> bool {
    removers.iter().any(|(until, id)| *id != write.id && *until >= write.asked)
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::ClientId;

    /// Makes the calls one after the other. `?` has no answer, and `!` is refused.
    fn lost(calls: &[&str], value: &[u64]) -> Vec<String> {
        let mut writes = Writes::default();
        for (text, sequence) in calls.iter().chain(&["get k1"]).zip(1..) {
            let (id, now) = (RequestId { client: ClientId::new(0), sequence }, Nanos(u64::from(sequence) * 2));
            let op: Op = text.trim_end_matches(['?', '!']).parse().unwrap();
            let outcome = match op {
                _ if text.ends_with('?') => Outcome::Unknown,
                _ if text.ends_with('!') => Outcome::Refused(""),
                Op::Get(_) => Outcome::Done(Reply::Value(value.iter().copied().map(Element).collect())),
                Op::Cas(_, expected, _) => Outcome::Done(Reply::Swapped(expected.0 > 0)),
                _ => Outcome::Done(Reply::Written),
            };
            writes.asked(id, op, now);
            writes.answered(id, NodeId::new(0), &outcome, now + Nanos(1));
        }
        assert!(writes.losses(Nanos(1000)).is_empty(), "an early read is not final");
        writes.losses(Nanos::ZERO)[0].lost.iter().map(|write| write.op.to_string()).collect()
    }

    #[test]
    fn a_write_is_lost_only_if_nothing_can_have_removed_it() {
        assert_eq!(lost(&["append k1 1", "append k1 2", "append k1 3?"], &[1]), ["append k1 2"]);
        assert_eq!(lost(&["put k1 1", "put k1 2", "append k1 3"], &[1]), ["put k1 2", "append k1 3"]);
        assert_eq!(lost(&["put k1 1", "cas k1 0 2", "delete k1!"], &[]), ["put k1 1"]);
        assert_eq!(lost(&["put k1 1", "cas k1 1 2"], &[1]), ["cas k1 1 2"]);
        assert!(lost(&["put k1 1?", "put k1 2"], &[1]).is_empty());
        assert!(lost(&["put k1 1", "delete k1"], &[]).is_empty());
    }

    #[test]
    fn a_history_ends_only_at_a_power_failure_that_may_lose_a_write_of_its_key() {
        let mut writes = Writes::default();
        for (text, sequence) in ["put k1 1", "get k1", "put k2 3", "get k1", "get k2"].into_iter().zip(1..) {
            let (id, now) = (RequestId { client: ClientId::new(0), sequence }, Nanos(u64::from(sequence) * 10));
            writes.asked(id, text.parse().unwrap(), now);
            writes.answered(id, NodeId::new(0), &Outcome::Done(Reply::Written), now);
        }
        let judged = |may_lose| writes.history_before_loss(&[Nanos(35)], Nanos(may_lose)).len() / 2;
        assert_eq!([5, 6, 25, 26].map(judged), [5, 4, 4, 3]);
    }

    #[test]
    fn a_call_of_unknown_outcome_excuses_only_the_value_that_it_would_leave() {
        assert_eq!(lost(&["put k1 1?", "put k1 2"], &[]), ["put k1 2"]);
        assert_eq!(lost(&["put k1 1", "delete k1?", "put k1 2"], &[1]), ["put k1 2"]);
        assert!(lost(&["delete k1?", "put k1 1", "append k1 2"], &[2]).is_empty());
        assert!(lost(&["put k1 1?", "append k1 2", "append k1 3"], &[1, 3]).is_empty());
    }
}
