//! Finds names as users write them, and describes unknown ones with a suggestion.

/// Returns the allowed name that equals `found`, or else the only one that differs in the case of its letters.
pub fn meant<'a>(found: &str, allowed: &[&'a str]) -> Option<&'a str> {
    let alike: Vec<&str> = allowed.iter().copied().filter(|name| name.eq_ignore_ascii_case(found)).collect();
    let is_clear = alike.iter().all(|name| *name == alike[0]);
    alike.into_iter().find(|name| is_clear || *name == found)
}

/// Returns a regular expression for a name with letters of any case, without anchors. JSON Schema has no flag for that.
pub fn any_case(name: &str) -> String {
    let mut pattern = String::new();
    for c in name.chars() {
        if c.is_ascii_alphabetic() {
            pattern.extend(['[', c.to_ascii_lowercase(), c.to_ascii_uppercase(), ']']);
        } else {
            pattern.extend("\\^$.|?*+()[]{}".contains(c).then_some('\\').into_iter().chain([c]));
        }
    }
    pattern
}

/// Terms of textbooks and other tools, and the names that they may mean here.
const SYNONYMS: &[(&[&str], &[&str])] = &[
    (&["n", "replication_factor", "replication", "replicas", "copies"], &["copies", "replicas"]),
    (&["r", "read_quorum"], &["reads"]),
    (&["w", "write_quorum"], &["writes"]),
    (&["vnodes", "tokens", "points"], &["virtual_nodes"]),
    (&["proposers", "acceptors", "learners"], &["roles"]),
    (&["timeout", "prepare_timeout"], &["vote_timeout", "patience", "election_timeout"]),
    (&["delay", "rtt", "jitter", "time_to_decide", "response_time"], &["latency"]),
    (&["reorder", "reordering", "fifo"], &["order"]),
    (&["read_ratio", "write_ratio"], &["mix"]),
    (&["slow_disk"], &["disk-slow"]),
    (&["rate"], &["arrivals"]),
    (&["check", "checks", "invariants"], &["expect", "holds"]),
    (&["lost", "wiped"], &["empty"]),
    (&["downtime", "outage"], &["unavailable"]),
    (&["election_time"], &["leaderless"]),
    (&["keys_moved"], &["moved"]),
    (&["load", "balance", "load_balance", "load_imbalance"], &["imbalance"]),
    (&["blocked", "blocking", "blocking_time", "blocked_time"], &["in-doubt"]),
    (&["ballots"], &["rounds"]),
];

/// Returns the allowed name that is most similar to `found`, or `None` if none is similar enough.
pub fn nearest<'a>(found: &str, allowed: &[&'a str]) -> Option<&'a str> {
    let plain = found.to_ascii_lowercase().replace('-', "_");
    let synonyms = SYNONYMS.iter().filter(|(others, _)| others.contains(&plain.as_str())).flat_map(|(_, ours)| *ours);
    if let Some(name) = synonyms.filter_map(|ours| meant(ours, allowed)).next() {
        return Some(name);
    }

    let likeness = |name: &str| strsim::jaro_winkler(&found.to_ascii_lowercase(), &name.to_ascii_lowercase());
    let best = allowed.iter().copied().max_by(|a, b| likeness(a).total_cmp(&likeness(b)))?;
    (likeness(best) > 0.8).then_some(best)
}

/// Returns an error message that lists the allowed names and suggests a similar one. `what` is the kind of the name,
/// such as `fact`.
pub fn unknown(what: &str, name: &str, allowed: &[&str]) -> String {
    if allowed.is_empty() {
        return format!("unknown {what} `{name}`: there are none");
    }
    let hint = nearest(name, allowed).map_or(String::new(), |nearest| format!("; did you mean `{nearest}`?"));
    format!("unknown {what} `{name}`, expected one of {}{hint}", allowed.join(", "))
}

/// Returns the allowed name from which `found` differs by one slip of the fingers, after its first letter. A word that
/// is merely similar may mean something else: `block` is no `clock`.
pub fn slip_of<'a>(found: &str, allowed: &[&'a str]) -> Option<&'a str> {
    allowed.iter().copied().find(|name| name.get(..1) == found.get(..1) && strsim::osa_distance(found, name) == 1)
}
