//! The peak memory of a process.

/// Returns the highest resident set size so far, in bytes, of the process with this id or of `self`. Returns 0 on other
/// systems than Linux.
pub fn peak_memory_of(process: &str) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let kilobytes = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next());
    kilobytes.map_or(0, |text| text.parse::<u64>().expect("the size is a number") * 1024)
}
