//! Describes a machine to the supervisor.

use crate::assertions::ASSERTIONS_VARIABLE;
use crate::config::{CpuChoice, HostConfig};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::host::{Access, HostRecord};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_supervisor::{
    Command, Cpu, Limits, Machine, Options, REPORT_FILE, SDK_FOLDER, STOP_FAULTS_FILE, StartError, WORKING_DIRECTORY,
};
use std::ffi::OsString;
use std::fs::File;
use std::io::Read;
use std::net::Ipv4Addr;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

pub use crate::config::Environment;

/// The default. Programs rely on having several: with one, a task that sleeps with its thread stops all of tokio.
const PROCESSORS: u32 = 4;
/// The distance between the process IDs of two nodes. Programs use them to make values unique.
pub const PROCESSES_PER_NODE: u32 = 128;

/// The variables with which the SDKs of Antithesis reach splitbrain.
pub const OF_SDKS: [[&str; 2]; 3] = [
    [ASSERTIONS_VARIABLE, REPORT_FILE],
    ["ANTITHESIS_OUTPUT_DIR", SDK_FOLDER],
    ["ANTITHESIS_STOP_FAULTS", STOP_FAULTS_FILE],
];

/// Returns the inherited variables, and the ones that fit the machine.
pub fn environment(host: &HostConfig, processors: Option<u32>) -> Environment {
    let mut variables = host.inherited();
    variables.insert("PWD".into(), WORKING_DIRECTORY.into());
    // Hides `rdrand` and `rdseed` from OpenSSL and its forks, also on a host without CPUID faulting.
    variables.insert("OPENSSL_ia32cap".into(), "~0x4000000000000000:~0x40000".into());
    if processors.is_none() {
        // No goroutine can starve the others, and each further processor makes Go's scheduler spin.
        variables.entry("GOMAXPROCS".into()).or_insert("1".into());
    }
    variables
}

/// Returns the options of a machine that reaches only itself.
pub fn options(commands: Vec<Command>, node: NodeId, name: &str, processors: Option<u32>, patience: Nanos) -> Options {
    let [user, group] = Options::own_ids(true);
    Options {
        visible: visible(&commands),
        commands,
        mounts: Vec::new(),
        host_name: name.to_owned(),
        hosts: vec![(name.to_owned(), Ipv4Addr::LOCALHOST)],
        first_process: 1000 + PROCESSES_PER_NODE * node.index() as u32,
        processors: processors.unwrap_or(PROCESSORS),
        user,
        group,
        limits: Limits::USUAL,
        cpu: Cpu::usual(),
        has_whole_vdso: false,
        preempts: true,
        patience: u32::try_from(patience.0.div_ceil(1_000_000_000)).unwrap_or(u32::MAX),
        output_max: Some(16 << 20),
        start_in: None,
        interrupt: splitbrain_engine::run::interrupt::flag(),
    }
}

/// Applies what a scenario says about the host.
pub fn on_host(options: Options, host: &HostConfig) -> Options {
    let usual = options.limits;
    let limits =
        Limits { open_files: host.open_files.unwrap_or(usual.open_files), stack: host.stack.unwrap_or(usual.stack) };
    Options {
        user: host.user.unwrap_or(options.user),
        group: host.group.unwrap_or(options.group),
        limits: limits.possible(),
        cpu: if host.cpu == Some(CpuChoice::Real) { Cpu::Real } else { options.cpu },
        ..options
    }
}

/// Creates a machine, and notes what it takes from the host if the caller of the run asks for that.
pub fn create(options: Options, host: &HostConfig, monitor: &Monitor) -> Result<Machine, StartError> {
    let record = monitor.records_inputs().then(|| record(&options, host));
    let machine = Machine::new(options)?;

    if let Some(inputs) = &mut *monitor.inputs.borrow_mut() {
        machine.foundations().into_iter().for_each(|path| inputs.note(path, Access::Seen));
        inputs.record = record;
    }
    Ok(machine)
}

fn record(options: &Options, host: &HostConfig) -> HostRecord {
    let text = |text: OsString| text.to_string_lossy().into_owned();
    HostRecord {
        folder: text(std::env::current_dir().unwrap_or_default().into()),
        variables: host.inherited().into_iter().map(|(name, value)| (text(name), text(value))).collect(),
        user: options.user,
        group: options.group,
        open_files: options.limits.open_files,
        stack: options.limits.stack,
        cpu: options.cpu.name().to_owned(),
        kernel: std::fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default().trim().to_owned(),
        ..HostRecord::default()
    }
}

/// A program may need whatever the user has named, even if that is in a folder such as /tmp.
fn visible(commands: &[Command]) -> Vec<PathBuf> {
    let mut visible: Vec<PathBuf> = std::env::current_dir().into_iter().collect();
    for Command { program, arguments, environment } in commands {
        visible.push(program.clone());
        for text in arguments.iter().chain(environment.values()).map(|text| text.to_string_lossy()) {
            let paths = text.split([':', '=', ' ']).chain([&*text]).filter(|part| part.starts_with('/'));
            visible.extend(paths.map(PathBuf::from));
        }
    }
    visible
}

/// Returns the absolute path of a program on the host.
pub fn find(program: &str, environment: &Environment) -> Result<PathBuf, String> {
    let is_executable =
        |path: &Path| path.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0);
    let found = match program {
        "splitbrain" => std::env::current_exe().map_err(|error| format!("splitbrain cannot find itself: {error}"))?,
        _ if !program.contains('/') => {
            let folders = environment.get(&OsString::from("PATH")).into_iter().flat_map(std::env::split_paths);
            let hint = if Path::new(program).is_file() { format!("write `./{program}`") } else { "install it".into() };
            let found = folders.map(|folder| folder.join(program)).find(|path| is_executable(path));
            found.ok_or_else(|| format!("`{program}` is not in `PATH`: {hint}, or give its path"))?
        }
        _ if is_executable(Path::new(program)) => program.into(),
        _ if Path::new(program).exists() => {
            return Err(format!("`{program}` is not an executable file: see `chmod +x`"));
        }
        _ => return Err(format!("`{program}` does not exist: a relative path starts at the current directory")),
    };
    check_format(&found).map_err(|why| format!("`{program}` cannot be executed: {why}"))?;
    std::path::absolute(found).map_err(|error| format!("`{program}` cannot be found: {error}"))
}

/// Rejects binary data that is no program for this platform. The shell would take it for a script without a `#!` line,
/// and its syntax error would be reported as a violation.
pub fn check_format(path: &Path) -> Result<(), String> {
    /// The field `e_machine` of an ELF header.
    const X86_64: [u8; 2] = [62, 0];

    let mut start = Vec::new();
    let _ = File::open(path).and_then(|file| file.take(256).read_to_end(&mut start));
    let is_foreign = match start.as_slice() {
        [b'#', b'!', ..] => false,
        [0x7f, b'E', b'L', b'F', ..] => start.get(18..20) != Some(&X86_64),
        _ => start.contains(&0) || str::from_utf8(&start).is_err_and(|error| error.error_len().is_some()),
    };
    if is_foreign {
        return Err("found other binary data, expected a script or an executable for Linux on x86-64".to_owned());
    }
    Ok(())
}
