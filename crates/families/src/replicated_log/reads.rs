//! Reads that bypass the log. A leader answers them after it has confirmed that it still leads, or while it holds a
//! lease.
//!
//! **The guarantee.** "A read must return a result that reflects a state of the system sometime after the read was
//! initiated" (Ongaro's thesis, section 6.4). The returned value must therefore be the value in the committed log at
//! some index. This index must include everything that clients knew when the request arrived, and nothing that was
//! committed only after the reply. The check does not rely on what the node claims.

use crate::replicated_log::{Command, Index};
use crate::store::{Element, Key, Model, Op};
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
/// A value of a key, and the index from which it is current.
type Since = (Index, Vec<Element>);

/// What is known about reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Reads {
    /// The highest index that clients know of, through a reply to that entry or a read that must have included it.
    known: Index,
    /// The last read of each client, with the highest index that clients knew of when it first arrived.
    open: Vec<Option<(u32, Key, Index)>>,
    /// All values that each key has had. Created for the first read that bypasses the log.
    values: Option<SortedMap<Key, Vec<Since>>>,
}

impl Reads {
    /// Handles the arrival of a read. The same read can arrive several times.
    pub fn asked(&mut self, request: RequestId, key: Key) {
        let place = request.client.index();
        if self.open.len() <= place {
            self.open.resize(place + 1, None);
        }
        let open = &mut self.open[place];
        if open.is_none_or(|(sequence, ..)| sequence < request.sequence) {
            *open = Some((request.sequence, key, self.known));
        }
    }

    /// Returns whether this read has arrived, or a later one of its client.
    pub fn has_seen(&self, request: RequestId) -> bool {
        let last = self.open.get(request.client.index()).copied().flatten();
        last.is_some_and(|(sequence, ..)| sequence >= request.sequence)
    }

    /// Returns the index that a read must include, or `None` if its client has moved on.
    pub fn must_include(&self, request: RequestId) -> Option<Index> {
        let (sequence, _, known) = self.open.get(request.client.index()).copied().flatten()?;
        (sequence == request.sequence).then_some(known)
    }

    /// Records that a client has received the result of the entry at this index.
    pub fn settled(&mut self, index: Index) {
        self.known = self.known.max(index);
    }

    /// Records that the model has executed the operation at this index.
    pub fn executed(&mut self, index: Index, op: &Op, model: &Model) {
        if let (Some(values), false) = (&mut self.values, matches!(op, Op::Get(_))) {
            note(values, index, op.key(), model);
        }
    }

    /// Checks the reply to a read that is not in the log. The first `executed` entries of the log are committed.
    pub fn answered(
        &mut self,
        node: NodeId,
        request: RequestId,
        value: &[Element],
        executed: Index,
        log: impl Fn(Index) -> Option<Command>,
    ) -> Result<(), Evidence> {
        let open = self.open.get(request.client.index()).copied().flatten();
        let (key, known) = match open {
            Some((sequence, key, known)) if sequence == request.sequence => (key, known),
            // The client has moved on and will ignore this reply.
            Some((sequence, ..)) if sequence > request.sequence => return Ok(()),
            Some(_) | None => {
                return Err(evidence!(
                    "wrong-reply",
                    "{node} answered {request} with {value:?}, but the request is not in the committed log"
                ));
            }
        };
        let values = self.values.get_or_insert_with(|| all_values(executed, log));
        let history = values.get(&key).map_or(&[][..], Vec::as_slice);
        // The candidates are all values from the one that was current when the request arrived to the latest.
        let current = history.iter().rposition(|(since, _)| *since <= known);
        let candidates = &history[current.unwrap_or(0)..];
        let empty_once = current.is_none() && value.is_empty();
        let found = candidates.iter().find(|(_, candidate)| candidate == value).map(|(since, _)| *since);
        match found {
            _ if empty_once => Ok(()),
            Some(since) => {
                self.known = self.known.max(since);
                Ok(())
            }
            None => {
                let empty = current.is_none().then(|| "[]".to_owned());
                let right = empty.into_iter().chain(candidates.iter().map(|(_, value)| format!("{value:?}")));
                Err(evidence!(
                    "stale-read",
                    "{node} answered {request}, a read of {key}, with {value:?} instead of {}: clients had seen the \
                     log up to {known} before that read",
                    right.take(3).collect::<Vec<_>>().join(" or ")
                ))
            }
        }
    }
}

/// Computes all values that each key has had in the first entries of the log.
fn all_values(executed: Index, log: impl Fn(Index) -> Option<Command>) -> SortedMap<Key, Vec<Since>> {
    let (mut model, mut values) = (Model::default(), SortedMap::new());
    for index in (1..=executed.0).map(Index) {
        if let Some(Command::Apply(request, op)) = log(index)
            && model.execute(request, &op).is_some()
            && !matches!(op, Op::Get(_))
        {
            note(&mut values, index, op.key(), &model);
        }
    }
    values
}

fn note(values: &mut SortedMap<Key, Vec<Since>>, index: Index, key: Key, model: &Model) {
    let history = values.entry(key).or_default();
    let value = model.value(key);
    if history.last().is_none_or(|(_, last)| last != value) {
        history.push((index, value.to_vec()));
    }
}
