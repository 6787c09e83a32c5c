//! Formats the errors of a scenario like those of rustc: with the line, and a marker below the error.

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use splitbrain_core::text::escape;
use splitbrain_scenario::{Problem, ProblemKind, ScenarioError};
use std::ops::Range;

/// The maximum number of errors shown.
const SHOWN: usize = 20;
/// The maximum length of a line shown, in bytes. For a longer line only the position is given.
const LINE_MAX: usize = 10_000;
/// The start of a hint at the end of a message.
const HINT: &str = "; did you mean ";

/// Formats all errors, one after another. `styled` adds terminal colours.
pub fn text(error: &ScenarioError, styled: bool) -> String {
    let renderer = if styled { Renderer::styled() } else { Renderer::plain() };
    let mut parts: Vec<String> =
        error.problems.iter().take(SHOWN).map(|problem| one(error, problem, &renderer)).collect();
    let (count, origin) = (error.problems.len(), escape::line(&error.origin));
    if count > SHOWN {
        parts.push(format!("error: {count} problems in {origin}, {} of them not shown", count - SHOWN));
    } else if count > 1 {
        parts.push(format!("error: {count} problems in {origin}"));
    }
    parts.join("\n\n")
}

fn one(error: &ScenarioError, problem: &Problem, renderer: &Renderer) -> String {
    let (origin, message) = (escape::line(&error.origin), problem.to_string());
    let mut lines = message.split(escape::QUOTE);
    let first = lines.next().unwrap_or_default();
    let help = String::from_iter(lines.map(|line| format!("\n  {line}")));

    // A log must follow its sentence.
    let quotes_log = problem.kind == ProblemKind::NoStart;
    let (first, help) = if quotes_log { (message.as_str(), String::new()) } else { (first, help) };

    let place = error.text.as_deref().zip(problem.at.clone());
    let Some((text, at)) = place else { return format!("error: {origin}: {first}{help}") };
    let (line, column) = error.position(problem).unwrap_or((1, 1));
    let (title, hint) = match first.split_once(HINT) {
        Some((title, hint)) => (title, format!("did you mean {hint}")),
        None => (first, String::new()),
    };
    let (shown, within) = line_of(text, at);
    if shown.len() > LINE_MAX {
        return format!("error: {first}\n --> {origin}:{line}:{column}{help}");
    }
    let (shown, within) = escaped(shown, within);
    let mark = AnnotationKind::Primary.span(within);
    let mark = if hint.is_empty() { mark } else { mark.label(hint) };
    let snippet = Snippet::source(shown.as_str()).line_start(line).path(origin.as_ref()).annotation(mark);
    renderer.render(&[Group::with_title(Level::ERROR.primary_title(title)).element(snippet)]) + &help
}

/// Escapes a line for the terminal, and adjusts the range. Tabs remain, and the renderer replaces them with spaces.
fn escaped(line: &str, within: Range<usize>) -> (String, Range<usize>) {
    let safe = |part: &str| escape::lines(part).into_owned();
    let [before, marked, behind] = [&line[..within.start], &line[within.clone()], &line[within.end..]].map(safe);
    let within = before.len()..before.len() + marked.len();
    (before + &marked + &behind, within)
}

/// Returns the line in which a range starts, and the part of the range within that line.
fn line_of(text: &str, at: Range<usize>) -> (&str, Range<usize>) {
    let begin = text[..at.start].rfind('\n').map_or(0, |end| end + 1);
    let end = text[at.start..].find('\n').map_or(text.len(), |length| at.start + length);
    let line = text[begin..end].trim_end_matches('\r');
    let first = (at.start - begin).min(line.len());
    let mut last = (at.end - begin).clamp(first, line.len());
    while !line.is_char_boundary(last) {
        last += 1;
    }
    (line, first..last)
}
