//! The checks of the keys that the configurations of programs and servers share.

use splitbrain_core::node::Nanos;

/// The key of `config` that is wrong, and why.
pub type Invalid = (&'static str, String);

/// Each node has processes and namespaces, or reserves 4 GiB of addresses.
pub const NODES_MAX: u32 = 200;
/// A mask of processors is one word.
const PROCESSORS_MAX: u32 = 64;
/// Each round of write-back is a step, so shorter ones would fill the run.
const WRITE_BACK_MIN: Nanos = Nanos::from_millis(10);

pub fn require(holds: bool, key: &'static str, why: &str) -> Result<(), Invalid> {
    if holds { Ok(()) } else { Err((key, why.to_owned())) }
}

pub fn require_positive(key: &'static str, amount: u64) -> Result<(), Invalid> {
    require(amount > 0, key, "must be more than 0, found 0")
}

/// Checks the keys that describe a machine.
pub fn check_machine(processors: Option<u32>, patience: Nanos, sector: u32, write_back: Nanos) -> Result<(), Invalid> {
    if let Some(count) = processors.filter(|count| !(1..=PROCESSORS_MAX).contains(count)) {
        return Err(("processors", format!("must be between 1 and {PROCESSORS_MAX}, found {count}")));
    }
    if write_back < WRITE_BACK_MIN {
        return Err(("write_back", format!("must be at least {WRITE_BACK_MIN}, found {write_back}")));
    }
    require_positive("patience", patience.0)?;
    require_positive("sector", sector.into())
}
