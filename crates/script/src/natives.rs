//! The functions of Rust that the prelude calls. They only read the current [`Step`] and add to its effects.
//!
//! The prelude has checked their arguments. They hold no value of the interpreter, which would keep it alive.

use crate::copy::{copy, copy_key};
use crate::data::{BYTES_PER_VALUE, Data, Snapshot};
use crate::mistake::{shorten, site_of_caller};
use crate::restore::{Access, restore, whole};
use crate::shared::{CALLS_MAX, Mark, Shared};
use crate::source::Word;
use crate::sys::{end_all_chains_in, end_call};
use crate::view::View;
use rquickjs::function::Func;
use rquickjs::{Array, Class, Coerced, Ctx, Exception, Object, Result, Value};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::{Nanos, NodeId, RequestId, Span, mix};
use splitbrain_core::text::names::unknown;
use std::cell::RefCell;
use std::rc::Rc;

/// The name of what is on a disk, in errors and in the paths of its fields.
pub(crate) const SAVED: &str = "saved";

const EFFECTS_MAX: usize = 10_000;
/// A step runs again for each choice.
const CHOICES_MAX: usize = 100;
/// The number of characters of a log line. A trace keeps the lines of all steps.
const LINE_MAX: usize = 2000;
const NANOS_PER_MILLISECOND: f64 = 1e6;

/// Something that a handler has asked for.
#[derive(Clone, PartialEq)]
pub(crate) enum Effect {
    Send {
        to: Vec<NodeId>,
        name: &'static str,
        content: Snapshot,
    },
    SetTimer {
        timer: String,
        after: Span,
    },
    CancelTimer {
        timer: String,
    },
    Save(Snapshot),
    /// `value` is the result of a get.
    Read {
        request: RequestId,
        value: Option<u64>,
    },
    Written {
        request: RequestId,
    },
    Answer {
        request: RequestId,
        result: Snapshot,
    },
    Refuse {
        request: RequestId,
    },
    Redirect {
        request: RequestId,
        to: NodeId,
    },
    Log(String),
}

/// What a handler can see besides its arguments, and what it has done so far.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Step {
    pub now: Nanos,
    pub saved: Option<Snapshot>,
    /// The results of its choices, as far as they are known.
    pub choices: Vec<u64>,

    pub effects: Vec<Effect>,
    pub has_read_clock: bool,
    /// The bound of a choice whose result is not known. The step must run again with it.
    pub needs_choice: Option<u64>,
    chosen: usize,
    /// The state of `Math.random`, which one choice seeds.
    random: Option<u64>,
}

impl Step {
    pub fn new(now: Nanos, saved: Option<Snapshot>) -> Self {
        Step { now, saved, ..Step::default() }
    }

    fn add(&mut self, ctx: &Ctx, effect: Effect) -> Result<()> {
        if self.effects.len() == EFFECTS_MAX {
            return Err(end_call(ctx, &format!("a step may use `cx` at most {EFFECTS_MAX} times")));
        }
        self.effects.push(effect);
        Ok(())
    }

    fn choose(&mut self, ctx: &Ctx, bound: u64) -> Result<u64> {
        let Some(result) = self.choices.get(self.chosen) else {
            self.needs_choice = self.needs_choice.or((self.chosen < CHOICES_MAX).then_some(bound));
            return Err(end_call(ctx, &format!("a step may choose at most {CHOICES_MAX} times")));
        };
        self.chosen += 1;
        Ok(*result)
    }

    fn random(&mut self, ctx: &Ctx) -> Result<f64> {
        const BITS: u32 = f64::MANTISSA_DIGITS;
        let state = self.random.map_or_else(|| self.choose(ctx, 1 << 32), Ok)?;
        let next = mix(state.wrapping_add(1));
        self.random = Some(next);
        Ok((next >> (u64::BITS - BITS)) as f64 / (1_u64 << BITS) as f64)
    }
}

/// Creates the object `native` of the prelude.
pub(crate) fn natives<'js>(ctx: &Ctx<'js>, step: &Rc<RefCell<Step>>) -> Result<Object<'js>> {
    let native = Object::new(ctx.clone())?;
    add_effects(&native, step)?;
    add_replies(&native, step)?;
    add_inputs(&native, step)?;
    add_views(&native)?;
    add_guards(&native)?;
    add_sight(&native)?;

    let clone = |ctx: Ctx<'js>, value| {
        let shared = Shared::of(&ctx);
        let owner = shared.root("clone");
        let Snapshot { data, aliases } = copy(&shared, value, &Data::Undefined, ("value", owner))?;
        restore(&shared, &Snapshot { data: data.without_traits(), aliases }, owner, Access::Write)
    };
    native.set("clone", Func::from(clone))?;

    let unknown = |what: String, name: Coerced<String>, allowed: Vec<String>| {
        unknown(&what, &name, &Vec::from_iter(allowed.iter().map(String::as_str)))
    };
    native.set("unknown", Func::from(unknown))?;
    Ok(native)
}

/// Returns a function that adds an effect to the current step.
fn adder(step: &Rc<RefCell<Step>>) -> impl Fn(&Ctx, Effect) -> Result<()> + use<> {
    let step = step.clone();
    move |ctx, effect| step.borrow_mut().add(ctx, effect)
}

fn add_effects<'js>(native: &Object<'js>, step: &Rc<RefCell<Step>>) -> Result<()> {
    let add = adder(step);
    let send = move |ctx: Ctx<'js>, to: Vec<u32>, name: String, content: Value<'js>| {
        let shared = Shared::of(&ctx);
        let content = copy(&shared, content, &Data::Undefined, ("message", shared.root(&name)))?;
        // A trace has the text of the message once for each receiver.
        shared.pass(content.data.totals().size.saturating_mul(to.len().saturating_sub(1)))?;
        add(&ctx, Effect::Send { to: to.into_iter().map(NodeId::new).collect(), name: intern(&name), content })
    };
    native.set("send", Func::from(send))?;

    let add = adder(step);
    let set_timer = move |ctx: Ctx<'js>, timer: String, min: f64, max: f64| {
        let [min, max] = [min, max].map(|time| Nanos((time * NANOS_PER_MILLISECOND).round() as u64));
        add(&ctx, Effect::SetTimer { timer, after: Span::new(min, max) })
    };
    native.set("setTimer", Func::from(set_timer))?;

    let add = adder(step);
    native.set("cancelTimer", Func::from(move |ctx: Ctx<'js>, timer| add(&ctx, Effect::CancelTimer { timer })))?;

    let add = adder(step);
    let log = move |ctx: Ctx<'js>, line: String| {
        Shared::of(&ctx).pass(1 + line.len() / BYTES_PER_VALUE)?;
        add(&ctx, Effect::Log(shorten(line, LINE_MAX)))
    };
    native.set("log", Func::from(log))?;

    let step = step.clone();
    let save = move |ctx: Ctx<'js>, value: Value<'js>| {
        let shared = Shared::of(&ctx);
        // A getter in the value may use the step.
        let like = step.borrow().saved.as_ref().map(|saved| saved.data.clone()).unwrap_or_default();
        let saved = copy(&shared, value, &like, (SAVED, shared.root(SAVED)))?;
        step.borrow_mut().saved = Some(saved.clone());
        step.borrow_mut().add(&ctx, Effect::Save(saved))
    };
    native.set("save", Func::from(save))
}

fn add_replies<'js>(native: &Object<'js>, step: &Rc<RefCell<Step>>) -> Result<()> {
    let parsed = |ctx: &Ctx, id: String| id.parse::<RequestId>().map_err(|why| Exception::throw_message(ctx, &why));

    let add = adder(step);
    let read =
        move |ctx: Ctx<'js>, id, value: Option<u64>| add(&ctx, Effect::Read { request: parsed(&ctx, id)?, value });
    native.set("read", Func::from(read))?;

    let add = adder(step);
    native.set(
        "written",
        Func::from(move |ctx: Ctx<'js>, id| add(&ctx, Effect::Written { request: parsed(&ctx, id)? })),
    )?;

    let add = adder(step);
    let answer = move |ctx: Ctx<'js>, id, result: Value<'js>| {
        let shared = Shared::of(&ctx);
        let result = copy(&shared, result, &Data::Undefined, ("result", shared.root("result")))?;
        add(&ctx, Effect::Answer { request: parsed(&ctx, id)?, result })
    };
    native.set("answer", Func::from(answer))?;

    let add = adder(step);
    native
        .set("refuse", Func::from(move |ctx: Ctx<'js>, id| add(&ctx, Effect::Refuse { request: parsed(&ctx, id)? })))?;

    let add = adder(step);
    let redirect = move |ctx: Ctx<'js>, id, to: u32| {
        add(&ctx, Effect::Redirect { request: parsed(&ctx, id)?, to: NodeId::new(to) })
    };
    native.set("redirect", Func::from(redirect))
}

fn add_inputs<'js>(native: &Object<'js>, step: &Rc<RefCell<Step>>) -> Result<()> {
    let own = step.clone();
    let saved = move |ctx: Ctx<'js>| {
        let shared = Shared::of(&ctx);
        restore(&shared, &own.borrow().saved.clone().unwrap_or_default(), shared.root(SAVED), Access::Write)
    };
    native.set("saved", Func::from(saved))?;

    let own = step.clone();
    let now = move || {
        own.borrow_mut().has_read_clock = true;
        own.borrow().now.0 as f64 / NANOS_PER_MILLISECOND
    };
    native.set("now", Func::from(now))?;

    let own = step.clone();
    native.set("choose", Func::from(move |ctx: Ctx<'js>, bound: u64| own.borrow_mut().choose(&ctx, bound)))?;
    let own = step.clone();
    native.set("random", Func::from(move |ctx: Ctx<'js>| own.borrow_mut().random(&ctx)))
}

/// Adds what `prelude/views.js` needs. A key that no long collection can have is never found, and cannot be set.
fn add_views<'js>(native: &Object<'js>) -> Result<()> {
    type Of<'js> = Class<'js, View<'js>>;
    let find = |view: &Of, key: Value<'js>| -> Result<Option<usize>> {
        let is_explaining = Shared::of(key.ctx()).is_explaining.get();
        let Some(key) = copy_key(key)? else { return Ok(None) };
        let mut view = view.borrow_mut();
        view.read.extend(is_explaining.then(|| key.clone()));
        Ok(view.find(&key))
    };

    native.set("size", Func::from(|view: Of<'js>| view.borrow().len()))?;
    native
        .set("has", Func::from(move |view: Of<'js>, key: Value<'js>| find(&view, key).map(|place| place.is_some())))?;
    let get = move |ctx: Ctx<'js>, view: Of<'js>, key: Value<'js>| {
        find(&view, key)?.map(|place| view.borrow_mut().value_at(place, None, &Shared::of(&ctx))).transpose()
    };
    native.set("get", Func::from(get))?;
    let set = |view: Of<'js>, key: Value<'js>, value: Value<'js>| {
        copy_key(key)?.map(|key| view.borrow_mut().set(&key, value)).transpose().map(|is_new| is_new.is_some())
    };
    native.set("set", Func::from(set))?;
    let remove = |ctx: Ctx<'js>, view: Of<'js>, key: Value<'js>| {
        copy_key(key)?.map_or(Ok(false), |key| view.borrow_mut().remove(&ctx, &key))
    };
    native.set("remove", Func::from(remove))?;
    native.set("whole", Func::from(|ctx: Ctx<'js>, view: Of<'js>| whole(&Shared::of(&ctx), &mut view.borrow_mut())))?;

    let keys = |ctx: Ctx<'js>, value: Value<'js>| -> Result<Option<Array<'js>>> {
        let Some(view) = as_view(&value) else { return Ok(None) };
        let keys = Array::new(ctx.clone())?;
        for (index, key) in view.borrow_mut().list(&Shared::of(&ctx)).enumerate() {
            keys.set(index, key)?;
        }
        Ok(Some(keys))
    };
    native.set("keys", Func::from(keys))?;

    let missed = |ctx: Ctx<'js>, owner: String, word: u32| {
        let shared = Shared::of(&ctx);
        shared.note_read(shared.root(&owner), Word(word), false);
    };
    native.set("missed", Func::from(missed))?;
    let end_chains = |ctx: Ctx<'js>, last: Object<'js>| end_all_chains_in(&Shared::of(&ctx).plain, &last);
    native.set("endAllChainsIn", Func::from(end_chains))
}

fn as_view<'v, 'js>(value: &'v Value<'js>) -> Option<&'v Class<'js, View<'js>>> {
    value.as_object()?.as_class()
}

/// Adds what `prelude/guards.js` needs.
fn add_guards<'js>(native: &Object<'js>) -> Result<()> {
    native.set("isFrozen", Func::from(|value: Value<'js>| as_view(&value).map(|view| view.borrow().is_frozen)))?;
    let freeze = |ctx: Ctx<'js>, value: Value<'js>| {
        if let Some(view) = as_view(&value) {
            view.borrow_mut().is_frozen = true;
        }
        Shared::of(&ctx).mark(value, Mark::Frozen);
    };
    native.set("freeze", Func::from(freeze))?;
    let alter = |ctx: Ctx<'js>, value: Value<'js>, name: String| Shared::of(&ctx).mark(value, Mark::AlteredBy(name));
    native.set("alter", Func::from(alter))?;

    let compared = |ctx: Ctx<'js>, value: Value<'js>, name: String| {
        let shared = Shared::of(&ctx);
        shared.compared.borrow_mut().extend(value.is_object().then_some((value, name)));
    };
    native.set("compared", Func::from(compared))?;

    let joins_text = |ctx: Ctx<'js>| {
        site_of_caller(&ctx, CALLS_MAX).is_some_and(|(line, _)| Shared::of(&ctx).source.joins_text(line))
    };
    native.set("joinsText", Func::from(joins_text))
}

/// Adds what a property gets only if it asks for it.
fn add_sight<'js>(native: &Object<'js>) -> Result<()> {
    let sight = |shared: &Shared| shared.sight.borrow().clone();
    let disks = move |ctx: Ctx<'js>| {
        let shared = Shared::of(&ctx);
        sight(&shared).map(|sight| sight.show_disks(&shared)).transpose()
    };
    native.set("disks", Func::from(disks))?;
    let history = move |ctx: Ctx<'js>| {
        let shared = Shared::of(&ctx);
        sight(&shared).map(|sight| sight.show_history(&shared)).transpose()
    };
    native.set("history", Func::from(history))
}
