//! Lets the released node of a protocol run an inner one, whose types can grow.

use crate::node::{Context, Effect, Node, Record, StepEnv};
use serde_json::Value;
use std::any::Any;

/// The protocol that runs the scenarios of a released one, whose configuration has the type `C`.
pub struct InnerProtocol<C> {
    /// Returns its entry in the registry, under a name. This crate does not know that type.
    pub entry: fn(&'static str) -> Box<dyn Any>,
    /// Returns the released part of its configuration.
    pub released_config: fn(Value) -> C,
    /// Replaces the released part of its configuration.
    pub replace_config: fn(Value, &C) -> Value,
}

/// How the released node `N` converts between its own types and those of its inner node `P`.
pub struct Conversions<N: Node, P: Node> {
    /// Returns the inner disk, with the changes to the public fields of the released one.
    pub open_disk: fn(&mut N::Stable) -> &mut P::Stable,
    /// Updates those fields.
    pub close_disk: fn(&mut N::Stable),
    /// Returns the released form of a message, if it has one.
    pub message: fn(P::Message) -> Option<N::Message>,
    /// Returns that of a timer.
    pub timer: fn(P::Timer) -> Option<N::Timer>,
    /// Returns that of a record.
    pub record: fn(Record<P>) -> Option<Record<N>>,
}

impl<N: Node> Context<'_, N> {
    /// Returns whether the kinds of messages that no release has can reach their receiver.
    #[doc(hidden)]
    #[inline]
    pub fn has_later_messages(&self) -> bool {
        !self.is_released
    }

    /// Runs a handler of the inner node. Its effects become those of this one.
    #[doc(hidden)]
    #[inline]
    pub fn lend_to_inner<P: Node<Family = N::Family>, T>(
        &mut self,
        config: &P::Config,
        conversions: &Conversions<N, P>,
        step: impl FnOnce(&mut Context<P>) -> T,
    ) -> T {
        let (revision, surroundings, first_node) = (self.revision(), self.surroundings, self.first_node);
        let (env, mut effects) = (self.env(), Vec::new());
        let inner = StepEnv {
            id: env.id,
            nodes: env.nodes,
            now: env.now,
            now_read: env.now_read,
            config,
            stable: (conversions.open_disk)(env.stable),
            choices: env.choices,
            effects: &mut effects,
            note_choices: env.note_choices,
            disk_is_full: env.disk_is_full,
            shadow: None,
        };
        let mut cx = Context::of_revision(revision, inner);
        (cx.surroundings, cx.first_node, cx.is_released) = (surroundings, first_node, true);

        let value = step(&mut cx);
        (conversions.close_disk)(env.stable);
        for effect in effects.into_iter().filter_map(|effect| conversions.effect(effect)) {
            env.room().push(effect);
        }
        value
    }
}

impl<N: Node, P: Node<Family = N::Family>> Conversions<N, P> {
    /// Converts an effect. A message without a released form is lost, as any message can be.
    #[inline]
    fn effect(&self, effect: Effect<P>) -> Option<Effect<N>> {
        const NEW_OPTION: &str = "only a new option or fault may cause a new kind of timer or record";
        Some(match effect {
            Effect::Send { to, message } => Effect::Send { to, message: (self.message)(message)? },
            Effect::Write { record, barrier } => {
                Effect::Write { record: (self.record)(record).expect(NEW_OPTION), barrier }
            }
            Effect::SetTimer { timer, after } => {
                Effect::SetTimer { timer: (self.timer)(timer).expect(NEW_OPTION), after }
            }
            Effect::CancelTimer { timer } => Effect::CancelTimer { timer: (self.timer)(timer)? },
            Effect::Reply { request, outcome } => Effect::Reply { request, outcome },
            Effect::Fact(fact) => Effect::Fact(fact),
            Effect::Chose { number, answer } => Effect::Chose { number, answer },
            Effect::Log(text) => Effect::Log(text),
        })
    }
}
