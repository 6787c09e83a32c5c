//! The keys that the configurations of programs and servers share, and their checks.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_core::programs::host::is_inherited;
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};

pub type Environment = SortedMap<OsString, OsString>;

/// What programs see instead of the host's own state. A failure file sets these to what it has recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct HostConfig {
    /// The processor. Choose `real` for a program that needs AES or AVX-512.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu: Option<CpuChoice>,
    /// Values that replace the user's variables before programs inherit them. `null` removes one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub variables: BTreeMap<String, Option<String>>,
    /// The ID of the user. Default: your own, but servers run as `nobody` instead of root.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<u32>,
    /// The same for the group.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<u32>,
    /// The limit of open files, as far as the host allows it. Default: 4096.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub open_files: Option<u64>,
    /// The same for the stack, in bytes. Default: 8 MiB.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stack: Option<u64>,
    /// The file that the command `splitbrain` means. Default: the running program.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub splitbrain: Option<String>,
}

/// The processor that programs see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CpuChoice {
    /// One of the level x86-64-v3, if the host has that level and CPUID faulting. This is the default.
    Simulated,
    /// That of the host.
    Real,
}

impl HostConfig {
    pub fn is_empty(&self) -> bool {
        *self == HostConfig::default()
    }

    /// Returns the variables that every native program starts with. Any other one of the user could be a secret.
    pub fn inherited(&self) -> Environment {
        let is_needed = |(name, _): &(OsString, OsString)| is_inherited(&name.to_string_lossy());
        let mut variables: Environment = std::env::vars_os().filter(is_needed).collect();

        for (name, value) in &self.variables {
            match value {
                Some(value) => variables.insert(name.into(), value.into()),
                None => variables.remove(OsStr::new(name)),
            };
        }
        variables
    }

    pub fn check(&self) -> Result<(), Invalid> {
        let is_valid = |(name, value): (&String, &Option<String>)| {
            !name.is_empty() && !name.contains(['=', '\0']) && value.as_ref().is_none_or(|text| !text.contains('\0'))
        };
        require(
            self.variables.iter().all(is_valid),
            "host.variables",
            "expected names without `=`, and no null character",
        )?;

        for (key, id) in [("host.user", self.user), ("host.group", self.group)] {
            require(id != Some(u32::MAX), key, "found 4294967295, which is no ID")?;
        }
        for (key, limit, least) in [("host.open_files", self.open_files, 16), ("host.stack", self.stack, 1 << 17)] {
            require(limit.is_none_or(|limit| limit >= least), key, &format!("must be at least {least}"))?;
        }
        Ok(())
    }
}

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
