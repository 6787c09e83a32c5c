//! Error messages about unknown names, with a suggestion.

/// Returns the allowed name that is most similar to `found`, or `None` if none is similar enough.
pub fn nearest<'a>(found: &str, allowed: &[&'a str]) -> Option<&'a str> {
    let likeness = |name: &str| strsim::jaro_winkler(found, name);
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
