//! Every system call of Linux on x86-64, and what happens with it.

use Treatment::{Noted, Passed, Refused, Simulated, Unsupported};
use nix::errno::Errno;
use nix::libc::{self, FIONREAD, MAP_ANONYMOUS, MAP_SHARED, PROT_WRITE};
use seccompiler::SeccompCmpOp::{Eq, MaskedEq, Ne};
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCondition, SeccompFilter, SeccompRule, TargetArch,
};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// What happens with a system call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Treatment {
    /// The thread stops. The supervisor answers the call, or lets the kernel do so once it cannot block.
    Simulated,
    /// The supervisor answers with this error.
    Refused(Errno),
    /// The kernel answers, and the thread does not stop. A snapshot must hold all that such a call can set.
    Passed,
    /// The kernel answers. The thread stops only so that the supervisor knows of a state that no snapshot holds.
    Noted,
    /// The supervisor gives up.
    Unsupported,
}

/// A treatment, a description, and the names and numbers of the calls.
type Group = (Treatment, &'static str, &'static [(&'static str, i64)]);

macro_rules! groups {
    ($( $treatment:expr, $about:literal { $( $name:ident = $number:literal )+ } )+) => {
        &[$( ($treatment, $about, &[$( (stringify!($name), $number) ),+]) ),+]
    };
}

/// The calls of Linux 6.17 in groups. Later calls fail with `ENOSYS`, as they do there.
pub static SYSTEM_CALLS: &[Group] = groups! {
    Simulated, "names, attributes and sizes of files" {
        rename=82 renameat=264 renameat2=316 mkdir=83 mkdirat=258 rmdir=84 link=86 linkat=265 unlink=87 unlinkat=263
        symlink=88 symlinkat=266 mknod=133 mknodat=259 chmod=90 fchmod=91 fchmodat=268 fchmodat2=452 truncate=76
        utime=132 utimes=235 futimesat=261 utimensat=280 setxattr=188 lsetxattr=189 fsetxattr=190 removexattr=197
        lremovexattr=198 fremovexattr=199
    }
    Simulated, "the content of files, and syncs" {
        pwrite64=18 pwritev=296 ftruncate=77 fallocate=285 fsync=74 fdatasync=75 sync=162 syncfs=306 msync=26
    }
    Simulated, "reads at an offset, so that a failpoint can strike there" {
        pread64=17 preadv=295
    }
    Simulated, "only a shared, writable mapping of a file, one of code, and `FIONREAD`" {
        mmap=9 ioctl=16
    }
    Simulated, "links, whose sockets in `/proc` have the inodes that `stat` shows" {
        readlink=89 readlinkat=267
    }
    Simulated, "clocks and sleeps" {
        clock_gettime=228 clock_getres=229 gettimeofday=96 time=201 times=100 nanosleep=35 clock_nanosleep=230
        sched_yield=24 adjtimex=159 clock_adjtime=305
    }
    Simulated, "timers" {
        timerfd_create=283 timerfd_settime=286 timerfd_gettime=287 alarm=37 getitimer=36 setitimer=38 timer_create=222
        timer_settime=223 timer_gettime=224 timer_getoverrun=225 timer_delete=226
    }
    Simulated, "futexes, without priority inheritance and `FUTEX_WAKE_OP`" {
        futex=202
    }
    Simulated, "the semaphores of System V" {
        semget=64 semop=65 semtimedop=220 semctl=66
    }
    Simulated, "the poll family" {
        poll=7 ppoll=271 select=23 pselect6=270 epoll_wait=232 epoll_pwait=281 epoll_pwait2=441 epoll_ctl=233
    }
    Simulated, "input and output that may have to wait" {
        read=0 readv=19 write=1 writev=20 accept=43 accept4=288 recvfrom=45 recvmsg=47 sendto=44 sendmsg=46
        preadv2=327 pwritev2=328 sendfile=40 splice=275 copy_file_range=326
    }
    Simulated, "descriptors and locks" {
        open=2 openat=257 openat2=437 creat=85 close=3 close_range=436 dup=32 dup2=33 dup3=292 fcntl=72 flock=73
    }
    Simulated, "sockets: TCP and UDP over IPv4 and IPv6, and Unix sockets within the machine" {
        socket=41 bind=49 listen=50 connect=42 shutdown=48 getsockname=51 getpeername=52 setsockopt=54 getsockopt=55
    }
    Simulated, "the status of files and file systems" {
        stat=4 fstat=5 lstat=6 newfstatat=262 statx=332 access=21 faccessat=269 faccessat2=439 statfs=137 fstatfs=138
    }
    Simulated, "threads and processes" {
        clone=56 fork=57 vfork=58 execve=59 execveat=322 exit=60 exit_group=231 wait4=61 waitid=247
    }
    Simulated, "signals, except those that stop a process" {
        kill=62 tkill=200 tgkill=234 rt_sigqueueinfo=129 rt_tgsigqueueinfo=297 pidfd_send_signal=424 pause=34
        rt_sigsuspend=130 rt_sigtimedwait=128 signalfd=282 signalfd4=289
    }
    Simulated, "entropy, processors and the use of resources" {
        getrandom=318 getcpu=309 sched_getaffinity=204 sched_setaffinity=203 getrusage=98 sysinfo=99
    }
    Refused(Errno::ENOSYS), "newer calls, for which programs fall back to older ones" {
        clone3=435 rseq=334 io_uring_setup=425 io_setup=206 sendmmsg=307 recvmmsg=299 futex_waitv=449
        futex_wake=454 futex_wait=455 futex_requeue=456 cachestat=451 map_shadow_stack=453 statmount=457 listmount=458
        userfaultfd=323 perf_event_open=298 name_to_handle_at=303 setxattrat=463 removexattrat=466
    }
    Refused(Errno::EINVAL), "copies within pipes, for which programs fall back to `read` and `write`" {
        tee=276 vmsplice=278
    }
    Refused(Errno::EPERM), "calls that need the rights of an administrator" {
        settimeofday=164 clock_settime=227 chroot=161 pivot_root=155 mount=165 umount2=166 sethostname=170
        setdomainname=171 reboot=169 swapon=167 swapoff=168 acct=163 syslog=103 vhangup=153 iopl=172 ioperm=173
        init_module=175 delete_module=176 finit_module=313 kexec_load=246 kexec_file_load=320 bpf=321 quotactl=179
        quotactl_fd=443 open_by_handle_at=304 fanotify_init=300
    }
    Refused(Errno::ENOSYS), "parts that a kernel can lack, and calls that Linux has removed" {
        add_key=248 request_key=249 keyctl=250 migrate_pages=256 move_pages=279 kcmp=312 memfd_secret=447
        landlock_create_ruleset=444 landlock_add_rule=445 landlock_restrict_self=446 uselib=134 sysfs=139 _sysctl=156
        create_module=174 get_kernel_syms=177 query_module=178 nfsservctl=180 getpmsg=181 putpmsg=182 afs_syscall=183
        tuxcall=184 security=185 lookup_dcookie=212 epoll_ctl_old=214 epoll_wait_old=215 vserver=236
    }
    Passed, "memory" {
        mprotect=10 munmap=11 brk=12 mremap=25 mincore=27 madvise=28 mlock=149 mlock2=325 munlock=150 munlockall=152
        get_mempolicy=239 membarrier=324 mseal=462 memfd_create=319 shmat=30 shmdt=67
    }
    Passed, "files and folders" {
        lseek=8 sync_file_range=277 fadvise64=221 readahead=187 getdents=78 getdents64=217
        getcwd=79 chdir=80 fchdir=81 chown=92 fchown=93 lchown=94 fchownat=260 umask=95
        getxattr=191 lgetxattr=192 fgetxattr=193 listxattr=194 llistxattr=195 flistxattr=196 getxattrat=464
        listxattrat=465
    }
    Passed, "new descriptors" {
        pipe=22 pipe2=293 socketpair=53 eventfd=284 eventfd2=290 epoll_create=213 epoll_create1=291 pidfd_open=434
        inotify_init=253 inotify_init1=294 inotify_add_watch=254 inotify_rm_watch=255
    }
    Passed, "handlers and masks of signals" {
        rt_sigaction=13 rt_sigprocmask=14 rt_sigreturn=15 rt_sigpending=127 sigaltstack=131 restart_syscall=219
    }
    Passed, "identities, which the namespaces fix, and settings of the process" {
        getpid=39 gettid=186 getppid=110 getpgrp=111 getpgid=121 setpgid=109 getsid=124 setsid=112 getuid=102
        geteuid=107 getgid=104 getegid=108 getresuid=118 getresgid=120 getgroups=115 setuid=105 setgid=106
        setreuid=113 setregid=114 setresuid=117 setresgid=119 setgroups=116 setfsuid=122 setfsgid=123 capget=125
        uname=63 getrlimit=97 setrlimit=160 prlimit64=302 getpriority=140 setpriority=141 ioprio_get=252
        sched_getparam=143 sched_getscheduler=145 sched_getattr=315 sched_get_priority_max=146
        sched_get_priority_min=147 sched_rr_get_interval=148 set_tid_address=218 set_robust_list=273
        get_robust_list=274
    }
    Noted, "settings of the process and its memory" {
        prctl=157 arch_prctl=158 capset=126 ioprio_set=251 sched_setparam=142 sched_setscheduler=144 sched_setattr=314
        mlockall=151 mbind=237 set_mempolicy=238 set_mempolicy_home_node=450 pkey_mprotect=329 pkey_alloc=330
        pkey_free=331 shmget=29 shmctl=31
    }
    Unsupported, "waits that the supervisor cannot see" {
        msgget=68 msgsnd=69 msgrcv=70 msgctl=71 mq_open=240 mq_unlink=241 mq_timedsend=242 mq_timedreceive=243
        mq_notify=244 mq_getsetattr=245 io_uring_enter=426 io_uring_register=427 io_destroy=207 io_getevents=208
        io_pgetevents=333 io_submit=209 io_cancel=210 fanotify_mark=301
    }
    Unsupported, "tracing, sandboxes and mounts" {
        ptrace=101 process_vm_readv=310 process_vm_writev=311 process_madvise=440 process_mrelease=448 pidfd_getfd=438
        seccomp=317 personality=135 unshare=272 setns=308 open_tree=428 open_tree_attr=467 move_mount=429 fsopen=430
        fsconfig=431 fsmount=432 fspick=433 mount_setattr=442
    }
    Unsupported, "rare calls" {
        ustat=136 modify_ldt=154 set_thread_area=205 get_thread_area=211 remap_file_pages=216 uretprobe=335 uprobe=336
        lsm_get_self_attr=459 lsm_set_self_attr=460 lsm_list_modules=461 file_getattr=468 file_setattr=469
    }
};

/// Returns the name and the treatment of a call.
pub fn find(number: i64) -> (&'static str, Treatment) {
    for (treatment, _, calls) in SYSTEM_CALLS {
        if let Some((name, _)) = calls.iter().find(|(_, other)| *other == number) {
            return (name, *treatment);
        }
    }
    ("unknown", Refused(Errno::ENOSYS))
}

/// The requests of `ioctl` that interpreters make for each descriptor. They set nothing but its flags.
const FREQUENT_REQUESTS: [u64; 6] =
    [libc::TCGETS, libc::TCGETS2, libc::TIOCGWINSZ, libc::FIOCLEX, libc::FIONCLEX, libc::FIONBIO];

/// Returns whether a call has stopped only to be noted. `request` is its second argument.
pub fn is_only_noted(number: i64, request: u64) -> bool {
    static NOTED: LazyLock<Vec<i64>> = LazyLock::new(|| {
        let groups = SYSTEM_CALLS.iter().filter(|(treatment, ..)| *treatment == Noted);
        groups.flat_map(|(.., calls)| *calls).map(|(_, number)| *number).collect()
    });
    NOTED.contains(&number) || number == libc::SYS_ioctl && request as u32 != FIONREAD as u32
}

/// Returns the seccomp filter that stops a thread at each call that does not pass.
pub fn filter() -> BpfProgram {
    let passed = SYSTEM_CALLS.iter().filter(|(treatment, ..)| *treatment == Passed).flat_map(|(.., calls)| *calls);
    let mut rules: BTreeMap<_, _> = passed.map(|(_, number)| (*number, Vec::new())).collect();

    // These pass if one of their rules applies.
    let has = |argument, comparison, value| {
        SeccompCondition::new(argument, SeccompCmpArgLen::Dword, comparison, value).expect("a call has six arguments")
    };
    let rule = |conditions| SeccompRule::new(conditions).expect("a rule has a condition");
    let [write, code, shared, anonymous] =
        [PROT_WRITE, libc::PROT_EXEC, MAP_SHARED, MAP_ANONYMOUS].map(|flag| flag as u64);
    let harmless = vec![
        rule(vec![has(2, MaskedEq(write | code), 0)]),
        rule(vec![has(2, MaskedEq(code), 0), has(3, MaskedEq(shared), 0)]),
        rule(vec![has(3, MaskedEq(anonymous), anonymous)]),
    ];
    let frequent = Vec::from_iter(FREQUENT_REQUESTS.map(|request| rule(vec![has(1, Eq, request)])));
    rules.extend([(libc::SYS_mmap, harmless), (libc::SYS_ioctl, frequent)]);

    // Go's scheduler polls like this before each wait, which is a fifth of all calls of a server. The kernel knows the
    // answer. Other programs must stop, because they may poll in a loop that has no other call. They pass the
    // size of a set of signals, which Go leaves out.
    let poll_of_go = rule(vec![has(2, Eq, 128), has(3, Eq, 0), has(4, Eq, 0), has(5, Ne, 8)]);
    rules.insert(libc::SYS_epoll_pwait, vec![poll_of_go]);

    let filter = SeccompFilter::new(rules, SeccompAction::Trace(0), SeccompAction::Allow, TargetArch::x86_64);
    filter.and_then(BpfProgram::try_from).expect("a list of numbers is a valid filter")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_call_is_listed_once() {
        let mut numbers: Vec<i64> = SYSTEM_CALLS.iter().flat_map(|group| group.2).map(|call| call.1).collect();
        numbers.sort_unstable();
        assert_eq!(numbers, (0..=336).chain(424..=469).collect::<Vec<_>>());
    }
}
