//! The functions of Rust that the prelude calls. They only read the current [`Step`] and add to its effects.
//!
//! The prelude has checked their arguments. They hold no value of the interpreter, which would keep it alive.

use crate::copy::{Tools, copy};
use crate::data::{Data, Snapshot};
use crate::restore::restore;
use rquickjs::function::Func;
use rquickjs::{Coerced, Ctx, Exception, Object, Result, Value};
use splitbrain_core::node::{Nanos, NodeId, RequestId, Span, mix};
use splitbrain_core::spec::names::{nearest, unknown};
use std::cell::RefCell;
use std::rc::Rc;

const EFFECTS_MAX: usize = 10_000;
/// A step runs again for each choice.
const CHOICES_MAX: usize = 100;
const NANOS_PER_MILLISECOND: f64 = 1e6;

/// Something that a handler has asked for.
#[derive(Clone, PartialEq)]
pub(crate) enum Effect {
    Send {
        to: Vec<NodeId>,
        name: Rc<str>,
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
        result: Data,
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
            return Err(Exception::throw_message(ctx, &format!("a step may use `cx` at most {EFFECTS_MAX} times")));
        }
        self.effects.push(effect);
        Ok(())
    }

    fn choose(&mut self, ctx: &Ctx, bound: u64) -> Result<u64> {
        let Some(result) = self.choices.get(self.chosen) else {
            self.needs_choice = self.needs_choice.or((self.chosen < CHOICES_MAX).then_some(bound));
            return Err(Exception::throw_message(ctx, &format!("a step may choose at most {CHOICES_MAX} times")));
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
    native.set("math", math(ctx)?)?;

    let clone =
        |tools: Object<'js>, value| restore(Tools(&tools), &copy(Tools(&tools), value, &Data::Undefined, "value")?);
    native.set("clone", Func::from(clone))?;

    let unknown = |what: String, name: Coerced<String>, allowed: Vec<String>| {
        unknown(&what, &name, &Vec::from_iter(allowed.iter().map(String::as_str)))
    };
    native.set("unknown", Func::from(unknown))?;
    let nearest = |name: String, known: Vec<String>| {
        nearest(&name, &Vec::from_iter(known.iter().map(String::as_str))).map(str::to_owned)
    };
    native.set("nearest", Func::from(nearest))?;
    Ok(native)
}

/// Returns a function that adds an effect to the current step.
fn adder(step: &Rc<RefCell<Step>>) -> impl Fn(&Ctx, Effect) -> Result<()> + use<> {
    let step = step.clone();
    move |ctx, effect| step.borrow_mut().add(ctx, effect)
}

fn add_effects<'js>(native: &Object<'js>, step: &Rc<RefCell<Step>>) -> Result<()> {
    let add = adder(step);
    let send = move |tools: Object<'js>, to: Vec<u32>, name: String, content: Value<'js>| {
        let content = copy(Tools(&tools), content, &Data::Undefined, "message")?;
        add(tools.ctx(), Effect::Send { to: to.into_iter().map(NodeId::new).collect(), name: name.into(), content })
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
    native.set("log", Func::from(move |ctx: Ctx<'js>, text| add(&ctx, Effect::Log(text))))?;

    let step = step.clone();
    let save = move |tools: Object<'js>, value: Value<'js>| {
        // A getter in the value may use the step.
        let like = step.borrow().saved.as_ref().map(|saved| saved.data.clone()).unwrap_or_default();
        let saved = copy(Tools(&tools), value, &like, "saved")?;
        step.borrow_mut().saved = Some(saved.clone());
        step.borrow_mut().add(tools.ctx(), Effect::Save(saved))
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
    let answer = move |tools: Object<'js>, id, result: Value<'js>| {
        let result = copy(Tools(&tools), result, &Data::Undefined, "result")?.data;
        add(tools.ctx(), Effect::Answer { request: parsed(tools.ctx(), id)?, result })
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
    let saved = move |tools: Object<'js>| restore(Tools(&tools), &own.borrow().saved.clone().unwrap_or_default());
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

/// The functions of `Math` whose last bits would otherwise depend on the C library.
fn math<'js>(ctx: &Ctx<'js>) -> Result<Object<'js>> {
    macro_rules! by_name {
        ($($name:ident)*) => { [$((stringify!($name), libm::$name as fn(f64) -> f64)),*] };
    }

    let math = Object::new(ctx.clone())?;
    for (name, function) in
        by_name!(acos acosh asin asinh atan atanh cbrt cos cosh exp expm1 log log10 log1p log2 sin sinh tan tanh)
    {
        math.set(name, Func::from(move |x: Coerced<f64>| function(x.0)))?;
    }
    math.set("atan2", Func::from(|y: Coerced<f64>, x: Coerced<f64>| libm::atan2(y.0, x.0)))?;
    Ok(math)
}
