//! Finds out how much memory the machine has.

use splitbrain_engine::run::memory;
use splitbrain_engine::units::Size;
use sysinfo::{MemoryRefreshKind, System};

/// Returns `None` where the system does not tell.
fn system() -> Option<System> {
    let mut system = System::new().ok()?;
    system.refresh_memory_specifics(MemoryRefreshKind::nothing().with_ram());
    Some(system).filter(|system| system.total_memory() > 0)
}

/// Keeps the process within the memory of its machine, or of its container.
pub(crate) fn limit_process() {
    if let Some(system) = system() {
        let of_container = system.cgroup_limits().map_or(u64::MAX, |limits| limits.total_memory);
        memory::limit_process(Size(system.total_memory().min(of_container)));
    }
}

/// Returns half of the free memory, in whole megabytes.
pub(crate) fn half_of_free() -> Size {
    const MEGABYTE: u64 = 1_000_000;
    const UNKNOWN: u64 = 2_000 * MEGABYTE;
    let available = system().and_then(|system| {
        let free = Some(system.available_memory()).filter(|free| *free > 0)?;
        Some(system.cgroup_limits().map_or(free, |limits| free.min(limits.free_memory.max(MEGABYTE))))
    });
    let free = available.unwrap_or(UNKNOWN);
    let free = address_space().map_or(free, |space| free.min(space));
    Size((free / 2 / MEGABYTE).max(1) * MEGABYTE)
}

/// Returns the limit for the address space of this process (`ulimit -v`), if there is one and the system reports it.
fn address_space() -> Option<u64> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    let line = limits.lines().find_map(|line| line.strip_prefix("Max address space"))?;
    line.split_whitespace().next()?.parse().ok()
}
