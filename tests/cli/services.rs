//! `check` on histories of watches and leases, and on final reads that name their nodes.

use crate::{file, splitbrain};

/// Checks operations of the form `f | argument | result`, one per second. The result `?` is unknown.
#[track_caller]
fn check(model: &str, operations: &[&str], violated: Option<&str>) {
    let mut text = String::new();
    for (process, operation) in operations.iter().enumerate() {
        let [f, argument, result] = operation.split(" | ").collect::<Vec<_>>()[..] else { panic!("{operation}") };
        let end = if result == "?" { ("info", argument) } else { ("ok", result) };
        for (step, (kind, value)) in [("invoke", argument), end].into_iter().enumerate() {
            let time = process as u64 * 1_000_000_000 + step as u64;
            text += &format!("{{:process {process} :time {time} :type :{kind} :f :{f} :key \"k\" :value {value}}}\n");
        }
    }

    let ran = splitbrain(&["check", &file(&format!("service-{model}"), &text), "--model", model]);
    let is_right = ran.code == i32::from(violated.is_some()) && ran.out.contains(violated.unwrap_or("holds"));
    assert!(is_right, "{text}{}{}", ran.out, ran.err);
}

#[test]
fn a_watch_delivers_each_change_once_and_in_order() {
    let changes = ["change | 10 | 1", "change | 20 | 2", "change | nil | 3", "change | 40 | ?"];
    for (batch, violated) in [
        (r#":from 1 :events [[1 "k" 10] [2 "k" 20] [3 "k" nil]]"#, None),
        (r#":from 3 :events [[3 "k" nil] [4 "k" 40]]"#, None),
        (r#":from 1 :events [[1 "k" 10]]"#, None),
        (":from 1 :resumed true :compacted 3 :events []", None),
        (r#":from 1 :events [[1 "k" 10] [3 "k" nil]]"#, Some("watch-complete")),
        (r#":from 1 :resumed true :events [[2 "k" 20]]"#, Some("watch-resumable")),
        (r#":from 1 :events [[1 "k" 10] [1 "k" 10]]"#, Some("watch-unique")),
        (r#":from 1 :events [[2 "k" 20] [1 "k" 10]]"#, Some("watch-ordered")),
        (r#":from 4 :events [[4 "k" 99]]"#, Some("watch-genuine")),
    ] {
        check("watch", &[&changes[..], &[&format!(r#"watch | "c1" | {{{batch}}}"#)]].concat(), violated);
    }

    check("watch", &[changes[0], r#"final-read | "c1" | {:from 1 :events []}"#], Some("watch-complete"));
    check("watch", &[changes[1], changes[0]], Some("revision-rises"));
}

#[test]
fn a_lease_excludes_others_until_it_may_have_ended() {
    let call =
        |f: &str, holder: u32, ttl: u32, result: &str| format!("{f} | {{:holder {holder} :ttl_ms {ttl}}} | {result}");
    let (short, long, next) =
        (call("acquire", 1, 900, "5"), call("acquire", 1, 9000, "5"), call("acquire", 2, 900, "6"));

    check("lease", &[&short, &next], None);
    check("lease", &[&long, &next], Some("mutual-exclusion"));
    check("lease", &[&long, &call("release", 1, 0, "?"), &next], None);
    check("lease", &[&short, &call("renew", 1, 9000, "true"), &next], Some("mutual-exclusion"));
    check("lease", &[&short, &call("renew", 1, 9000, "?"), &next], None);

    check("lease", &[&short, &call("renew", 1, 900, "false")], None);
    check("lease", &[&long, &call("renew", 1, 900, "false")], Some("lease-kept"));
    check("lease", &[&short, &call("acquire", 2, 900, "5")], Some("fencing"));
}

#[test]
fn only_the_last_final_read_of_each_node_must_agree() {
    let begun = ["add | 1 | 1", "add | 2 | ?", r#"final-read | "n1" | [1 2]"#, r#"final-read | "n2" | []"#];
    for (last, violated) in [("[2 1]", None), ("[1]", Some("violated")), ("[2]", Some("violated"))] {
        check("set", &[&begun[..], &[&format!(r#"final-read | "n2" | {last}"#)]].concat(), violated);
    }

    let counted = ["add | 1 | 1", "add | 2 | ?", r#"final-read | "n1" | 3"#, r#"final-read | "n2" | 1"#];
    check("counter", &counted, Some("n1 and n2 disagree"));
}
