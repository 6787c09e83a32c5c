//! The files of `/proc` that programs commonly read, and whose real content differs between runs. Servers put their
//! use of memory into replies and logs, for example.

use crate::machine::Machine;
use crate::paths::path_of;
use splitbrain_core::node::Stream;
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_kernel::network::Transport;
use std::os::fd::OwnedFd;
use std::path::Path;

/// The resident memory that every process seems to have, in pages.
const RESIDENT: &str = "4096";
/// The real table has numbers that the host hands out, so even its length depends on what else runs there.
const MOUNTINFO: &str = "1 1 0:1 / / ro - ext4 /dev/root ro
2 1 0:2 / /proc ro - proc proc ro
3 1 0:3 / /tmp rw - tmpfs tmpfs rw
4 1 0:3 / /run rw - tmpfs tmpfs rw
5 4 254:16 / /run/node rw,noatime - ext4 /dev/vdb rw
";
const MOUNTS: &str = "/dev/root / ext4 ro 0 0
proc /proc proc ro 0 0
tmpfs /tmp tmpfs rw 0 0
tmpfs /run tmpfs rw 0 0
/dev/vdb /run/node ext4 rw,noatime 0 0
";
const PRESSURE: &str =
    "some avg10=0.00 avg60=0.00 avg300=0.00 total=0\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n";
/// The files that are the same in each run on one host, besides the settings in `/proc/sys`.
const STEADY: [&str; 12] = [
    "auxv",
    "cmdline",
    "comm",
    "coredump_filter",
    "environ",
    "filesystems",
    "if_inet6",
    "limits",
    "maps",
    "oom_score_adj",
    "uid_map",
    "version",
];

#[derive(Clone, Copy)]
pub enum Volatile {
    Uuid,
    BootId,
    /// Any text whose numbers are counters.
    Counters,
    Stat,
    Statm,
    /// Lines with a name and a value.
    Table,
    Fixed(&'static str),
    /// A table of the simulated network.
    Sockets {
        transport: Transport,
        is_ipv6: bool,
    },
}

impl Volatile {
    pub fn of(path: &Path, monitor: &Monitor) -> Option<Self> {
        let is_of_process = path.parent()?.file_name()?.to_str()?.parse::<u32>().is_ok();
        match path.file_name()?.to_str()? {
            name @ ("tcp" | "tcp6" | "udp" | "udp6") if path.parent()?.ends_with("net") => {
                let transport = if name.starts_with("tcp") { Transport::Tcp } else { Transport::Udp };
                Some(Volatile::Sockets { transport, is_ipv6: name.ends_with('6') })
            }
            "uuid" => Some(Volatile::Uuid),
            "boot_id" => Some(Volatile::BootId),
            _ if path.starts_with("/proc/pressure") => Some(Volatile::Fixed(PRESSURE)),
            "vmstat" | "schedstat" | "interrupts" | "softirqs" | "buddyinfo" | "zoneinfo" | "oom_score" => {
                Some(Volatile::Counters)
            }
            "dev" | "netstat" | "snmp" | "snmp6" | "sockstat" | "sockstat6" => Some(Volatile::Counters),
            "aio-nr" | "dentry-state" | "inode-nr" | "inode-state" => Some(Volatile::Counters),
            "file-nr" => Some(Volatile::Fixed("1024\t0\t1048576\n")),
            "entropy_avail" => Some(Volatile::Fixed("256\n")),
            "diskstats" => Some(Volatile::Fixed(" 254 16 vdb 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n")),
            "swaps" => Some(Volatile::Fixed("Filename\tType\tSize\tUsed\tPriority\n")),
            "mounts" => Some(Volatile::Fixed(MOUNTS)),
            "stat" if is_of_process => Some(Volatile::Stat),
            "statm" => Some(Volatile::Statm),
            "status" | "smaps" | "smaps_rollup" | "io" if is_of_process => Some(Volatile::Table),
            "mountinfo" => Some(Volatile::Fixed(MOUNTINFO)),
            "cgroup" => Some(Volatile::Fixed("0::/\n")),
            "cgroups" => Some(Volatile::Fixed("#subsys_name\thierarchy\tnum_cgroups\tenabled\n")),
            name => {
                if !STEADY.contains(&name) && !path.starts_with("/proc/sys") {
                    monitor.note_host_input(path.display().to_string());
                }
                None
            }
        }
    }

    pub fn content(self, file: &OwnedFd, machine: &Machine, entropy: &mut Stream) -> String {
        let real = || std::fs::read(path_of(file)).unwrap_or_default();
        let mut digits = |count: usize| format!("{:016x}", entropy.next_word())[..count].to_owned();
        match self {
            Volatile::Uuid => format!("{}-{}-4{}-8{}-{}\n", digits(8), digits(4), digits(3), digits(3), digits(12)),
            Volatile::BootId => machine.boot_id.get_or_init(|| Volatile::Uuid.content(file, machine, entropy)).clone(),
            Volatile::Counters => String::from_utf8_lossy(&real()).lines().map(without_counts).collect(),
            Volatile::Stat => stat(&String::from_utf8_lossy(&real())),
            Volatile::Statm => format!("{RESIDENT} {RESIDENT} 0 0 0 0 0\n"),
            Volatile::Sockets { .. } => unreachable!("the network has these"),
            Volatile::Fixed(text) => text.to_owned(),
            Volatile::Table => String::from_utf8_lossy(&real()).lines().map(row).collect(),
        }
    }
}

/// See proc_pid_stat(5) for the numbers of the fields.
fn stat(real: &str) -> String {
    let Some((name, rest)) = real.rsplit_once(") ") else { return String::new() };
    let field = |(number, value)| match number {
        3 => "R",
        10..=17 | 22 | 35 | 39 | 42..=44 => "0",
        24 => RESIDENT,
        _ => value,
    };
    format!("{name}) {}\n", (3..).zip(rest.split_whitespace()).map(field).collect::<Vec<_>>().join(" "))
}

fn without_counts(line: &str) -> String {
    let words = line.split_whitespace().map(|word| if word.parse::<u64>().is_ok() { "0" } else { word });
    words.collect::<Vec<_>>().join(" ") + "\n"
}

fn row(line: &str) -> String {
    let (name, value) = line.split_once(':').unwrap_or_default();
    let is_count = ["ctxt_switches", "char", "syscr", "syscw", "_bytes"].iter().any(|end| name.ends_with(end));
    match name {
        "State" => "State:\tR (running)\n".to_owned(),
        "VmRSS" | "VmHWM" => format!("{name}:\t16384 kB\n"),
        "SigQ" => "SigQ:\t0/4096\n".to_owned(),
        "Cpus_allowed" => "Cpus_allowed:\t1\n".to_owned(),
        _ if is_count || name == "Cpus_allowed_list" => format!("{name}:\t0\n"),
        _ if value.ends_with(" kB") && !name.ends_with("Size") => format!("{name}:\t0 kB\n"),
        _ => format!("{line}\n"),
    }
}
