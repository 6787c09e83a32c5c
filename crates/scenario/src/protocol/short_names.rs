//! Other names of protocols, for the registry and the schema.

use splitbrain_core::text::names::meant;

/// Other common names of protocols, and their full names.
pub const SHORT_NAMES: [(&str, &str); 12] = [
    ("2pc", "two-phase-commit"),
    ("3pc", "three-phase-commit"),
    ("consistent-hashing", "hash-ring"),
    ("consistent-hash", "hash-ring"),
    ("ring", "hash-ring"),
    ("dht", "hash-table"),
    ("distributed-hash-table", "hash-table"),
    ("basic-paxos", "paxos"),
    ("single-decree-paxos", "paxos"),
    ("multipaxos", "multi-paxos"),
    ("paxos-commit", "replicated-commit"),
    ("mapreduce", "map-reduce"),
];

/// Returns the name of the protocol that a user means.
pub fn protocol_meant<'a>(found: &str, protocols: &[&'a str]) -> Option<&'a str> {
    let dashed = found.replace(['_', ' '], "-");
    let full = SHORT_NAMES.iter().find(|(short, _)| short.eq_ignore_ascii_case(&dashed)).map(|(_, full)| *full);
    meant(found, protocols).or_else(|| meant(full.unwrap_or(&dashed), protocols))
}
