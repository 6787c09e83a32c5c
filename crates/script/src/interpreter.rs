//! Runs the handlers and the properties of a script within limits.
//!
//! Nothing may stay in the interpreter between two calls. The prelude freezes all that a script can reach, and watches
//! its global variables. It cannot see into closures, so some calls are repeated in a new instance of the script.

use crate::actor::Scripted;
use crate::advice::{HIDDEN_IN_CLOSURE, HIDDEN_IN_GLOBAL, NO_PROMISES, ONLY_READS, explained, with_advice};
use crate::copy::copy;
use crate::data::{Data, Snapshot};
use crate::evidence::readings;
use crate::mistake::{BEFORE, FILE, Kind, Mistake};
use crate::natives::{Step, natives};
use crate::properties::{Exceeded, History, Known, Sight};
use crate::restore::{Access, restore};
use crate::script::{Function, Program, Script};
use crate::shared::Shared;
use crate::source::{Repetition, Source};
use rquickjs::context::{EvalOptions, intrinsic};
use rquickjs::{Context, Ctx, Object, Runtime};
use splitbrain_core::node::NodeId;
use splitbrain_simple::{Nodes, Reading};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

const PRELUDE: &str = concat!(
    "(function (native, words, compared) {",
    include_str!("prelude/sandbox.js"),
    include_str!("prelude/definition.js"),
    include_str!("prelude/context.js"),
    include_str!("prelude/views.js"),
    include_str!("prelude/guards.js"),
    include_str!("prelude/instance.js"),
    "return host; })",
);

/// The code after a script. Only code in its scope can read its variables.
const AFTER: &str = "\n;return ($code$) => eval($code$); })";

/// QuickJS polls after this many jumps and calls.
const TICKS_PER_POLL: u32 = 10_000;
const POLLS_MAX: u32 = 100;
pub(crate) const TURNS_MAX: u32 = POLLS_MAX * TICKS_PER_POLL;
pub(crate) const MEMORY_MAX: usize = 32 << 20;
/// In bytes. A browser has little more, and does not say when it runs out.
const STACK_MAX: usize = 200 << 10;

/// The number of scripts for which a thread keeps its interpreter.
const KEPT_MAX: usize = 4;

/// The parts of the language that know neither the time nor the garbage collector. `async` needs promises to fail.
type Intrinsics = (
    intrinsic::Eval,
    intrinsic::RegExpCompiler,
    intrinsic::RegExp,
    intrinsic::Json,
    intrinsic::MapSet,
    intrinsic::Promise,
    intrinsic::Proxy,
);

/// The name of a handler, and its second argument.
pub(crate) type Argument<'a> = (&'static str, &'a Snapshot);

/// The call of a handler.
pub(crate) struct Call<'a> {
    pub function: Function,
    pub node: NodeId,
    pub nodes: u32,
    /// The name of the state in the paths of its fields.
    pub owner: &'static str,
    pub from: Option<NodeId>,
    /// `None` for `start`.
    pub state: Option<&'a Snapshot>,
    pub argument: Argument<'a>,
    pub step: Step,
}

/// The result of a handler. The state means nothing if the step needs a choice.
#[derive(PartialEq)]
pub(crate) struct Handled {
    pub state: Snapshot,
    pub step: Step,
}

pub(crate) struct Interpreter {
    context: Context,
    step: Rc<RefCell<Step>>,
    polls_left: Rc<Cell<u32>>,
    has_promise: Rc<Cell<bool>>,
    /// The program and the number of nodes that the prelude has. `None` if it needs a new instance.
    cluster: Option<(Program, u32)>,
    /// The number of calls of each function since then.
    calls: Vec<u64>,
    /// The last results of the properties, indexed by function.
    known: Vec<Option<Known>>,
    history: History,
    exceeded: Option<Exceeded>,
    /// Whether its count of ticks is that of every new interpreter.
    is_new: bool,
}

/// Uses the interpreter that this thread has for a script.
pub(crate) fn with_interpreter<T>(
    script: &Arc<Script>,
    work: impl Fn(&mut Interpreter) -> Result<T, Mistake>,
) -> Result<T, Mistake> {
    thread_local! {
        static KEPT: RefCell<Vec<(Arc<Script>, Interpreter)>> = const { RefCell::new(Vec::new()) };
    }

    KEPT.with_borrow_mut(|kept| {
        // A limit counts only in a new interpreter, so that it stops a script at the same place on every thread.
        if let Some(place) = kept.iter().position(|(known, _)| Arc::ptr_eq(known, script)) {
            match work(&mut kept[place].1) {
                Err(mistake) if mistake.kind.is_limit() && !mistake.is_confirmed => _ = kept.remove(place),
                result => return result,
            }
        }

        let (mut interpreter, _) = Interpreter::new(&script.file.source, &script.source)?;
        let result = work(&mut interpreter);
        interpreter.is_new = false;
        kept.truncate(KEPT_MAX - 1);
        kept.insert(0, (script.clone(), interpreter));
        result
    })
}

impl Interpreter {
    /// Loads a script. Also returns its description as JSON.
    pub fn new(source: &str, words: &Arc<Source>) -> Result<(Self, String), Mistake> {
        let broken = |error: rquickjs::Error| Mistake::new(format!("the interpreter cannot start: {error}"));
        let (step, polls_left, has_promise) = (Rc::default(), Rc::new(Cell::new(u32::MAX)), Rc::new(Cell::new(false)));

        let runtime = Runtime::new().map_err(broken)?;
        runtime.set_memory_limit(MEMORY_MAX);
        runtime.set_max_stack_size(STACK_MAX);
        let (left, has) = (polls_left.clone(), has_promise.clone());
        runtime.set_interrupt_handler(Some(Box::new(move || left.replace(left.get().saturating_sub(1)) <= 1)));
        runtime.set_promise_hook(Some(Box::new(move |_, _, _, _| has.set(true))));

        let context = Context::custom::<Intrinsics>(&runtime).map_err(broken)?;
        context.with(|ctx| run_prelude(&ctx, &step, words).map_err(|error| Mistake::caught(&ctx, error)))?;

        let (cluster, calls, known, history, exceeded) = Default::default();
        let new = Interpreter {
            context,
            step,
            polls_left,
            has_promise,
            cluster,
            calls,
            known,
            history,
            exceeded,
            is_new: true,
        };
        let description = new.enter(|shared| {
            let script = compile(shared.ctx(), source)?;
            shared.function("load")?.call((script, source))
        })?;
        Ok((new, description))
    }

    /// Rejects a key or a function that silently replaces an earlier one.
    pub fn check_repetitions(&self, code: &str, source: &Source) -> Result<(), Mistake> {
        for Repetition { name, first, second, keys } in source.repetitions() {
            // Only the parser knows whether these braces make an object, and only this key must not occur twice there.
            const KEY: &str = "__proto__: null, ";
            let marked = keys.map(|[one, other]| [&code[..one], KEY, &code[one..other], KEY, &code[other..]].concat());
            let error = marked.map(|marked| self.enter(|shared| compile(shared.ctx(), &marked).map(drop)));
            if error.is_none_or(|error| error.is_err_and(|error| error.message.contains("duplicate __proto__"))) {
                let what = if keys.is_some() { "key" } else { "function" };
                let why = format!(
                    "found the {what} `{name}` again, expected it once: it replaces that of line {}",
                    first.line
                );
                return Err(Mistake { stack: vec![second], ..Mistake::new(why) });
            }
        }
        Ok(())
    }

    /// Runs code of the script within the limits.
    fn enter<T>(&self, work: impl for<'js> FnOnce(&Shared<'js>) -> rquickjs::Result<T>) -> Result<T, Mistake> {
        // A used interpreter may poll at once. It must not allow more than a new one.
        self.polls_left.set(if self.is_new { POLLS_MAX + 1 } else { POLLS_MAX });
        let (result, has_overflow) = self.context.with(|ctx| {
            let result = work(&Shared::of(&ctx)).map_err(|error| Mistake::caught(&ctx, error));
            (result, Shared::of(&ctx).end_of_call())
        });

        let mistake = match result {
            Err(mistake) if has_overflow => Mistake { kind: Kind::Flood, ..mistake },
            Err(mistake) if self.polls_left.get() == 0 => Mistake { kind: Kind::Loop, ..mistake },
            _ if self.has_promise.take() => Mistake::new(NO_PROMISES),
            Err(mistake) => mistake,
            Ok(result) => return Ok(result),
        };
        Err(explained(mistake))
    }

    /// Creates a new instance of the script, unless the present one has this program and this number of nodes.
    fn prepare(&mut self, program: &Program, nodes: u32) -> Result<(), Mistake> {
        if self
            .cluster
            .as_ref()
            .is_some_and(|(known, size)| *size == nodes && Arc::ptr_eq(&known.usage, &program.usage))
        {
            return Ok(());
        }

        self.enter(|shared| {
            shared.record.borrow_mut().begin_run(program.watched.as_deref().unwrap_or_default());
            shared.compared.take();
            shared.function("prepare")?.call::<_, ()>((nodes, &*program.settings))
        })?;
        let functions = program.script.description.places.len();
        (self.calls, self.known) = (vec![0; functions], (0..functions).map(|_| None).collect());
        self.cluster = Some((program.clone(), nodes));
        Ok(())
    }

    /// Calls a function of the script, and at times repeats that in a new instance.
    fn call<T: PartialEq>(
        &mut self,
        function: Function,
        is_repeated: fn(u64) -> bool,
        call: impl Fn(&Self, bool) -> Result<T, Mistake>,
    ) -> Result<T, Mistake> {
        let result = call(self, false);
        self.calls[function.0] += 1;
        let result = result.and_then(|result| {
            let is_pure = !is_repeated(self.calls[function.0]) || call(self, true).ok().as_ref() == Some(&result);
            if is_pure { Ok(result) } else { Err(Mistake::new(HIDDEN_IN_CLOSURE)) }
        });

        // After a mistake, a global variable may have another value.
        self.cluster.take_if(|_| result.is_err());
        result
    }

    /// Runs a function of the script, and passes on what it has used for the first time.
    fn observe<T>(
        &self,
        (program, function): (&Program, Function),
        work: impl for<'js> FnOnce(&Shared<'js>) -> rquickjs::Result<T>,
    ) -> Result<T, Mistake> {
        self.enter(|shared| {
            shared.record.borrow_mut().begin_call(function);
            let result = work(shared);
            let news = &mut shared.record.borrow_mut().news;
            if !news.is_empty() {
                program.note_uses(news);
            }
            result
        })
    }

    /// Makes the next call forget all earlier ones.
    pub fn begin_again(&mut self) {
        self.cluster = None;
    }

    pub fn handle(&mut self, program: &Program, call: &Call) -> Result<Handled, Mistake> {
        self.prepare(program, call.nodes)?;
        let result = self.call(
            call.function,
            if call.state.is_some() { is_repeated } else { is_start_repeated },
            |this, is_repeat| {
                this.step.replace(call.step.clone());
                let state = this.observe((program, call.function), |shared| {
                    shared.record.borrow_mut().ran();
                    let (owner, (name, argument)) = (shared.root(call.owner), call.argument);
                    let state = call.state.map(|state| restore(shared, state, owner, Access::Write)).transpose()?;
                    let (node, from) = (call.node.index(), call.from.map(NodeId::index));
                    let argument = restore(shared, argument, shared.root(name), Access::Write)?;
                    let state =
                        shared.function("handle")?.call((call.function.0, is_repeat, node, from, state, argument))?;
                    let like = call.state.map_or(&Data::Undefined, |state| &state.data);
                    let state = copy(shared, state, like, ("node", owner))?;
                    if !this.step.borrow().effects.is_empty() || call.state != Some(&state) {
                        shared.record.borrow_mut().acted();
                    }
                    Ok(state)
                });

                let step = this.step.take();
                let state = state.map_err(|mistake| Mistake { may_know_time: step.has_read_clock, ..mistake });
                Ok(Handled { state: if step.needs_choice.is_some() { Snapshot::default() } else { state? }, step })
            },
        );
        result.map_err(|mistake| with_advice(mistake, HIDDEN_IN_GLOBAL))
    }

    /// Evaluates a property.
    pub fn holds(&mut self, program: &Program, function: Function, nodes: &Nodes<Scripted>) -> Result<bool, Mistake> {
        self.prepare(program, nodes.ids().count() as u32)?;
        let history = self.history.update(nodes.history());
        if let Some(known) = self.known[function.0].as_ref().filter(|known| known.holds_for(nodes, &history)) {
            return Ok(known.holds);
        }
        if let Some(exceeded) = self.exceeded.as_ref().filter(|it| it.recurs((program, function), nodes, &history)) {
            return Err(Mistake { is_confirmed: true, ..exceeded.mistake.clone() });
        }

        let (sight, reads) = (Sight::of(nodes, history), Cell::default());
        let result = self.call(function, is_repeated, |this, is_repeat| {
            this.observe((program, function), |shared| {
                let holds = ask(shared, &sight, (function, is_repeat), None);
                let own = shared.reads.take();
                if holds.is_ok() && (!own.is_empty() || needs_no_field(shared, &sight, function)?) {
                    shared.record.borrow_mut().ran();
                }
                reads.set(own);
                holds
            })
        });
        let known = Known { holds: result == Ok(true), sight, reads: reads.take() };
        match &result {
            Ok(_) => self.known[function.0] = Some(known),
            Err(mistake) if mistake.kind.is_limit() && self.is_new => {
                let (settings, mistake) = (program.settings.clone(), mistake.clone());
                self.exceeded = Some(Exceeded { function, settings, known, mistake });
            }
            Err(_) => {}
        }
        result.map_err(|mistake| with_advice(mistake, ONLY_READS))
    }

    /// Evaluates a property once more, and returns what it reads.
    pub fn explain(
        &mut self,
        program: &Program,
        function: Function,
        nodes: &Nodes<Scripted>,
    ) -> Result<Vec<Reading<Scripted>>, Mistake> {
        self.prepare(program, nodes.ids().count() as u32)?;
        let sight = Sight::of(nodes, self.history.update(nodes.history()));
        self.enter(|shared| {
            let given = Object::new(shared.ctx().clone())?;
            shared.is_explaining.set(true);
            let result = ask(shared, &sight, (function, true), Some(given.clone()));
            shared.is_explaining.set(false);
            result.and_then(|_| readings(&sight, &given))
        })
    }

    /// Evaluates the state constraint.
    pub fn is_within(&mut self, program: &Program, function: Function, node: &Scripted) -> Result<bool, Mistake> {
        let nodes = self.cluster.as_ref().map_or(program.script.description.nodes, |(_, nodes)| *nodes);
        self.prepare(program, nodes)?;
        let result = self.call(function, is_repeated, |this, is_repeat| {
            this.observe((program, function), |shared| {
                let state = restore(shared, node.state(), shared.root(node.owner()), Access::Read)?;
                shared.function("isWithin")?.call((function.0, is_repeat, state))
            })
        });
        result.map_err(|mistake| with_advice(mistake, ONLY_READS))
    }
}

fn run_prelude(ctx: &Ctx, step: &Rc<RefCell<Step>>, source: &Arc<Source>) -> rquickjs::Result<()> {
    assert!(ctx.store_userdata(Shared::new(ctx, source.clone())?).is_ok(), "nobody uses a new interpreter");
    let words = Vec::from_iter(source.names());
    let host = evaluate(ctx, "prelude", PRELUDE)?.call((natives(ctx, step)?, words, source.compared_paths()))?;
    Shared::of(ctx).host.get_or_init(|| host);
    Ok(())
}

/// Calls a property. `given` receives the values that it gets.
fn ask<'js>(
    shared: &Shared<'js>,
    sight: &Rc<Sight>,
    (function, is_repeat): (Function, bool),
    given: Option<Object<'js>>,
) -> rquickjs::Result<bool> {
    shared.reads.take();
    shared.sight.replace(Some(sight.clone()));
    let holds = shared.function("holds")?.call((function.0, is_repeat, sight.show_memories(shared)?, given));
    shared.sight.take();
    holds
}

/// Returns whether a property that has read nothing is meant so, because it leaves the nodes in their list.
fn needs_no_field(shared: &Shared, sight: &Sight, function: Function) -> rquickjs::Result<bool> {
    // Only the reads of a plain object are seen.
    if sight.memories.iter().flatten().any(|state| state.data().as_object().is_none()) {
        return Ok(true);
    }
    let takes_node: bool = shared.function("takesNode")?.call((function.0, sight.show_memories(shared)?))?;
    Ok(!takes_node && sight.memories.iter().any(Option::is_some))
}

/// Returns a function that runs the top of a script.
fn compile<'js>(ctx: &Ctx<'js>, source: &str) -> rquickjs::Result<rquickjs::Function<'js>> {
    let code = if source.starts_with("#!") { source.replacen("#!", "//", 1) } else { source.to_owned() };
    evaluate(ctx, FILE, &format!("{BEFORE}{code}{AFTER}"))
}

/// Returns whether the call of a function with this number is repeated. A closure usually shows its state early.
fn is_repeated(number: u64) -> bool {
    number.is_power_of_two() || number.is_multiple_of(64)
}

/// `start` builds a whole state, so it is repeated less often. Its second call sees what the first has left behind.
fn is_start_repeated(number: u64) -> bool {
    number % 64 == 2
}

fn evaluate<'js>(ctx: &Ctx<'js>, file: &str, code: &str) -> rquickjs::Result<rquickjs::Function<'js>> {
    let mut options = EvalOptions::default();
    (options.strict, options.filename) = (true, Some(file.to_owned()));
    ctx.eval_with_options(code, options)
}
