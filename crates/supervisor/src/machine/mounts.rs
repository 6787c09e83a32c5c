//! What a program sees of the file system: the host's files, read-only, and private folders in memory.

use super::{CLOCK_FILE, Mount, Options, PRIVATE_ROOT, REPORT_FILE, SDK_FOLDER, STOP_FAULTS_FILE, WORKING_DIRECTORY};
use crate::sys;
use nix::fcntl::{AT_FDCWD, OFlag, open};
use nix::mount::{MsFlags, mount};
use nix::sys::stat::Mode;
use nix::unistd::{chdir, getegid, geteuid, mkdir, sethostname, symlinkat, write};
use splitbrain_core::node::SortedSet;
use std::ffi::CString;
use std::fmt;
use std::net::Ipv4Addr;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// The folders that are empty and writable. `/run` has the sockets of the host's services.
pub(super) const PRIVATE: [&str; 4] = ["/dev/shm", "/tmp", "/var/tmp", "/run"];
/// Where the private folders are built. They can replace those of the host only after the visible paths are bound.
const STAGE: &str = "/sys/.private";
/// The files of the host that each machine replaces.
pub(super) const NAME_FILES: [&str; 4] = ["/etc/hosts", "/etc/hostname", "/etc/resolv.conf", "/etc/nsswitch.conf"];

/// One step of the set-up of a machine.
pub enum Step {
    Write(CString, Vec<u8>),
    /// An executable file.
    Script(CString, Vec<u8>),
    Folder(CString),
    /// A symbolic link, and its target.
    Link(CString, CString),
    /// A new file system of a type, with its options.
    Mount(CString, &'static str, &'static str),
    /// A place, and the file or folder that appears there.
    Bind(CString, CString),
    ReadOnly(CString),
    /// Stops mounts of the host from appearing later.
    Detach,
    Name(String),
    /// Gives the real interface an address. No packet uses it, but programs list it and resolvers look for it.
    Address(Ipv4Addr),
    Enter(CString),
}

impl Step {
    pub fn take(&self) -> nix::Result<()> {
        const NONE: Option<&str> = None;
        match self {
            Step::Write(path, bytes) | Step::Script(path, bytes) => {
                let mode = if matches!(self, Step::Script(..)) { 0o755 } else { 0o644 };
                let file = open(&**path, OFlag::O_WRONLY | OFlag::O_CREAT, Mode::from_bits_truncate(mode))?;
                write(file, bytes).map(drop)
            }
            Step::Folder(path) => mkdir(&**path, Mode::from_bits_truncate(0o755)),
            Step::Link(path, target) => symlinkat(&**target, AT_FDCWD, &**path),
            Step::Mount(path, kind, options) => {
                let flags = MsFlags::MS_NOSUID
                    | match *kind {
                        "proc" => MsFlags::MS_NODEV | MsFlags::MS_NOEXEC,
                        "devpts" => MsFlags::MS_NOEXEC,
                        _ => MsFlags::MS_NODEV,
                    };
                mount(Some(*kind), &**path, Some(*kind), flags, Some(*options))
            }
            Step::Bind(path, source) => mount(Some(&**source), &**path, NONE, MsFlags::MS_BIND | MsFlags::MS_REC, NONE),
            Step::ReadOnly(path) => sys::make_read_only(path),
            Step::Detach => mount(NONE, "/", NONE, MsFlags::MS_PRIVATE | MsFlags::MS_REC, NONE),
            Step::Name(name) => sethostname(name),
            Step::Address(address) => sys::add_address(*address),
            Step::Enter(path) => chdir(&**path),
        }
    }
}

/// Completes the sentence "the supervisor cannot …".
impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Write(path, _) | Step::Script(path, _) => write!(f, "write {path:?}"),
            Step::Folder(path) | Step::Link(path, _) => write!(f, "create {path:?}"),
            Step::Mount(path, ..) | Step::Bind(_, path) => write!(f, "mount {path:?}"),
            Step::ReadOnly(path) => write!(f, "make {path:?} read-only"),
            Step::Detach => f.write_str("make its mounts private"),
            Step::Name(_) => f.write_str("set the host name"),
            Step::Address(_) => f.write_str("set the address"),
            Step::Enter(path) => write!(f, "enter {path:?}"),
        }
    }
}

fn text(path: impl AsRef<Path>) -> CString {
    CString::new(path.as_ref().as_os_str().as_bytes()).expect("these paths exist or are constants")
}

fn staged(path: impl AsRef<Path>) -> CString {
    text(Path::new(STAGE).join(path.as_ref().strip_prefix("/").unwrap_or(path.as_ref())))
}

/// Returns all steps in their order.
pub fn steps(options: &Options) -> Vec<Step> {
    let (user, group) = (geteuid().as_raw(), getegid().as_raw());
    let mut steps = vec![
        Step::Write(text("/proc/self/setgroups"), "deny".into()),
        Step::Write(text("/proc/self/uid_map"), format!("{} {user} 1", options.user).into()),
        Step::Write(text("/proc/self/gid_map"), format!("{} {group} 1", options.group).into()),
        Step::Name(options.host_name.clone()),
        Step::Detach,
        Step::ReadOnly(text("/")),
        Step::Mount(text(PRIVATE_ROOT), "tmpfs", "size=1g"),
    ];
    let folders = ["", "dev", "dev/pts", "etc", "proc", "var"].into_iter().chain(PRIVATE).chain([WORKING_DIRECTORY]);
    steps.extend(folders.map(|folder| Step::Folder(staged(folder))));
    steps.push(Step::Mount(staged(WORKING_DIRECTORY), "tmpfs", "size=4g,mode=755"));
    steps.push(Step::Mount(staged("dev/pts"), "devpts", "ptmxmode=666"));
    steps.push(Step::Link(staged("dev/ptmx"), text("pts/ptmx")));
    steps.extend(options.start_in.iter().flat_map(|folder| mirror(folder, Path::new(WORKING_DIRECTORY), |_| true)));
    steps.push(Step::Write(staged(CLOCK_FILE), vec![0; 4096]));
    steps.extend(report());

    let devices = ["null", "zero", "full", "random", "urandom"].map(|name| Path::new("/dev").join(name));
    for path in devices.into_iter().filter(|path| path.exists()).chain(kept(&options.visible)) {
        steps.extend(show(&path, staged(&path)));
    }
    for (name, target) in [("fd", ""), ("stdin", "/0"), ("stdout", "/1"), ("stderr", "/2")] {
        steps.push(Step::Link(staged(format!("dev/{name}")), text(format!("/proc/self/fd{target}"))));
    }
    steps.extend(mounted(&options.mounts));
    steps.extend(names(options));
    let replaced = ["/dev"].iter().chain(&PRIVATE[1..]).filter(|folder| Path::new(folder).is_dir());
    steps.extend(replaced.map(|folder| Step::Bind(text(folder), staged(folder))));

    steps.extend(description(options));

    // The folder keeps its path, unless that would hide a part of the machine.
    let is_ordinary = |folder: &&Path| {
        !PRIVATE.iter().any(|own| Path::new(own).starts_with(folder))
            && !["/dev", "/etc", "/proc", "/run", "/sys"].iter().any(|own| folder.starts_with(own))
    };
    let start = options.start_in.as_deref().filter(is_ordinary);
    steps.extend(start.map(|folder| Step::Bind(text(folder), text(WORKING_DIRECTORY))));
    steps.push(Step::Enter(text(start.unwrap_or(Path::new(WORKING_DIRECTORY)))));
    steps
}

/// Returns the steps that create the report, and the other ways to it.
fn report() -> [Step; 4] {
    let script = format!("#!/bin/sh\nprintf '{{\"stop_faults\":\"%s\"}}\\n' \"$*\" >>{REPORT_FILE}\n");
    [
        Step::Write(staged(REPORT_FILE), Vec::new()),
        Step::Folder(staged(SDK_FOLDER)),
        Step::Link(staged(format!("{SDK_FOLDER}/sdk.jsonl")), text(REPORT_FILE)),
        Step::Script(staged(STOP_FAULTS_FILE), script.into()),
    ]
}

/// Returns the steps for the user's mounts. Nothing can be created in a folder of the host, so a copy of its entries
/// replaces each folder on the way.
fn mounted(mounts: &[Mount]) -> Vec<Step> {
    let copy = |path: &Path| Path::new("mounts").join(path.strip_prefix("/").unwrap_or(path));
    let folders: SortedSet<&Path> = mounts.iter().flat_map(|mount| mount.place.ancestors().skip(1)).collect();
    let is_untouched = |entry: &Path| !mounts.iter().any(|mount| mount.place.starts_with(entry));

    let mut steps = Vec::new();
    for folder in &folders {
        steps.push(Step::Folder(staged(copy(folder))));
        if folder.parent().is_some() {
            steps.extend(mirror(folder, &copy(folder), is_untouched));
        }
    }
    steps.extend(mounts.iter().flat_map(|mount| show(&mount.source, staged(copy(&mount.place)))));

    let places = mounts.iter().map(|mount| mount.place.as_path());
    for top in folders.into_iter().chain(places).filter(|path| path.parent() == Some(Path::new("/"))) {
        steps.extend([Step::Bind(text(top), staged(copy(top))), Step::ReadOnly(text(top))]);
    }
    steps
}

/// Returns the steps that make a file or a folder of the host appear at a new place.
fn show(path: &Path, place: CString) -> [Step; 2] {
    let empty = if path.is_dir() { Step::Folder(place.clone()) } else { Step::Write(place.clone(), Vec::new()) };
    [empty, Step::Bind(place, text(path))]
}

/// Returns the steps that put the entries of a folder of the host into a staged one.
fn mirror(folder: &Path, copy: &Path, is_kept: impl Fn(&Path) -> bool) -> Vec<Step> {
    let names: SortedSet<_> =
        folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.file_name()).collect();
    let mut steps = Vec::new();
    for name in names.into_iter().filter(|name| is_kept(&folder.join(name))) {
        let (path, place) = (folder.join(&name), staged(copy.join(&name)));
        match path.read_link() {
            Ok(target) => steps.push(Step::Link(place, text(target))),
            // The machine has its own devices and processes.
            _ if ["/dev", "/proc", "/run", "/sys"].iter().any(|own| path.starts_with(own))
                && !path.starts_with("/run/media") =>
            {
                steps.push(Step::Link(place, text(path)));
            }
            _ if path.is_dir() || path.is_file() => steps.extend(show(&path, place)),
            _ => {}
        }
    }
    steps
}

/// Returns the entries of the host's private folders that contain a visible path. Sockets never stay.
pub(super) fn kept(visible: &[PathBuf]) -> SortedSet<PathBuf> {
    let mut kept = SortedSet::new();
    for path in visible.iter().flat_map(|path| [Some(path.clone()), path.canonicalize().ok()]).flatten() {
        let is_entry = |entry: &&Path| PRIVATE.iter().any(|folder| entry.parent() == Some(Path::new(folder)));
        let entry = path.ancestors().find(is_entry).filter(|entry| entry.file_name().is_some());
        // Of `/run`, only the links to installed software stay, as on NixOS. Its folders contain sockets.
        let may_stay =
            |entry: &&Path| !entry.starts_with("/run") || entry.is_symlink() || path.starts_with("/run/media");
        kept.extend(entry.filter(|entry| entry.is_dir() || entry.is_file()).filter(may_stay).map(Path::to_owned));
    }
    kept
}

/// Returns the steps that let a program resolve the names of all hosts, and no others.
fn names(options: &Options) -> Vec<Step> {
    let hosts: String = options.hosts.iter().map(|(name, address)| format!("{address} {name}\n")).collect();
    let contents = [
        format!("127.0.0.1 localhost\n::1 ip6-localhost\n{hosts}"),
        format!("{}\n", options.host_name),
        "nameserver 127.0.0.1\n".to_owned(),
        "passwd: files\ngroup: files\nhosts: files dns\n".to_owned(),
    ];
    let mut steps = Vec::new();
    for (path, content) in NAME_FILES.into_iter().zip(contents).filter(|(path, _)| Path::new(path).is_file()) {
        steps.extend([Step::Write(staged(path), content.into()), Step::Bind(text(path), staged(path))]);
    }

    let own = options.hosts.iter().filter(|(name, _)| *name == options.host_name);
    steps.extend(own.map(|(_, address)| Step::Address(*address)));
    steps
}

/// Returns the steps that describe the same hardware on every host, in `/sys` and `/proc`.
fn description(options: &Options) -> Vec<Step> {
    let processors = options.processors;
    let folders = ["/sys/devices", "/sys/devices/system", "/sys/devices/system/cpu"];
    let mut steps: Vec<Step> = folders.map(|folder| Step::Folder(text(folder))).into();
    for name in ["online", "possible", "present"] {
        let range = if processors == 1 { "0\n".to_owned() } else { format!("0-{}\n", processors - 1) };
        steps.push(Step::Write(text(format!("/sys/devices/system/cpu/{name}")), range.into()));
    }

    steps.push(Step::Mount(text("/proc"), "proc", ""));
    const LAST_PROCESS: &str = "/proc/sys/kernel/ns_last_pid";
    if Path::new(LAST_PROCESS).exists() {
        steps.push(Step::Write(text(LAST_PROCESS), (options.first_process - 1).to_string().into()));
    }

    let each = |line: &dyn Fn(u32) -> String| (0..processors).map(line).collect::<String>();
    let idle = "0 0 0 0 0 0 0 0 0 0";
    let files = [
        ("cpuinfo", each(&|cpu| format!("processor\t: {cpu}\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\n\n"))),
        ("stat", format!("cpu  {idle}\n{}btime 1735589600\n", each(&|cpu| format!("cpu{cpu} {idle}\n")))),
        ("meminfo", "MemTotal: 4194304 kB\nMemFree: 4194304 kB\nMemAvailable: 4194304 kB\n".to_owned()),
        ("loadavg", "0.00 0.00 0.00 1/1 1\n".to_owned()),
        ("uptime", "100000.00 0.00\n".to_owned()),
    ];
    for (name, content) in files {
        let path = format!("/proc/{name}");
        steps.extend([Step::Write(staged(&path), content.into()), Step::Bind(text(&path), staged(&path))]);
    }
    steps.push(Step::ReadOnly(text("/proc")));
    steps
}
