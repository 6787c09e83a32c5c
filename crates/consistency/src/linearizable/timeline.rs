//! The order of the calls and returns of operations.

use crate::linearizable::model::Span;

/// Passes the call and the return of each operation that is not idle to `visit`, ordered by time and then by operation.
/// The flag is true for returns.
pub(super) fn in_order(spans: &[Span], idle: &[bool], mut visit: impl FnMut(u32, bool)) {
    let key = |time: u32, operation: usize| u64::from(time) << 32 | operation as u64;
    let (mut calls, mut returns) = (Vec::with_capacity(spans.len()), Vec::with_capacity(spans.len()));
    for (operation, (span, _)) in spans.iter().zip(idle).enumerate().filter(|(_, (_, is_idle))| !**is_idle) {
        calls.push(key(span.call, operation));
        if let Some(ret) = span.ret {
            returns.push(key(ret, operation));
        }
    }

    // The calls are usually in order already, so two sorts and a merge take less time than one sort.
    calls.sort_unstable();
    returns.sort_unstable();
    let mut returns = returns.as_slice();
    for call in calls {
        while let [ret, later @ ..] = returns
            && *ret < call
        {
            visit(*ret as u32, true);
            returns = later;
        }
        visit(call as u32, false);
    }
    returns.iter().for_each(|ret| visit(*ret as u32, true));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_the_same_time_the_lower_operation_comes_first_and_a_call_before_its_return() {
        let spans =
            [(3, Some(3)), (1, Some(3)), (0, None), (3, None), (2, Some(9))].map(|(call, ret)| Span { call, ret });
        let mut found = Vec::new();
        in_order(&spans, &[false, false, true, false, false], |operation, returns| found.push((operation, returns)));
        assert_eq!(found, [(1, false), (4, false), (0, false), (0, true), (1, true), (3, false), (4, true)]);
    }
}
