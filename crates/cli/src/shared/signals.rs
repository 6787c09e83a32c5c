//! Handles interrupts: SIGINT (Ctrl-C) and SIGTERM.
//!
//! After the first signal, a command that has results to report stops and reports them. Any other command ends
//! immediately. A second signal ends every command immediately. Terminals and supervisors often send the same signal
//! twice, so further signals within [`ONE_WISH`] are ignored.

mod patience;

use crate::shared::output::{is_printing, say};
use crate::shared::write::remove_unfinished;
use splitbrain_engine::run::interrupt;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

/// Signals within this time after the first one are duplicates.
const ONE_WISH: Duration = Duration::from_millis(250);
/// How often to check for an interrupt during work that does not check for it itself.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// The stack size of a worker thread, in bytes: the same as for the main thread.
const STACK: usize = 8 << 20;
/// The exit code of an interrupted command.
pub(crate) const EXIT_CODE: u8 = 130;

/// How many parts of the program currently react to the interrupt flag.
static LISTENING: AtomicU32 = AtomicU32::new(0);
#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
static FIRST: Mutex<Option<std::time::Instant>> = Mutex::new(None);

/// As long as this value exists, the first interrupt only sets the flag.
pub(crate) struct Listening(());

pub(crate) fn listen() -> Listening {
    LISTENING.fetch_add(1, Ordering::SeqCst);
    Listening(())
}

impl Drop for Listening {
    fn drop(&mut self) {
        LISTENING.fetch_sub(1, Ordering::SeqCst);
    }
}

type Rescue = Box<dyn FnOnce() + Send>;
static RESCUE: Mutex<Option<Rescue>> = Mutex::new(None);

/// As long as this value exists, its command can save what it knows.
pub(crate) struct IfStuck(());

/// Calls `rescue` from another thread if an interrupted command gets stuck before it can report.
pub(crate) fn if_stuck(rescue: impl FnOnce() + Send + 'static) -> IfStuck {
    let earlier = replace_rescue(Some(Box::new(rescue)));
    assert!(earlier.is_none(), "a command has one rescue at a time");
    IfStuck(())
}

impl Drop for IfStuck {
    fn drop(&mut self) {
        replace_rescue(None);
    }
}

fn replace_rescue(new: Option<Rescue>) -> Option<Rescue> {
    std::mem::replace(&mut RESCUE.lock().unwrap_or_else(std::sync::PoisonError::into_inner), new)
}

/// Starts to handle interrupts. If no thread can be started for that, interrupts end the program as usual.
pub(crate) fn install() {
    #[cfg(unix)]
    if let Ok(mut signals) =
        signal_hook::iterator::Signals::new([signal_hook::consts::SIGINT, signal_hook::consts::SIGTERM])
    {
        let heard = move || signals.forever().for_each(|_| hear());
        let _ = std::thread::Builder::new().name("signals".to_owned()).spawn(heard);
    }
    #[cfg(not(unix))]
    let _ = ctrlc::set_handler(hear);
}

#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
fn hear() {
    let now = std::time::Instant::now();
    let mut first = FIRST.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
    match *first {
        Some(first) if now.duration_since(first) < ONE_WISH => {}
        None if LISTENING.load(Ordering::SeqCst) > 0 => {
            *first = Some(now);
            interrupt::set();
            // A handler of a node may never return, and does not check the flag. A reader may never read again.
            let _ = std::thread::Builder::new().name("patience".to_owned()).spawn(|| {
                patience::wait_until_stuck();
                let rescue = replace_rescue(None);
                say(match (is_printing(), &rescue) {
                    (true, _) => "interrupted, and standard output is not being read, so the report is incomplete",
                    (false, Some(_)) => "interrupted in the middle of a long step, so the report is incomplete",
                    (false, None) => "interrupted in the middle of a long step, so there is no report",
                });
                rescue.into_iter().for_each(|rescue| rescue());
                end();
            });
        }
        Some(_) | None => end(),
    }
}

fn end() -> ! {
    remove_unfinished();
    std::process::exit(i32::from(EXIT_CODE))
}

/// Runs `work`, which does not check for interrupts itself. Returns `None` after an interrupt. The work then continues
/// on its own thread until the program ends.
pub(crate) fn unless_interrupted<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let _listening = listen();
    let (done, result) = channel();
    let worker = std::thread::Builder::new().name("work".to_owned()).stack_size(STACK);
    let worker = worker.spawn(move || done.send(work())).expect("the system starts a thread");
    loop {
        match result.recv_timeout(LOOK_EVERY) {
            Ok(found) => return Some(found),
            Err(RecvTimeoutError::Timeout) if interrupt::is_set() => return None,
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => match worker.join() {
                Err(panic) => std::panic::resume_unwind(panic),
                Ok(_) => unreachable!("the work sends what it found before it ends"),
            },
        }
    }
}
