//! Compiles a module with wasmtime, and runs it as a future that only its node polls.

use super::abi::{Memory, Stop};
use super::system::{Arguments, System};
use splitbrain::node::{Nanos, Stream};
use splitbrain_programs::Runtime;
use splitbrain_programs::config::Config;
use splitbrain_programs::files::Tree;
use splitbrain_programs::process::{Output, Process, Wait, Wake, evidence, phrase};
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};
use wasmtime::{Cache, CacheConfig, Trap, Val, WasmBacktrace};
use wasmtime::{Caller, Engine, Error, ExternType, InstancePre, Linker, Store, StoreLimits, StoreLimitsBuilder};

const WASI: &str = "wasi_snapshot_preview1";

/// The maximum number of functions in a backtrace.
const FRAMES_MAX: usize = 12;

/// A compiled module.
struct Module {
    linked: InstancePre<Data>,
    /// Go has one thread, so a read that blocks would stop all goroutines. Its runtime polls an input that does not
    /// block. The libraries of other languages expect one that does.
    input_blocks: bool,
}

/// The state of one instance.
struct Data {
    system: Shared,
    memory: Option<wasmtime::Memory>,
    limits: StoreLimits,
    /// The fuel that the instance gets after each wait, and what it had left after its last call.
    fuel: u64,
    fuel_left: u64,
}

/// The node and the instance take turns, so the lock is never contended.
#[derive(Clone)]
struct Shared(Arc<Mutex<System>>);

impl Shared {
    fn get(&self) -> MutexGuard<'_, System> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The runtime.
pub struct Wasmtime;

impl Runtime for Wasmtime {
    fn compile(bytes: &[u8]) -> Result<Arc<dyn splitbrain_programs::Module>, String> {
        if !bytes.starts_with(b"\0asm\x01") {
            return Err("it is not a WebAssembly module for WASI preview 1".to_owned());
        }
        let linked = link(bytes).map_err(|error| format!("{error:#}"))?;
        Ok(Arc::new(Module { linked, input_blocks: !bytes.windows(14).any(|part| part == b"runtime.gopark") }))
    }
}

impl splitbrain_programs::Module for Module {
    fn start(&self, config: &Config, tree: Tree, random: Stream) -> Box<dyn Process> {
        let system = Shared(Arc::new(Mutex::new(System::new(config, tree, random, self.input_blocks))));
        let limits = StoreLimitsBuilder::new().memory_size(config.memory.0 as usize).build();
        let data = Data { system: system.clone(), memory: None, limits, fuel: config.fuel, fuel_left: config.fuel };
        let linked = self.linked.clone();
        let main = Box::pin(async move {
            let mut store = Store::new(linked.module().engine(), data);
            store.limiter(|data| &mut data.limits);
            store.set_fuel(store.data().fuel)?;
            let instance = linked.instantiate_async(&mut store).await?;
            store.data_mut().memory = instance.get_memory(&mut store, "memory");
            instance.get_typed_func::<(), ()>(&mut store, "_start")?.call_async(&mut store, ()).await
        });
        Box::new(Instance { system, main })
    }
}

fn link(bytes: &[u8]) -> Result<InstancePre<Data>, Error> {
    let mut settings = wasmtime::Config::new();
    // Without these two, floating-point results would depend on the processor.
    settings.cranelift_nan_canonicalization(true).relaxed_simd_deterministic(true);
    // Compiling a Go program takes seconds. If the user's cache directory is not writable, every command does it.
    settings.cache(Cache::new(CacheConfig::new()).ok()).consume_fuel(true).wasm_memory64(false);
    let engine = Engine::new(&settings)?;
    let module = wasmtime::Module::new(&engine, bytes)?;
    if module.get_export("_start").is_none() || module.get_export("memory").is_none() {
        return Err(Error::msg("it does not export `_start` and `memory`: expected a program, not a library"));
    }
    let mut linker = Linker::new(&engine);
    linker.allow_shadowing(true);
    for import in module.imports() {
        let (WASI, ExternType::Func(signature)) = (import.module(), import.ty()) else {
            let (from, name) = (import.module(), import.name());
            return Err(Error::msg(format!("it imports `{name}` from `{from}`: expected only functions of `{WASI}`")));
        };
        // Modules stay loaded until the command ends.
        let name: &str = import.name().to_owned().leak();
        linker.func_new_async(WASI, name, signature, move |caller, given, results| {
            let number = |value: &Val| value.i64().map_or(u64::from(value.i32().unwrap_or(0) as u32), |n| n as u64);
            let arguments = std::array::from_fn(|place| given.get(place).map_or(0, number));
            Box::new(async move { call(caller, name, arguments).await.map(|errno| results.fill(Val::I32(errno))) })
        })?;
    }
    linker.instantiate_pre(&module)
}

/// Repeats a call until it no longer has to wait. Returns its error number, or 0.
async fn call(mut caller: Caller<'_, Data>, name: &str, arguments: Arguments) -> Result<i32, Error> {
    let memory = caller.data().memory.ok_or_else(|| Error::msg("it calls WASI before `_start`"))?;
    loop {
        let left = caller.get_fuel()?;
        let (bytes, data) = memory.data_and_store_mut(&mut caller);
        let used = std::mem::replace(&mut data.fuel_left, left).saturating_sub(left);
        {
            let mut system = data.system.get();
            system.clocks.fuel = system.clocks.fuel.saturating_add(used);
            system.wait = match system.call(name, arguments, &mut Memory(bytes)) {
                Ok(()) => return Ok(0),
                Err(Stop::Errno(number)) => return Ok(number.into()),
                Err(Stop::Wait(wait)) => wait,
            };
            if matches!(system.wait, Wait::Ended(_) | Wait::Killed(_) | Wait::Unsupported(_)) {
                return Err(Error::msg("the program has ended"));
            }
        }
        data.fuel_left = data.fuel;
        let mut has_waited = false;
        std::future::poll_fn(
            |_| if std::mem::replace(&mut has_waited, true) { Poll::Ready(()) } else { Poll::Pending },
        )
        .await;
        caller.set_fuel(caller.data().fuel)?;
    }
}

struct Instance {
    system: Shared,
    main: Pin<Box<dyn Future<Output = Result<(), Error>>>>,
}

impl Process for Instance {
    fn give(&mut self, line: &str) {
        self.system.get().input.extend(line.bytes().chain(*b"\n"));
    }

    fn set_clock_steps(&mut self, steps: i64) {
        self.system.get().clocks.steps = steps;
    }

    fn resume(&mut self, now: Nanos, wake: Wake) -> (Vec<Output>, Wait) {
        self.system.get().wake(now, wake);
        let state = self.main.as_mut().poll(&mut Context::from_waker(Waker::noop()));
        let mut system = self.system.get();
        let mut outputs = std::mem::take(&mut system.outputs);
        let Poll::Ready(result) = state else { return (outputs, system.wait.clone()) };
        outputs.extend(system.stderr.add(b"\n").into_iter().map(Output::Log));
        (
            outputs,
            result.map_or_else(
                |error| end(&system.wait, &error),
                |()| Wait::Ended(evidence!("exit", "exits with code 0")),
            ),
        )
    }
}

/// Describes how a program has ended, with its backtrace.
fn end(wait: &Wait, error: &Error) -> Wait {
    let frames = error.downcast_ref::<WasmBacktrace>().map_or(&[][..], WasmBacktrace::frames);
    let names =
        frames.iter().map(|one| one.func_name().map_or(format!("function {}", one.func_index()), str::to_owned));
    let mut names: Vec<String> = names.collect();
    names.dedup();
    names.truncate(FRAMES_MAX);
    let backtrace = if names.is_empty() { String::new() } else { format!("; backtrace: {}", names.join(" < ")) };
    match (wait, error.downcast_ref::<Trap>()) {
        (Wait::Ended(how), _) => Wait::Ended(phrase!("{how}{backtrace}")),
        (Wait::Killed(how), _) => Wait::Killed(phrase!("{how}{backtrace}")),
        (Wait::Unsupported(why), _) => Wait::Unsupported(format!("{why}{backtrace}")),
        (_, Some(Trap::OutOfFuel)) => Wait::Killed(evidence!(
            "busy",
            "runs out of fuel: it uses more than `config.fuel` without waiting{backtrace}"
        )),
        (_, Some(trap)) => {
            Wait::Ended(evidence!("trap", "traps: {}{backtrace}", trap.to_string().trim_start_matches("wasm trap: ")))
        }
        (_, None) => Wait::Killed(evidence!("no-start", "cannot run: {}{backtrace}", error.root_cause())),
    }
}
