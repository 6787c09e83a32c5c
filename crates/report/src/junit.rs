//! Reports sweeps in the JUnit format, which most CI servers display.

use splitbrain_core::spec::escape::joined;
use splitbrain_scenario::VerdictKind;
use splitbrain_search::sweep::SweepReport;
use std::fmt::Write;

/// Formats one test case for each sweep.
pub fn text(sweeps: &[(String, SweepReport)]) -> String {
    let failed = sweeps.iter().filter(|(_, report)| report.verdict != VerdictKind::Pass).count();
    let mut text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    let _ = writeln!(text, "<testsuite name=\"splitbrain\" tests=\"{}\" failures=\"{failed}\">", sweeps.len());
    for (id, report) in sweeps {
        let _ = write!(text, "  <testcase classname=\"splitbrain\" name=\"{}\"", escaped(id));
        if report.verdict == VerdictKind::Pass {
            text.push_str("/>\n");
            continue;
        }
        let _ = write!(text, ">\n    <failure message=\"{}\">", escaped(&report.verdict.to_string()));
        let shortest = report.failures.iter().map(|group| {
            let seen = group.evidence.first().map_or(String::new(), |evidence| format!(": {evidence}"));
            format!("{}{seen} (shortest with seed {})", group.cause, group.shortest)
        });
        let lines: Vec<String> = report.reasons.iter().cloned().chain(shortest).collect();
        let _ = writeln!(text, "{}</failure>\n  </testcase>", escaped(joined(lines).trim_end()));
    }
    text + "</testsuite>\n"
}

/// Escapes a text for XML. Control characters are not allowed there.
pub(crate) fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        match character {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\n' => escaped.push('\n'),
            other if other.is_control() => escaped.push('\u{fffd}'),
            other => escaped.push(other),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    #[test]
    fn texts_are_escaped() {
        assert_eq!(super::escaped("a < \"b\" & c\u{7}\n"), "a &lt; &quot;b&quot; &amp; c\u{fffd}\n");
    }
}
