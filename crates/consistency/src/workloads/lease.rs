//! A lock that expires, with fencing tokens (Gray & Cheriton 1989; Burrows 2006, section 2.4).
//!
//! `acquire`, `renew` and `release` have the value `{:holder 7, :ttl_ms 4000}`, with a new holder for each `acquire`.
//! That returns a token or false, and `renew` returns whether the holder still has the lock. Each success promises the
//! lock for `ttl_ms` from its call, unless the holder releases it. The service may expire it at any later time.

use super::report::{Operations, Report, expected, require_rising};
use crate::history::{BadLine, Operation, Value};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::Nanos;

#[derive(Default)]
struct Holder<'h> {
    promises: Vec<Promise<'h>>,
    /// The call of its first release that can have had an effect.
    released: Option<u32>,
}

struct Promise<'h> {
    index: usize,
    by: &'h Operation,
    until: i64,
}

struct Grant<'h> {
    index: usize,
    by: &'h Operation,
    holder: &'h Value,
    token: i64,
}

impl Holder<'_> {
    /// Returns the longest of some promises that is valid at the end of an operation, with the time that it has left.
    fn valid_at(&self, end: &Operation, counts: impl Fn(&Operation) -> bool) -> Option<(usize, String)> {
        if self.released.is_some_and(|released| Some(released) < end.ret) {
            return None;
        }
        let longest = self.promises.iter().filter(|promise| counts(promise.by)).max_by_key(|promise| promise.until)?;
        let now = end.end_time.filter(|now| *now < longest.until)?;
        Some((longest.index, Nanos(longest.until.abs_diff(now)).rounded()))
    }
}

pub(super) fn check(all: &Operations, report: &mut Report) -> Result<(), BadLine> {
    let (mut holders, mut grants, mut denials) = (Lookup::<&Value, Holder>::new(), Vec::new(), Vec::new());
    for &(index, by) in all.iter().filter(|(_, operation)| !operation.has_failed()) {
        let holder = by.asked.get("holder").ok_or_else(|| expected(by, &by.asked, "a map with a `holder`"))?;
        let known = holders.entry(holder).or_default();
        match (by.f.as_str(), by.result()) {
            ("release", _) => _ = known.released.get_or_insert(by.call),
            (_, None) | ("acquire", Some(Value::Bool(false) | Value::Nil)) => {}
            ("acquire", Some(Value::Int(token))) => {
                known.promises.push(promise(index, by)?);
                grants.push(Grant { index, by, holder, token: *token });
            }
            ("acquire", Some(other)) => return Err(expected(by, other, "a token or false")),
            (_, Some(Value::Bool(true))) => known.promises.push(promise(index, by)?),
            (_, Some(Value::Bool(false))) => denials.push((index, by, holder)),
            (_, Some(other)) => return Err(expected(by, other, "true or false")),
        }
    }
    report.count("grants", grants.len());
    require_rising(&grants.iter().map(|grant| (grant.index, grant.by)).collect::<Vec<_>>(), "fencing", "token", report);

    for (index, denial, holder) in denials {
        if let Some((promise, left)) = holders.entry(holder).or_default().valid_at(denial, |by| by.precedes(denial)) {
            report.note("lease-kept", &[promise, index], || format!("a lease is gone {left} before its time"));
        }
    }

    // Of the grants with greater tokens, the one that ended first is the hardest to explain.
    grants.sort_by_key(|grant| std::cmp::Reverse(grant.token));
    let mut successor: Option<&Grant> = None;
    for pair in grants.windows(2) {
        let (next, grant) = (&pair[0], &pair[1]);
        let first = *successor.insert(successor.filter(|known| known.by.ret < next.by.ret).unwrap_or(next));
        if next.token == grant.token {
            report.note("fencing", &[grant.index, next.index], || format!("two holders have the token {}", next.token));
        } else if let Some((promise, left)) = holders.entry(grant.holder).or_default().valid_at(first.by, |_| true) {
            let sentence = || format!("a lock gets a new holder {left} before the lease of the last one ends");
            report.note("mutual-exclusion", &[grant.index, promise, first.index], sentence);
        }
    }
    Ok(())
}

fn promise(index: usize, by: &Operation) -> Result<Promise<'_>, BadLine> {
    let ttl = by.asked.get("ttl_ms").and_then(Value::int);
    let ttl = ttl.ok_or_else(|| expected(by, &by.asked, "an integer in `ttl_ms`"))?;
    let untimed = || BadLine { line: by.line, message: "found no time, expected the times of a lease".to_owned() };
    let called = by.end_time.and(by.time).ok_or_else(untimed)?;
    Ok(Promise { index, by, until: called.saturating_add(ttl.saturating_mul(1_000_000)) })
}
