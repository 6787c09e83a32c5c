//! Tests clusters of actors: one trait, and closures as checks.

mod counter;
mod election;
mod liveness;
mod register;
mod requests;

#[expect(dead_code, reason = "a program's main")]
#[path = "../../../examples/gossip.rs"]
mod gossip;
#[path = "../../../crates/cli/templates/lib.rs"]
mod template;

use splitbrain::simple::{Failure, FailureKind, Passed};

/// Returns the failure, which must be of this kind and about this check.
#[track_caller]
fn failure(result: Result<Passed, Box<Failure>>, kind: FailureKind, check: Option<&str>) -> Box<Failure> {
    let failure = result.expect_err("the test fails");
    assert_eq!((failure.kind, failure.check.as_deref()), (kind, check), "{failure}");
    failure
}
