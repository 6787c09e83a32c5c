//! A lock with fencing tokens. Each new holder gets a greater token than all holders before it, so that a resource can
//! reject a former holder (Kleppmann 2016; Burrows 2006, section 2.4: sequencers).
//!
//! If the service revokes the lock, the history must contain a separate `expire` event. Otherwise a lock that was
//! granted and not released cannot be granted again.

use crate::linearizable::model::{Object, Traits};
use splitbrain_core::compact::Lookup;

/// An operation on a lock, with its outcome if it is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Action {
    /// The process acquired the lock. The token is included if it is known.
    Acquire(u64, Option<u64>),
    /// The process was refused because the lock was held.
    FoundHeld(u64),
    /// The process released the lock. The token is included if it is known.
    Release(u64, Option<u64>),
    /// The service revoked the lock from the holder of this token; without a token, from any holder.
    Expire(Option<u64>),
}

/// The state of a lock: the greatest token so far, and the process that holds the lock with its token.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct State {
    greatest: Option<u64>,
    holder: Option<(u64, Option<u64>)>,
}

/// A lock with the operations of one history.
#[derive(Clone, Debug)]
pub struct Lock {
    states: Vec<State>,
    known: Lookup<State, u32>,
    actions: Vec<Action>,
    traits: Vec<Traits>,
}

impl Lock {
    /// Creates a lock with these operations. It is free at first.
    pub fn new(actions: Vec<Action>) -> Self {
        let mut classes: Lookup<Action, u32> = Lookup::new();
        let mut traits = Vec::with_capacity(actions.len());
        for action in &actions {
            let fresh = classes.len() as u32;
            let class = *classes.entry(*action).or_insert(fresh);
            traits.push(Traits { class, pure: matches!(action, Action::FoundHeld(_)), ..Traits::default() });
        }
        let known = Lookup::from_iter([(State::default(), 0)]);
        Lock { states: vec![State::default()], known, actions, traits }
    }
}

/// Returns whether the holder may have this token. If the holder's token is unknown, it must exceed all known tokens.
fn may_be(state: &State, held: Option<u64>, token: Option<u64>) -> bool {
    match (held, token) {
        (Some(held), Some(token)) => held == token,
        (None, Some(token)) => Some(token) > state.greatest,
        (_, None) => true,
    }
}

fn after(state: &State, action: Action) -> Option<State> {
    match (action, state.holder) {
        (Action::Acquire(process, token), None) => {
            let grows = token.is_none() || token > state.greatest;
            grows.then_some(State { greatest: state.greatest.max(token), holder: Some((process, token)) })
        }
        (Action::FoundHeld(_), Some(_)) => Some(*state),
        (Action::Release(process, token), Some((holder, held))) => {
            let own = process == holder && may_be(state, held, token);
            own.then_some(State { greatest: state.greatest.max(token), holder: None })
        }
        (Action::Expire(token), Some((_, held))) if may_be(state, held, token) => {
            Some(State { greatest: state.greatest.max(token), holder: None })
        }
        // The token had already lost the lock, so its expiry changes nothing.
        (Action::Expire(token), _) => (token.is_none() || token <= state.greatest).then_some(*state),
        (Action::Acquire(..), Some(_)) | (Action::FoundHeld(_) | Action::Release(..), None) => None,
    }
}

impl Object for Lock {
    fn traits(&self) -> &[Traits] {
        &self.traits
    }

    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        let after = after(&self.states[state as usize], self.actions[operation as usize])?;
        let fresh = self.states.len() as u32;
        let number = *self.known.entry(after).or_insert(fresh);
        if number == fresh {
            self.states.push(after);
        }
        Some(number)
    }

    fn size(&self) -> usize {
        self.states.len()
    }
}
