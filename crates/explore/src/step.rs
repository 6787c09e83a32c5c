//! Executes one step of one node: runs the handler, then carries out its effects in order.

use crate::intern::{AnyValue, Interner};
use crate::judge::Broken;
use crate::model::Event;
use crate::plan::{Explorable, Search};
use crate::typed::Typed;
use splitbrain_core::node::{
    Choices, Context, Effect, Fact, Nanos, NodeId, Op, Outcome, Reply, RequestId, Requires, Stable, StepEnv,
};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_engine::cluster::panics::{Panic, catch_panic};
use splitbrain_engine::observe::checks::SYNCS_PER_STEP_MAX;
use splitbrain_engine::observe::trace::kind_of;
use std::cell::Cell;
use std::fmt::Debug;

/// The state of one node between two steps. The disk is immediate, so the node reads the durable image.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Local<N: Explorable> {
    pub id: NodeId,
    /// The volatile state; `None` if the node is down.
    pub node: Option<N>,
    pub stable: N::Stable,
    /// The active timers, in ascending order.
    pub timers: Vec<N::Timer>,
    /// Its links, indexed by their other ends. Empty unless they keep their order. They outlast a crash.
    pub links: Vec<Link>,
}

/// The numbers of the last messages that have left on a link, and that have arrived on its opposite.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Link {
    sent: u32,
    arrived: u32,
}

/// An item in flight.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Item<N: Explorable> {
    /// `number` is 0 unless the link keeps its order.
    Message {
        from: NodeId,
        to: NodeId,
        number: u32,
        message: N::Message,
    },
    Request {
        to: NodeId,
        request: RequestId,
        op: Op<N>,
    },
}

/// An observation that a step passes to the invariants.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Observation<N: Explorable> {
    Fact(Fact<N>),
    Asked(RequestId, Op<N>),
    Answered(RequestId, Outcome<Reply<N>>),
    /// The node sent a message of this type. This is only correct if the required fact was emitted before.
    Requirement {
        kind: String,
        fact: Fact<N>,
        by: Option<NodeId>,
    },
    Crashed,
    Restarted,
    /// The step has violated a check that needs no memory.
    Broken(Broken),
}

/// The result of a step.
pub(super) struct Stepped<N: Explorable> {
    pub local: Local<N>,
    /// The sent items, in the order of sending.
    pub sent: Vec<AnyValue>,
    /// The observations, in the order in which they left the node.
    pub observed: Vec<Observation<N>>,
    /// Whether the new local state satisfies the state constraint.
    pub within: bool,
    /// The numbers of effects after which a crash would make a difference.
    pub cuts: Vec<u32>,
    /// Whether the node has written a record without waiting for it.
    pub is_lazy: bool,
}

/// Returns the result of a step in which the node panicked. Continues the panic if it comes from splitbrain itself. The
/// node keeps the previous content of its disk, if that can be copied.
pub(super) fn panicked<N: Explorable>(before: &Local<N>, panic: Panic) -> Stepped<N> {
    let panic = panic.of_others();
    let local = catch_panic(|| down(before)).unwrap_or_else(|_| Local {
        id: before.id,
        node: None,
        stable: N::Stable::default(),
        timers: Vec::new(),
        links: before.links.clone(),
    });
    let observed = vec![Observation::Broken(Broken::panic(before.id, &panic)), Observation::Crashed];
    Stepped { observed, ..Stepped::of(local) }
}

/// Returns the local state of a node after a crash.
fn down<N: Explorable>(before: &Local<N>) -> Local<N> {
    Local { id: before.id, node: None, stable: before.stable.clone(), timers: Vec::new(), links: before.links.clone() }
}

/// Executes one event. With `cut`, the node crashes after this number of effects.
pub(super) fn step<N: Explorable>(
    Typed { search, options, now_read, .. }: &Typed<N>,
    items: &Interner,
    before: &Local<N>,
    event: Event,
    cut: Option<u32>,
    choices: &mut Choices,
) -> Stepped<N> {
    let may_crash = !options.spared.contains(&before.id);
    if let (Event::Crash, true) = (event, may_crash) {
        // The node satisfied the state constraint before the crash, and its storage has not changed.
        return Stepped { observed: vec![Observation::Crashed], ..Stepped::of(down(before)) };
    }
    let mut stepped = Stepped::of(before.clone());
    if let Event::Lose(_) | Event::Crash = event {
        return stepped;
    }
    match event {
        Event::Restart => stepped.observed.push(Observation::Restarted),
        Event::Receive(item) => match (items.value(item).get::<Item<N>>(), options.order) {
            (Item::Message { from, number, .. }, Some(order)) => {
                // The message stays in the network until it is its turn.
                let link = &mut stepped.local.links[from.index()];
                if !order.admits(*number, link.arrived) {
                    return stepped;
                }
                link.arrived = *number;
            }
            (Item::Request { request, op, .. }, _) => stepped.observed.push(Observation::Asked(*request, op.clone())),
            (Item::Message { .. }, None) => {}
        },
        _ => {}
    }

    // The handler reads and writes this image. The one in `stepped` changes record by record, like a disk.
    let (mut stable, mut effects) = (before.stable.clone(), Vec::new());
    let mut cx = context(search, before.id, now_read, &mut stable, choices, &mut effects);
    handle(&mut stepped.local, items, event, &mut cx);
    if let Some(cut) = cut {
        return stepped.crash_after(cut, effects);
    }
    if options.crashes_in_steps && search.crashes > 0 && may_crash && !matches!(event, Event::Boot) {
        stepped.cuts = cuts(&effects, options.eventually || options.order.is_some_and(|order| !order.may_lose));
    }
    let mut lazy = effects.iter().any(|effect| matches!(effect, Effect::Write { barrier: false, .. }));
    effects.drain(..).for_each(|effect| stepped.take(effect));

    // The disk is immediate: lazy writes are durable now, and the node is notified.
    let mut syncs = 0;
    while N::NOTIFY_ON_SYNC && std::mem::take(&mut lazy) {
        syncs += 1;
        if syncs > SYNCS_PER_STEP_MAX {
            stepped.observed.push(Observation::Broken(Broken::endless_syncs(before.id)));
            break;
        }
        let durable = stepped.local.stable.clone();
        let Some(node) = &mut stepped.local.node else { break };
        node.on_synced(&durable, &mut context(search, before.id, now_read, &mut stable, choices, &mut effects));
        lazy = effects.iter().any(|effect| matches!(effect, Effect::Write { barrier: false, .. }));
        effects.drain(..).for_each(|effect| stepped.take(effect));
    }

    if stepped.local.stable != stable {
        let what = "applying its records one by one gives a different stable state than the one that it reads";
        stepped.observed.push(Observation::Broken(Broken::panic(before.id, &what)));
    }
    let local = &stepped.local;
    stepped.within = local.node.as_ref().is_none_or(|node| (search.limit)(node, &local.stable));
    stepped
}

/// Returns whether a crash within a step counts an effect, as in a schedule.
fn counts<N: Explorable>(effect: &Effect<N>) -> bool {
    match effect {
        Effect::Fact(fact) => !N::Family::is_annotation(fact),
        Effect::Chose { .. } | Effect::Log(_) => false,
        _ => true,
    }
}

/// Returns the numbers of effects after which a crash prevents a write or a reply. A message that is not sent is the
/// same as one that never arrives, unless all must arrive.
fn cuts<N: Explorable>(effects: &[Effect<N>], must_arrive: bool) -> Vec<u32> {
    let (mut cuts, mut done) = (Vec::new(), 0);
    for effect in effects {
        let matters = match effect {
            Effect::Write { .. } | Effect::Reply { .. } => true,
            Effect::Send { .. } => must_arrive,
            _ => false,
        };
        if matters && done > 0 {
            cuts.push(done);
        }
        done += u32::from(counts(effect));
    }
    cuts
}

/// Creates the context of a handler. The time is always 0.
fn context<'a, N: Explorable>(
    search: &'a Search<N>,
    id: NodeId,
    now_read: &'a Cell<bool>,
    stable: &'a mut N::Stable,
    choices: &'a mut Choices,
    effects: &'a mut Vec<Effect<N>>,
) -> Context<'a, N> {
    Context::new(StepEnv {
        steps: 0,
        now_read,
        id,
        nodes: search.nodes,
        now: Nanos::ZERO,
        config: &search.config,
        stable,
        choices,
        effects,
        note_choices: false,
        disk_is_full: false,
        shadow: None,
    })
}

/// Runs the handler for an event.
fn handle<N: Explorable>(local: &mut Local<N>, items: &Interner, event: Event, cx: &mut Context<N>) {
    const UP: &str = "only a node that is up has timers and receives";
    match event {
        Event::Boot | Event::Restart => {
            assert!(local.node.is_none(), "{} starts, but is up", local.id);
            local.node = Some(N::start(cx));
        }
        Event::Fire { timer, .. } => {
            let timer = local.timers.remove(timer as usize);
            local.node.as_mut().expect(UP).on_timer(timer, cx);
        }
        Event::Receive(item) => {
            let node = local.node.as_mut().expect(UP);
            match items.value(item).get::<Item<N>>().clone() {
                Item::Message { from, message, .. } => node.on_message(from, message, cx),
                Item::Request { request, op, .. } => node.on_request(request, op, cx),
            }
        }
        Event::Crash | Event::Lose(_) => unreachable!("crashes and losses run no handler"),
    }
}

impl<N: Explorable> Stepped<N> {
    fn of(local: Local<N>) -> Self {
        Stepped { local, sent: Vec::new(), observed: Vec::new(), within: true, cuts: Vec::new(), is_lazy: false }
    }

    /// Carries out `cut` effects and crashes. As in a run, the facts up to the next write survive, because they follow
    /// from the records before them.
    fn crash_after(mut self, cut: u32, effects: Vec<Effect<N>>) -> Self {
        let mut done = 0;
        for effect in effects {
            match effect {
                _ if done < cut => done += u32::from(counts(&effect)),
                Effect::Fact(_) => {}
                Effect::Write { .. } => break,
                _ => continue,
            }
            self.take(effect);
        }

        self.local.node = None;
        self.local.timers.clear();
        self.observed.push(Observation::Crashed);
        self
    }

    /// Carries out one effect. All earlier effects are complete, so the stable image is what the disk contains at this
    /// moment.
    fn take(&mut self, effect: Effect<N>) {
        let from = self.local.id;
        let local = &mut self.local;
        match effect {
            Effect::Write { record, barrier, .. } => {
                self.is_lazy |= !barrier;
                let observed = &mut self.observed;
                N::facts_of(&record, &mut |fact| observed.push(Observation::Fact(fact)));
                local.stable.apply(record);
            }
            Effect::Send { to, message } => {
                let requirement = |fact, by| Observation::Requirement { kind: kind(&message), fact, by };
                match N::check_durable(&message, from, to, &local.stable) {
                    Ok(Requires::Nothing) => {}
                    Ok(Requires::FactOfSender(fact)) => self.observed.push(requirement(fact, Some(from))),
                    Ok(Requires::FactOfAnyNode(fact)) => self.observed.push(requirement(fact, None)),
                    Err(why) => self.observed.push(Observation::Broken(Broken::not_durable(from, to, &message, why))),
                }
                let number = local.links.get_mut(to.index()).map_or(0, |link| {
                    link.sent += 1;
                    link.sent
                });
                self.sent.push(AnyValue::new(Item::<N>::Message { from, to, number, message }));
            }
            Effect::Reply { request, outcome } => self.observed.push(Observation::Answered(request, outcome)),
            Effect::Fact(fact) => self.observed.push(Observation::Fact(fact)),
            Effect::SetTimer { timer, .. } => {
                if let Err(place) = local.timers.binary_search(&timer) {
                    local.timers.insert(place, timer);
                }
            }
            Effect::CancelTimer { timer } => local.timers.retain(|set| *set != timer),
            Effect::Chose { .. } | Effect::Log(_) => {}
        }
    }
}

/// Returns the type of a message: the name of its variant.
fn kind(message: &dyn Debug) -> String {
    kind_of(&format!("{message:?}")).to_owned()
}
