//! Checks the exit code 70. No input causes an internal error, so no transcript can.

use splitbrain_cli::{Bundle, main_with_bundle};
use std::env;
use std::process::{Command, ExitCode};

const IS_CHILD: &str = "SPLITBRAIN_TEST_IS_CHILD";

#[test]
fn a_panic_outside_a_run_is_an_internal_error() {
    // The command line sets signal handlers and the panic hook, so it needs its own process.
    if env::var_os(IS_CHILD).is_none() {
        let mut child = Command::new(env::current_exe().unwrap());
        let output = child.args(["internal_error::", "--nocapture"]).env(IS_CHILD, "1").output().unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success() && stderr.contains("splitbrain itself failed"), "{stderr}");
        return;
    }

    let mut entry = splitbrain_echo::entries().remove(0);
    entry.config_schema = || panic!("this schema always fails");
    let code = main_with_bundle(&[entry], &Bundle::default(), vec!["splitbrain".into(), "schema".into()]);
    assert_eq!(code, ExitCode::from(70));
}
