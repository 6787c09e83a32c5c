//! Runs the handlers and the properties of a script within limits.
//!
//! Nothing may stay in the interpreter between two calls. The prelude freezes all that a script can reach, and watches
//! its global variables. It cannot see into closures, so some calls are repeated in a new instance of the script.

use crate::copy::{Tools, copy};
use crate::data::{Data, Snapshot};
use crate::mistake::{BEFORE, FILE, Kind, Mistake};
use crate::natives::{Step, natives};
use crate::restore::{frozen, restore};
use crate::script::{Function, Program, Script};
use crate::shown::Shown;
use rquickjs::context::{EvalOptions, intrinsic};
use rquickjs::{Context, Ctx, Object, Persistent, Runtime};
use splitbrain_core::node::NodeId;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

const PRELUDE: &str = concat!(
    "(function (native) {",
    include_str!("prelude/sandbox.js"),
    include_str!("prelude/definition.js"),
    include_str!("prelude/context.js"),
    include_str!("prelude/slips.js"),
    include_str!("prelude/instance.js"),
    "return host; })",
);

/// The code after a script. Only code in its scope can read its variables.
const AFTER: &str = "\n;return ($code$) => eval($code$); })";

/// QuickJS polls after this many jumps and calls.
const TICKS_PER_POLL: u32 = 10_000;
const POLLS_MAX: u32 = 100;
const MEMORY_MAX: usize = 32 << 20;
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
);

/// The call of a handler.
pub(crate) struct Call<'a> {
    pub function: Function,
    pub node: NodeId,
    pub nodes: u32,
    pub from: Option<NodeId>,
    /// `None` for `start`.
    pub state: Option<&'a Snapshot>,
    pub argument: &'a Snapshot,
    pub step: Step,
}

/// The result of a handler. The state means nothing if the step needs a choice.
#[derive(PartialEq)]
pub(crate) struct Handled {
    pub state: Snapshot,
    pub step: Step,
}

/// What a property is about, indexed by node.
pub(crate) struct Sight<'a> {
    pub memories: &'a [Option<&'a Data>],
    pub disks: &'a [Option<&'a Data>],
}

/// The fields are dropped in this order, and the runtime must come after its values.
pub(crate) struct Interpreter {
    memories: Shown,
    disks: Shown,
    host: Persistent<Object<'static>>,
    context: Context,

    step: Rc<RefCell<Step>>,
    polls_left: Rc<Cell<u32>>,
    has_promise: Rc<Cell<bool>>,
    /// The settings and the number of nodes that the prelude has. `None` if it needs a new instance.
    cluster: Option<(Arc<str>, u32)>,
    /// The number of calls of each function since then.
    calls: Vec<u64>,
    /// The results of the properties for `memories`. A step that saves is checked again when its disk has synced.
    results: Vec<Option<bool>>,
    /// Whether its count of ticks is that of every new interpreter.
    is_new: bool,
}

#[derive(PartialEq)]
struct Judged {
    holds: bool,
    reads_disks: bool,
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
                Err(mistake) if mistake.kind.is_limit() => _ = kept.remove(place),
                result => return result,
            }
        }

        let (mut interpreter, _) = Interpreter::new(&script.file.source)?;
        let result = work(&mut interpreter);
        interpreter.is_new = false;
        kept.truncate(KEPT_MAX - 1);
        kept.insert(0, (script.clone(), interpreter));
        result
    })
}

impl Interpreter {
    /// Loads a script. Also returns its description as JSON.
    pub fn new(source: &str) -> Result<(Self, String), Mistake> {
        let broken = |error: rquickjs::Error| Mistake::new(format!("the interpreter cannot start: {error}"));
        let (step, polls_left, has_promise) = (Rc::default(), Rc::new(Cell::new(u32::MAX)), Rc::new(Cell::new(false)));

        let runtime = Runtime::new().map_err(broken)?;
        runtime.set_memory_limit(MEMORY_MAX);
        runtime.set_max_stack_size(STACK_MAX);
        let (left, has) = (polls_left.clone(), has_promise.clone());
        runtime.set_interrupt_handler(Some(Box::new(move || left.replace(left.get().saturating_sub(1)) <= 1)));
        runtime.set_promise_hook(Some(Box::new(move |_, _, _, _| has.set(true))));

        let context = Context::custom::<Intrinsics>(&runtime).map_err(broken)?;
        let host = context.with(|ctx| {
            let host = evaluate(&ctx, "prelude", PRELUDE).and_then(|run| run.call((natives(&ctx, &step)?,)));
            host.map(|host: Object| Persistent::save(&ctx, host)).map_err(|error| Mistake::caught(&ctx, error))
        })?;

        let (memories, disks, calls, results) = Default::default();
        let mut new = Interpreter {
            memories,
            disks,
            results,
            host,
            context,
            step,
            polls_left,
            has_promise,
            cluster: None,
            calls,
            is_new: true,
        };
        let description = new.enter(|_, host| {
            let code = if source.starts_with("#!") { source.replacen("#!", "//", 1) } else { source.to_owned() };
            let script = evaluate(host.0.ctx(), FILE, &format!("{BEFORE}{code}{AFTER}"))?;
            host.function("load")?.call((script, source))
        })?;
        Ok((new, description))
    }

    /// Runs code of the script within the limits.
    fn enter<T>(
        &mut self,
        work: impl for<'js> FnOnce(&mut Self, Tools<'_, 'js>) -> rquickjs::Result<T>,
    ) -> Result<T, Mistake> {
        // A used interpreter may poll at once. It must not allow more than a new one.
        self.polls_left.set(if self.is_new { POLLS_MAX + 1 } else { POLLS_MAX });
        let result = self.context.clone().with(|ctx| {
            let result = self.host.clone().restore(&ctx).and_then(|host| work(self, Tools(&host)));
            result.map_err(|error| Mistake::caught(&ctx, error))
        });

        let mistake = match result {
            Err(mistake) if self.polls_left.get() == 0 => Mistake { kind: Kind::Loop, ..mistake },
            _ if self.has_promise.take() => Mistake::new(NO_PROMISES),
            Err(mistake) => mistake,
            Ok(result) => return Ok(result),
        };
        Err(explained(mistake))
    }

    /// Creates a new instance of the script, unless the present one has these settings and this number of nodes.
    fn prepare(&mut self, program: &Program, nodes: u32) -> Result<(), Mistake> {
        if self.cluster.as_ref().is_some_and(|(settings, size)| *size == nodes && *settings == program.settings) {
            return Ok(());
        }

        self.enter(|_, host| host.function("prepare")?.call::<_, ()>((nodes, &*program.settings)))?;
        let functions = program.script.description.places.len();
        (self.calls, self.results) = (vec![0; functions], vec![None; functions]);
        self.cluster = Some((program.settings.clone(), nodes));
        Ok(())
    }

    /// Calls a function of the script, and at times repeats that in a new instance.
    fn call<T: PartialEq>(
        &mut self,
        function: Function,
        call: impl Fn(&mut Self, bool) -> Result<T, Mistake>,
    ) -> Result<T, Mistake> {
        // After a mistake, a global variable may have another value.
        let cluster = self.cluster.take();
        let result = call(self, false)?;

        self.calls[function.0] += 1;
        if is_repeated(self.calls[function.0]) && call(self, true).ok().as_ref() != Some(&result) {
            return Err(Mistake::new(HIDDEN_IN_CLOSURE));
        }
        self.cluster = cluster;
        Ok(result)
    }

    /// Makes the next call forget all earlier ones.
    pub fn begin_again(&mut self) {
        self.cluster = None;
    }

    pub fn handle(&mut self, program: &Program, call: &Call) -> Result<Handled, Mistake> {
        self.prepare(program, call.nodes)?;
        let result = self.call(call.function, |this, is_repeat| {
            this.step.replace(call.step.clone());
            let state = this.enter(|_, host| {
                let state = call.state.map(|state| restore(host, state)).transpose()?;
                let (node, from) = (call.node.index(), call.from.map(NodeId::index));
                let arguments = (call.function.0, is_repeat, node, from, state, restore(host, call.argument)?);
                let like = call.state.map_or(&Data::Undefined, |state| &state.data);
                copy(host, host.function("handle")?.call(arguments)?, like, "node")
            });

            let step = this.step.take();
            Ok(Handled { state: if step.needs_choice.is_some() { Snapshot::default() } else { state? }, step })
        });
        result.map_err(|mistake| with_advice(mistake, HIDDEN_IN_GLOBAL))
    }

    /// Evaluates a property.
    pub fn holds(&mut self, program: &Program, function: Function, sight: &Sight) -> Result<bool, Mistake> {
        self.prepare(program, sight.memories.len() as u32)?;
        if !self.memories.shows(sight.memories) {
            self.results.fill(None);
        }
        if let Some(holds) = self.results[function.0] {
            return Ok(holds);
        }

        // Most properties never look at a disk, so the prelude first tries without them.
        let result = self.call(function, |this, is_repeat| {
            this.enter(|this, host| {
                let memories = this.memories.show(host, sight.memories)?;
                let ask = |disks| host.function("holds")?.call((function.0, is_repeat, memories.clone(), disks));
                match ask(None)? {
                    Some(holds) => Ok(Judged { holds, reads_disks: false }),
                    None => {
                        let holds = ask(Some(this.disks.show(host, sight.disks)?))? == Some(true);
                        Ok(Judged { holds, reads_disks: true })
                    }
                }
            })
        });

        let Judged { holds, reads_disks } = result.map_err(|mistake| with_advice(mistake, ONLY_READS))?;
        self.results[function.0] = (!reads_disks).then_some(holds);
        Ok(holds)
    }

    /// Evaluates the state constraint.
    pub fn is_within(&mut self, program: &Program, function: Function, state: &Data) -> Result<bool, Mistake> {
        let nodes = self.cluster.as_ref().map_or(program.script.description.nodes, |(_, nodes)| *nodes);
        self.prepare(program, nodes)?;
        let result = self.call(function, |this, is_repeat| {
            this.enter(|_, host| host.function("isWithin")?.call((function.0, is_repeat, frozen(host, state, None)?)))
        });
        result.map_err(|mistake| with_advice(mistake, ONLY_READS))
    }
}

/// Returns whether the call of a function with this number is repeated. A closure usually shows its state early.
fn is_repeated(number: u64) -> bool {
    number.is_power_of_two() || number.is_multiple_of(64)
}

fn evaluate<'js>(ctx: &Ctx<'js>, file: &str, code: &str) -> rquickjs::Result<rquickjs::Function<'js>> {
    let mut options = EvalOptions::default();
    (options.strict, options.filename) = (true, Some(file.to_owned()));
    ctx.eval_with_options(code, options)
}

const NO_PROMISES: &str =
    "a script cannot use `async`, `await` or `import()`: send a message or set a timer, and go on in its handler";
const HIDDEN_IN_CLOSURE: &str = "this function remembers something between its calls, such as a variable of a closure, \
                                 where crashes and searches do not see it: keep that in the state of the node";
const HIDDEN_IN_GLOBAL: &str =
    "global values and `cx` cannot change, because all nodes and runs share them: keep a copy in the state of the node";
const ONLY_READS: &str = "a property may only read: copy an array first, or use `toSorted`";

fn with_advice(mut mistake: Mistake, advice: &str) -> Mistake {
    if mistake.kind == Kind::Frozen {
        mistake.message += &format!("; {advice}");
    }
    mistake
}

fn explained(mistake: Mistake) -> Mistake {
    let message = match mistake.kind {
        Kind::Loop => format!("this does not end within {} turns of loops and calls", POLLS_MAX * TICKS_PER_POLL),
        Kind::Memory => format!("this needs more than {} MiB of memory", MEMORY_MAX >> 20),
        Kind::Stack => "the recursion is too deep: end it earlier, or use a loop".to_owned(),
        Kind::Syntax | Kind::Frozen | Kind::Other => return mistake,
    };
    Mistake { message, ..mistake }
}
