//! Reports sweeps in the JUnit format, which most CI servers display.

use splitbrain_core::spec::escape::joined;
use splitbrain_scenario::VerdictKind;
use splitbrain_search::sweep::SweepReport;
use std::fmt::Write;

/// Formats one test case for each sweep. One that has not ended has no report, and counts as an error.
pub fn text(sweeps: &[(String, Option<SweepReport>)]) -> String {
    let reports = || sweeps.iter().filter_map(|(_, report)| report.as_ref());
    let failed = reports().filter(|report| report.verdict != VerdictKind::Pass).count();
    let unfinished = sweeps.len() - reports().count();
    let errors = if unfinished > 0 { format!(" errors=\"{unfinished}\"") } else { String::new() };

    let mut text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    let _ = writeln!(text, "<testsuite name=\"splitbrain\" tests=\"{}\" failures=\"{failed}\"{errors}>", sweeps.len());
    for (id, report) in sweeps {
        let _ = write!(text, "  <testcase classname=\"splitbrain\" name=\"{}\"", escaped(id));
        let Some(report) = report else {
            text.push_str(">\n    <error message=\"the sweep has ended before this scenario had a result\"/>\n");
            text.push_str("  </testcase>\n");
            continue;
        };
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
