//! What the instruction `cpuid` answers. Programs see these answers only on hosts with CPUID faulting.
//!
//! The fixed processor has the level x86-64-v3 of the psABI. It lacks AES, like that level: Go would choose its hash
//! function by it, and with that the order of its maps. The leaves are those of Intel's manual, volume 2A, table 3-8.

use splitbrain_core::programs::host::FIXED_CPU;
use std::arch::x86_64::{__cpuid_count, CpuidResult};
use std::sync::LazyLock;

/// SSE3, PCLMULQDQ, SSSE3, FMA, CMPXCHG16B, SSE4.1, SSE4.2, MOVBE, POPCNT, XSAVE, OSXSAVE, AVX and F16C.
const FEATURES_ECX: u32 = bits(&[0, 1, 9, 12, 13, 19, 20, 22, 23, 26, 27, 28, 29]);
/// All of the first x86-64 processors, up to SSE2.
pub const FEATURES_EDX: u32 = 0x078b_fbff;
/// BMI1, AVX2 and BMI2.
const STRUCTURED_EBX: u32 = bits(&[3, 5, 8]);
/// LAHF and LZCNT.
const EXTENDED_ECX: u32 = bits(&[0, 5]);
/// SYSCALL, NX, RDTSCP and long mode.
const EXTENDED_EDX: u32 = bits(&[11, 20, 27, 29]);
/// Only a hint that `rep movsb` is quick, so the host need not have it.
const ERMS: u32 = bits(&[9]);

const XSAVE_LEAF: u32 = 0xd;
const EXTENDED: u32 = 0x8000_0000;

const fn bits(numbers: &[u32]) -> u32 {
    match numbers {
        [] => 0,
        [first, rest @ ..] => 1 << *first | bits(rest),
    }
}

static HOST: LazyLock<String> = LazyLock::new(|| std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default());

fn of_host(key: &str) -> &'static str {
    let value = HOST.lines().find_map(|line| line.strip_prefix(key)?.split_once(':'));
    value.map_or("", |(_, value)| value.trim())
}

/// Whether this host can show the fixed processor, and execute all its instructions.
static CAN_FIX: LazyLock<bool> = LazyLock::new(|| {
    let has = |real: u32, needed: u32| real & needed == needed;
    of_host("flags").split(' ').any(|flag| flag == "cpuid_fault")
        && has(__cpuid_count(1, 0).ecx, FEATURES_ECX)
        && has(__cpuid_count(7, 0).ebx, STRUCTURED_EBX)
        && has(__cpuid_count(EXTENDED + 1, 0).ecx, EXTENDED_ECX)
});

/// The processor that programs see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cpu {
    /// The same one on every host.
    Fixed,
    /// That of the host, without `rdrand`, `rdseed`, `rdpid` and the number of the core.
    Real,
}

impl Cpu {
    /// Returns the fixed processor if the host allows it.
    pub fn usual() -> Cpu {
        if *CAN_FIX { Cpu::Fixed } else { Cpu::Real }
    }

    /// Returns its name for a failure file.
    pub fn name(self) -> &'static str {
        if self == Cpu::Fixed { FIXED_CPU } else { of_host("model name") }
    }

    /// Returns `eax`, `ebx`, `ecx` and `edx`.
    pub(crate) fn cpuid(self, leaf: u32, subleaf: u32) -> [u32; 4] {
        // `xsave` runs on the real processor, so programs must know the real size of its area.
        if self == Cpu::Fixed && leaf != XSAVE_LEAF {
            return fixed(leaf, subleaf);
        }

        let CpuidResult { eax, ebx, ecx, edx } = __cpuid_count(leaf, subleaf);
        match (leaf, subleaf) {
            (1, _) => [eax, ebx & 0x00ff_ffff, ecx & !(1 << 30), edx],
            (7, 0) => [eax, ebx & !(1 << 18), ecx & !(1 << 22), edx],
            (0xb | 0x1f, _) => [eax, ebx, ecx, 0],
            _ => [eax, ebx, ecx, edx],
        }
    }
}

fn fixed(leaf: u32, subleaf: u32) -> [u32; 4] {
    let word = u32::from_le_bytes;
    match (leaf, subleaf) {
        (0, _) => [XSAVE_LEAF, word(*b"Genu"), word(*b"ntel"), word(*b"ineI")],
        // The signature of Haswell, and cache lines of 64 bytes.
        (1, _) => [0x0003_06c3, 0x0001_0800, FEATURES_ECX, FEATURES_EDX],
        // Leaf 4 has the caches: 32 KiB each for data and code, 256 KiB, and 8 MiB.
        (2, _) => [0x0000_ff01, 0, 0, 0],
        (4, 0) => [0x121, 0x01c0_003f, 0x3f, 0],
        (4, 1) => [0x122, 0x01c0_003f, 0x3f, 0],
        (4, 2) => [0x143, 0x01c0_003f, 0x1ff, 0],
        (4, 3) => [0x163, 0x03c0_003f, 0x1fff, 0],
        (7, 0) => [0, STRUCTURED_EBX | ERMS, 0, 0],
        // One thread in one core.
        (0xb, 0) => [0, 1, 0x100, 0],
        (0xb, 1) => [0, 1, 0x201, 0],
        (0xb, _) => [0, 0, subleaf & 0xff, 0],
        (EXTENDED, _) => [EXTENDED + 8, 0, 0, 0],
        (0x8000_0001, _) => [0, 0, EXTENDED_ECX, EXTENDED_EDX],
        (0x8000_0002, _) => [word(*b"simu"), word(*b"late"), word(*b"d\0\0\0"), 0],
        (0x8000_0006, _) => [0, 0, 0x0100_6040, 0],
        // The time stamp counter runs evenly, and addresses have 39 and 48 bits.
        (0x8000_0007, _) => [0, 0, 0, 1 << 8],
        (0x8000_0008, _) => [0x3027, 0, 0, 0],
        _ => [0; 4],
    }
}
