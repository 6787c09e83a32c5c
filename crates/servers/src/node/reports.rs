//! What programs say through the SDKs of Antithesis: assertions, the end of the set-up, and quiet periods.

use super::Server;
use crate::family::Fact;
use serde::Deserialize;
use serde_json::{Map, Value};
use splitbrain_core::node::monitor::Obstacle;
use splitbrain_core::node::{Context, Digest, Nanos};
use splitbrain_core::spec::sometimes::PropertyKind;
use splitbrain_host::assertions::Assertion;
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
        let keys: Map<String, Value> =
            serde_json::from_str(line).map_err(|why| format!("expected a JSON object ({why})"))?;
        for (key, value) in &keys {
            match key.as_str() {
                "antithesis_assert" => {
                    let assertion = Assertion::deserialize(value).map_err(|why| format!("invalid assertion: {why}"))?;
                    if assertion.message.trim().is_empty() {
                        return Err("expected the name of the assertion in `message`".to_owned());
                    }
                    let failure = assertion.failure().map(|details| format!("fails this assertion{details}"));
                    self.assert(&assertion.message, assertion.kind(), assertion.is_true(), failure, cx);
                }
                "antithesis_setup" if value["status"] == "complete" => {
                    self.shared.borrow_mut().is_setup_complete = true
                }
                "antithesis_setup" => return Err("expected `complete` in `status`".to_owned()),
                "stop_faults" => {
                    let seconds = value.as_str().and_then(|seconds| format!("{seconds}s").parse::<Nanos>().ok());
                    let length = seconds.ok_or("expected a number of seconds after `$ANTITHESIS_STOP_FAULTS`")?;
                    cx.fact(Fact::Quiet { length: length.min(QUIET_MAX) });
                }
                _ if key == "assert_type" || value.get("assert_type").is_some() => {
                    return Err("expected an assertion under the key `antithesis_assert`".to_owned());
                }
                // Events, guidance and the version of the SDK.
                _ => cx.log(|| format!("reports {}", short(line))),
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
