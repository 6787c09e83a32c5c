//! Runs the C programs of this folder and shell scripts under the supervisor. Needs the C compiler that Rust needs.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use splitbrain_core::node::{Nanos, Purpose, Stream};
use splitbrain_kernel::files::{Files, Request};
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{Channel, Command, Exit, Machine, Options, Output, StartError, Status, Supervisor};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};

static PROBE: LazyLock<PathBuf> = LazyLock::new(|| compiled("probe"));

static NO_INTERRUPT: AtomicBool = AtomicBool::new(false);

fn compiled(name: &str) -> PathBuf {
    let probe = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("supervisor-{name}"));
    let source = &format!("{}/tests/{name}.c", env!("CARGO_MANIFEST_DIR"));
    let mut compiler = std::process::Command::new("cc");
    assert!(
        compiler
            .args(["-Wall", "-Wextra", "-Werror", "-pthread", source, "-lrt", "-o"])
            .arg(&probe)
            .status()
            .unwrap()
            .success()
    );
    probe
}

fn options(program: &Path, arguments: &[&str]) -> Options {
    Options {
        commands: vec![Command {
            program: program.to_owned(),
            arguments: arguments.iter().map(Into::into).collect(),
            environment: [("PATH".into(), "/usr/bin:/bin".into())].into(),
        }],
        hosts: vec![("n7".to_owned(), ADDRESS)],
        visible: arguments.iter().map(PathBuf::from).chain([program.to_owned()]).collect(),
        host_name: "n7".to_owned(),
        first_process: 700,
        mounts: Vec::new(),
        processors: 3,
        user: Options::own_ids(true)[0],
        group: Options::own_ids(true)[1],
        limits: splitbrain_supervisor::Limits::USUAL,
        cpu: splitbrain_supervisor::Cpu::usual(),
        has_whole_vdso: true,
        preempts: false,
        patience: 1,
        output_max: Some(1 << 20),
        start_in: None,
        interrupt: &NO_INTERRUPT,
    }
}

fn machine(program: &Path, arguments: &[&str]) -> Arc<Machine> {
    Arc::new(Machine::new(options(program, arguments)).unwrap())
}

fn start(machine: &Arc<Machine>, seed: u64, now: Nanos) -> Supervisor {
    try_start(machine, seed, now).unwrap()
}

fn try_start(machine: &Arc<Machine>, seed: u64, now: Nanos) -> Result<Supervisor, StartError> {
    let random = Stream::new(seed, Purpose::Choices, 0);
    let network = Network::new(ADDRESS, Vec::new(), random.part(2));
    Supervisor::start(machine.clone(), 0, Rc::new(RefCell::new(network)), random, now, Rc::default())
}

/// Runs a program until it ends, waits for input, or has reached `until`. Returns its standard output.
fn run(supervisor: &mut Supervisor, mut now: Nanos, until: Nanos) -> (String, Status) {
    let mut text = String::new();
    loop {
        let (outputs, status) = supervisor.run(now);
        for output in outputs {
            if let Output::Written(Channel::Out, bytes) = output {
                text += &String::from_utf8_lossy(&bytes);
            }
        }
        match status {
            Status::Waits(Some(due)) if due <= until => now = due,
            status => return (text.trim().to_owned(), status),
        }
    }
}

const ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 7);
const NEVER: Nanos = Nanos(u64::MAX);
const SUCCESS: Status = Status::Ended(Exit::Code(0));

fn outcome(arguments: &[&str], seed: u64) -> (String, Status) {
    run(&mut start(&machine(&PROBE, arguments), seed, Nanos::ZERO), Nanos::ZERO, NEVER)
}

/// Requires the same output for several seeds.
#[track_caller]
fn prints(case: &str, expected: &str) {
    for seed in 0..10 {
        assert_eq!(outcome(&[case], seed), (expected.to_owned(), SUCCESS), "seed {seed}");
    }
}

#[test]
fn clocks_show_the_simulated_time() {
    prints("clocks", "1735689600 sleep=0@3600000 until=0@50 1735693200 cycles=7@7");
}

#[test]
fn a_clock_that_is_put_back_does_not_move_the_monotonic_one() {
    let before = Nanos::from_secs(9);
    let mut probe = start(&machine(&PROBE, &["jumps"]), 0, before);
    assert_eq!(run(&mut probe, before, NEVER).1, Status::Waits(None));
    probe.give(b"x");
    probe.set_clock_steps(-4_000_000_000);
    assert_eq!(run(&mut probe, before, NEVER), ("real=0@0".to_owned(), SUCCESS));
}

#[test]
fn time_passes_for_a_program_that_spins() {
    let (mut probe, later) = (start(&machine(&PROBE, &["spins"]), 0, Nanos::ZERO), Nanos::from_secs(10));
    assert!(matches!(run(&mut probe, Nanos::ZERO, later).1, Status::Waits(Some(_))));
    probe.give(b"x");
    assert_eq!(run(&mut probe, later, NEVER), ("clock input".to_owned(), SUCCESS));
}

#[test]
fn polls_wait_for_their_timeout_or_a_descriptor() {
    prints("polls", "poll=0@10 ppoll=0@20 select=0@30 epoll=0@40 poll=1@0 ppoll=1@0 select=11@0 epoll=1@0");
}

#[test]
fn timers_expire() {
    prints("timers", "first=9@1000 later=13@55 pause=-4@2000 left=4@300 early=-11@30 value=77@40");
}

#[test]
fn the_seed_decides_the_order_of_threads() {
    let orders: Vec<String> = (0..20).map(|seed| outcome(&["threads"], seed).0).collect();
    for (seed, order) in (0..).zip(&orders) {
        assert_eq!(*order, outcome(&["threads"], seed).0);
        let (turns, wait) = order.split_once(' ').unwrap();
        assert!(turns.len() == 30 && turns.as_bytes().chunks(2).all(|pair| pair[0] == pair[1]), "{order}");
        assert_eq!(wait, "wait=110@900");
    }
    assert!(orders.iter().collect::<BTreeSet<_>>().len() > 15, "{orders:?}");
}

#[test]
fn signals_interrupt_calls_as_in_linux() {
    prints("signals", "interrupted=-4@200 restarted=1@300 blocked=0@10 unblocked=-4@0");
}

#[test]
fn a_descriptor_delivers_signals() {
    prints("descriptor", "empty=-11@0 epoll=1@50 read=128@0 signal=17@0 status=7@0 epoll=0@10");
}

#[test]
fn children_share_pipes_and_memory_and_end() {
    prints("children", "posted=0@20 1048576 7 9 3");
}

#[test]
fn a_thread_outlives_the_first_one_and_executes_a_program() {
    prints("executes", "2025-01-01T00:00:06");
}

#[test]
fn random_bytes_come_from_the_seed() {
    let [first, again, other] = [1, 1, 2].map(|seed| outcome(&["chance"], seed).0);
    assert_eq!((&first, first.split(' ').count()), (&again, 4));
    assert!(first.split(' ').zip(other.split(' ')).all(|(one, other)| one != other), "{first}, {other}");
}

#[test]
fn nothing_identifies_the_host_or_the_run() {
    // While this machine exists, the kernel gives the next one other numbers.
    for seed in 0..10 {
        let kept = machine(&PROBE, &["identity"]);
        let first = run(&mut start(&kept, seed, Nanos::ZERO), Nanos::ZERO, NEVER).0;
        assert!(first.starts_with("n7 700 3 3 0; "), "{first}");
        assert_eq!(outcome(&["identity"], seed), (first, SUCCESS));
    }
}

#[test]
fn the_sockets_and_files_of_the_host_are_out_of_reach() {
    let folder = tempfile::tempdir().unwrap();
    let tcp = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let _unix = std::os::unix::net::UnixListener::bind(folder.path().join("socket")).unwrap();
    let port = tcp.local_addr().unwrap().port().to_string();

    let mut probe = start(&machine(&PROBE, &["reaches", &port, folder.path().to_str().unwrap()]), 0, Nanos::ZERO);
    assert_eq!(run(&mut probe, Nanos::ZERO, NEVER).0, "tcp=-111@0 unix=-2@0 file=-30@0");
    assert_eq!(probe.read_only_path(), folder.path().join("new").to_str());
}

#[test]
fn what_cannot_be_simulated_is_named() {
    for (case, cause) in [("unsupported", "`msgget`"), ("loops", "without a system call"), ("blocks", "`openat`")] {
        let status = outcome(&[case], 0).1;
        assert!(matches!(&status, Status::Unsupported(why) if why.contains(cause)), "{case}: {status:?}");
    }
    assert_eq!(outcome(&["crashes"], 0).1, Status::Ended(Exit::Signal(11)));
}

#[test]
fn a_restart_finds_the_files_but_not_the_input_or_the_children() {
    let script =
        "echo life >>lives; read line; echo $line $(wc -l <lives) $(ls -d /proc/[0-9]* | wc -l); sleep 9 & sleep 9";
    let machine = machine(Path::new("/bin/sh"), &["-c", script]);
    let life = |input: &str| {
        let mut shell = start(&machine, 0, Nanos::ZERO);
        shell.give(input.as_bytes());
        run(&mut shell, Nanos::ZERO, Nanos::from_secs(1)).0
    };
    let (first, second) = (life("one\nunread\n"), life("two\n"));
    assert!(first.starts_with("one 1 "), "{first}");
    assert_eq!(second, first.replace("one 1", "two 2"));
}

#[test]
fn a_file_that_cannot_be_executed_is_an_error_of_the_program() {
    let folder = tempfile::tempdir().unwrap();
    let script = folder.path().join("script");
    std::fs::write(&script, "#!/no/such/interpreter\n").unwrap();
    std::fs::set_permissions(&script, std::fs::Permissions::from_mode(0o755)).unwrap();
    let started = try_start(&machine(&script, &[]), 0, Nanos::ZERO);
    assert!(matches!(started.err(), Some(StartError::Program(why)) if why.contains("interpreter")));
}

#[test]
fn sockets_behave_as_in_linux() {
    let (program, folder) = (compiled("sockets"), tempfile::tempdir().unwrap());
    let real = std::process::Command::new(&program).current_dir(&folder).output().unwrap();
    let real = String::from_utf8(real.stdout).unwrap();
    assert!(real.lines().count() > 50, "{real}");

    for seed in 0..5 {
        let (simulated, status) = run(&mut start(&machine(&program, &[]), seed, Nanos::ZERO), Nanos::ZERO, NEVER);
        simulated.lines().zip(real.lines()).for_each(|(simulated, real)| assert_eq!(simulated, real, "seed {seed}"));
        assert_eq!((simulated.as_str(), status), (real.trim(), SUCCESS));
    }
}

/// Runs a script on a machine with these files, and applies its changes to them. Returns its output.
fn on_files(files: &mut Files, script: &str, has_space: bool) -> String {
    let machine = machine(Path::new("/bin/sh"), &["-c", script]);
    machine.restore(&files.cached).unwrap();
    let (mut shell, mut now, mut text) = (start(&machine, 0, Nanos::ZERO), Nanos::ZERO, String::new());
    loop {
        let (outputs, status) = shell.run(now);
        for output in outputs {
            match output {
                Output::Written(_, bytes) => text += &String::from_utf8_lossy(&bytes),
                Output::Disk(Request::Change { path, change, .. }) => files.change(path, change),
                Output::Disk(Request::Sync { id: number, file, .. }) => {
                    text += &format!("[sync {}]", file.map_or("all".to_owned(), |file| file.path));
                    shell.end_sync(number, true);
                }
                Output::Called(_)
                | Output::GuestWrote(..)
                | Output::GuestEnded(..)
                | Output::DiskError(_)
                | Output::Reached(_)
                | Output::Crashed(_) => {}
            }
        }
        match status {
            Status::NeedsSpace => shell.set_space(has_space),
            Status::Waits(due) => now = due.unwrap_or(now),
            _ => return text,
        }
    }
}

#[test]
fn the_changes_of_a_folder_are_enough_to_rebuild_it() {
    const LIST: &str = "find . -mindepth 1 ! -type d -printf '%p %m %n %s %l\\n' -o -printf '%p %m\\n' | sort; \
        find . -type f | sort | xargs md5sum";
    let mut files = Files::default();
    for script in [
        "mkdir -p a/b c; echo one >a/b/f; echo two >>a/b/f; cp a/b/f g; ln g c/hard; ln -s /etc c/soft; chmod 700 a",
        "mv a c/moved; echo new >t; mv t g; echo 3 >c/hard; truncate -s 9000 c/moved/b/f; fallocate -l 70000 big",
        "echo xy | dd of=big bs=1 seek=65535 conv=notrunc status=none; rm -r c/moved; : >g; echo out >/tmp/x; mv /tmp/x x",
    ] {
        let before = on_files(&mut files, &format!("set -e; {script}; {LIST}"), true);
        assert!(before.contains("./c/soft 777 1 4 /etc"), "{before}");
        assert_eq!(on_files(&mut files, LIST, true), before.replace("[sync big]", ""), "{script}");
    }
}

#[test]
fn syncs_wait_and_a_full_disk_refuses_only_growth() {
    let mut files = Files::default();
    let script = "echo abc >f; sync f . ; echo x | dd of=g oflag=dsync status=none; echo y >/tmp/t; sync /tmp/t; sync";
    assert_eq!(on_files(&mut files, script, true), "[sync f][sync .][sync g][sync all]");

    let output = on_files(&mut files, "printf x | dd of=f conv=notrunc status=none; /bin/echo more >>f; cat f", false);
    assert!(output.ends_with("No space left on device\nxbc\n"), "{output}");
}

#[test]
fn the_use_of_memory_is_the_same_in_every_run() {
    let script = "cat /proc/self/stat /proc/self/statm /proc/self/status /proc/self/io; getent hosts n7";
    let [first, second] = [(); 2].map(|()| on_files(&mut Files::default(), script, true));
    assert!(first == second && first.contains("VmRSS:\t16384 kB") && first.contains("10.0.0.7"), "{first}\n{second}");
}

/// Java reads these files at its start.
#[test]
fn other_machines_do_not_change_the_table_of_mounts() {
    let table = || on_files(&mut Files::default(), "cat /proc/self/mountinfo /proc/self/cgroup /proc/cgroups", true);
    let alone = table();
    let _others = [(); 3].map(|()| machine(Path::new("/bin/sh"), &[]));
    assert!(alone == table() && alone.contains(" /tmp rw"), "{alone}");
}

#[test]
fn a_change_in_a_folder_of_the_host_leaves_its_times_alone() {
    let folder = concat!(env!("CARGO_TARGET_TMPDIR"), "/supervisor-folder");
    std::fs::create_dir_all(folder).unwrap();
    let stat = machine(Path::new("/bin/sh"), &["-c", "stat -c '%X %Y %Z' \"$0\"", folder]);

    let [before, after] = [1000, 2000].map(|seconds| {
        let changed = std::time::UNIX_EPOCH + std::time::Duration::from_secs(seconds);
        std::fs::File::open(folder).unwrap().set_modified(changed).unwrap();
        run(&mut start(&stat, 0, Nanos::ZERO), Nanos::ZERO, NEVER)
    });
    assert_eq!((after, before.1), ((before.0, SUCCESS), SUCCESS));
}

#[test]
fn a_machine_that_another_thread_creates_keeps_no_pipe_open() {
    let is_over = AtomicBool::new(false);
    std::thread::scope(|scope| {
        for _ in 0..3 {
            scope.spawn(|| {
                while !is_over.load(Ordering::Relaxed) {
                    machine(Path::new("/bin/sh"), &[]);
                }
            });
        }
        let shell = machine(Path::new("/bin/sh"), &["-c", "for i in $(seq 100); do echo | cat; done; echo end"]);
        let outcome = run(&mut start(&shell, 0, Nanos::ZERO), Nanos::ZERO, NEVER);
        is_over.store(true, Ordering::Relaxed);
        assert_eq!(outcome, ("end".to_owned(), SUCCESS));
    });
}

#[path = "supervisor/file_systems.rs"]
mod file_systems;
#[path = "supervisor/isolation.rs"]
mod isolation;
#[path = "supervisor/snapshots.rs"]
mod snapshots;
