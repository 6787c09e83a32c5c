//! What programs say through the SDKs of Antithesis: assertions, the end of the set-up, and quiet periods.

use super::Server;
use crate::family::Fact;
use splitbrain_core::node::{Context, Digest, Nanos};
use splitbrain_core::programs::monitor::Obstacle;
use splitbrain_core::spec::sometimes::PropertyKind;
use splitbrain_host::assertions::{self, Assertion, Report};
use splitbrain_host::log::short;

/// Longer than the faults of any run of servers.
const QUIET_MAX: Nanos = Nanos::from_secs(365 * 24 * 3600);

impl Server {
    /// Handles a line of the report. A damaged one may have been a failure, so it ends the run.
    pub(super) fn read_report(&mut self, line: &str, cx: &mut Context<Self>) {
        if let Err(why) = self.interpret(line, cx) {
            let why = format!("has a program that reports `{}`: {why}", short(line));
            self.monitor.report(Obstacle::NoStart(format!("{} {why}", cx.id())));
            cx.fact(Fact::Undecided { why });
        }
    }

    fn interpret(&mut self, line: &str, cx: &mut Context<Self>) -> Result<(), String> {
        for report in assertions::read(line)? {
            match report {
                // A violation takes its name from the assertion.
                Report::Assertion(assertion) if assertion.name.trim().is_empty() => {
                    return Err("expected the name of the assertion in `message`".to_owned());
                }
                Report::Assertion(Assertion { name, kind, is_true, failure, .. }) => {
                    let failure = failure.map(|details| format!("fails this assertion{details}"));
                    self.assert(&name, kind, is_true, failure, cx);
                }
                Report::SetupComplete => self.shared.borrow_mut().is_setup_complete = true,
                Report::StopFaults(length) => cx.fact(Fact::Quiet { length: length.min(QUIET_MAX) }),
                Report::Other => cx.log(|| format!("reports {}", short(line))),
            }
        }
        Ok(())
    }

    /// Declares a check of the user, or gives its result. Only the first result of each sort becomes a fact.
    pub(super) fn assert(
        &mut self,
        name: &str,
        kind: PropertyKind,
        is_true: bool,
        failure: Option<String>,
        cx: &mut Context<Self>,
    ) {
        if self.asserted.insert(Digest::fingerprint(&(name, is_true, failure.is_some()))) {
            cx.fact(Fact::Asserted { name: name.to_owned(), kind, is_true, failure });
        }
    }
}
