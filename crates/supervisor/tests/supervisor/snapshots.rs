//! Compares a program that is rebuilt from a snapshot with the one that was saved. The program is `saved.c`.

use super::*;
use splitbrain_supervisor::Snapshot;

static SAVED: LazyLock<PathBuf> = LazyLock::new(|| compiled("saved"));
const MOMENT: Nanos = Nanos::from_millis(1500);

/// Runs it behind a shell, until it waits for its input.
fn waiting(argument: &str) -> (Supervisor, Network) {
    let script = ["-c", r#"/bin/true; exec "$0" "$1""#, SAVED.to_str().unwrap(), argument];
    let (machine, random) = (machine(Path::new("/bin/sh"), &script), Stream::new(1, Purpose::Choices, 0));
    machine.restore(&Files::default().cached).unwrap();

    let network = Rc::new(RefCell::new(Network::new(ADDRESS, Vec::new(), random)));
    let mut supervisor = Supervisor::start(machine, 0, network.clone(), random, Nanos::ZERO, Rc::default()).unwrap();
    assert!(matches!(events(&mut supervisor, Nanos::ZERO, MOMENT).1, Status::Waits(Some(_))), "{argument}");
    (supervisor, network.borrow().clone())
}

fn restored(snapshot: &Snapshot, network: &Network) -> std::io::Result<Supervisor> {
    Supervisor::restore(snapshot, Rc::new(RefCell::new(network.clone())), Rc::default())
}

/// Returns the standard output, and between its lines all other outputs.
fn events(supervisor: &mut Supervisor, mut now: Nanos, until: Nanos) -> (String, Status) {
    let mut text = String::new();
    loop {
        supervisor.set_space(true);
        let (outputs, status) = supervisor.run(now);
        text.extend(outputs.into_iter().map(|output| match output {
            Output::Written(_, bytes) => String::from_utf8(bytes).unwrap(),
            other => format!("{other:?}\n"),
        }));
        match status {
            Status::Waits(Some(due)) if due <= until => now = due,
            status => return (text, status),
        }
    }
}

fn rest(mut supervisor: Supervisor, seed: u64) -> String {
    supervisor.reseed(Stream::new(seed, Purpose::Choices, 0), MOMENT);
    supervisor.describe_calls(true);
    supervisor.give(b"x");
    let (text, status) = events(&mut supervisor, MOMENT, NEVER);
    assert_eq!(status, SUCCESS, "{text}");
    text
}

#[test]
fn a_rebuilt_program_does_what_one_does_that_was_never_saved() {
    let (saved, network) = waiting("");
    let snapshot = saved.save().unwrap();
    let expected = rest(waiting("").0, 2);
    for part in
        ["waiter=703,41,x", "read=bcdeF mapped=abcdeFG", "locks=-1,3,4 edges=0", "count=1 got=onetcp!", "Release("]
    {
        assert!(expected.contains(part), "{part}: {expected}");
    }

    assert_eq!(rest(saved, 2), expected);
    assert_eq!(rest(restored(&snapshot, &network).unwrap(), 2), expected);
    std::thread::scope(|scope| {
        scope.spawn(|| assert_eq!(rest(restored(&snapshot, &network).unwrap(), 2), expected));
    });
    assert_ne!(rest(restored(&snapshot, &network).unwrap(), 3), expected);
}

#[test]
fn each_state_that_a_snapshot_cannot_hold_is_refused() {
    for (argument, reason) in [
        ("child", "several processes"),
        ("zombie", "a child that has not been collected"),
        ("timer", "timers"),
        ("unread", "unread bytes"),
        ("edge", "eventpoll"),
        ("inotify", "inotify"),
        ("nameless", "without a name"),
        ("shared", "shared memory"),
        ("semaphore", "semaphores"),
        ("fifo", "named pipe"),
        ("nice", "the settings of this thread"),
    ] {
        let (supervisor, network) = waiting(argument);
        let error = supervisor.save().and_then(|snapshot| restored(&snapshot, &network)).err().expect(argument);
        assert!(error.to_string().contains(reason), "{argument}: {error}");
    }
}
