//! The texts of an inspection.

use splitbrain_core::node::NodeId;
use splitbrain_core::programs::inspection::{Core, Findings, Point};
use splitbrain_core::text::escape::{QUOTE, joined};
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_report::text::run::quoted;
use splitbrain_report::text::table::{count, number};
use splitbrain_report::text::trace::seconds;
use std::path::Path;

/// The number of frames and of unsynced changes that the report shows. The files have all.
const SHOWN: usize = 10;
pub(super) const STACKS: &str = "stacks.txt";

fn point(Point { time, step }: Point) -> String {
    format!("step {}, at {}s", number(step), seconds(time))
}

pub(super) fn lines(nodes: &[NodeId], findings: &Findings, whole: Option<&Summary>, folder: &Path) -> Vec<String> {
    let mut lines = vec![Sheet::line("stopped", format!("after {}", point(findings.end)))];
    let first_line = |text: &str| text.split(QUOTE).next().unwrap_or_default().to_owned();
    lines.extend(match whole.map(|summary| &summary.ending) {
        Some(Ending::Violated(it)) => {
            Some(Sheet::line("violation", format!("{}: {}", it.invariant, first_line(&it.evidence))))
        }
        Some(Ending::Stalled(reasons)) => Some(Sheet::line("stalled", first_line(&reasons.join("; ")))),
        Some(Ending::Undecided(why)) => Some(Sheet::line("undecided", first_line(why))),
        Some(Ending::Completed | Ending::Unplayable(_)) | None => None,
    });

    for &node in nodes {
        let own = folder.join(node.to_string());
        lines.extend([String::new(), Sheet::line(&node.to_string(), own.display())]);
        lines.extend(files(node, findings));
        let runs = cores_of(node, findings).any(|core| !core.is_driver && core.end.is_none());
        lines.extend((!runs).then(|| Sheet::item("process", "no server runs at this moment")));
        lines.extend(cores_of(node, findings).flat_map(|core| process(core, &own)));
    }
    lines
}

fn files(node: NodeId, findings: &Findings) -> Vec<String> {
    if findings.booted.contains(&node) {
        return vec![Sheet::item("files", "the node is down; `files` and `disk` have what its next start finds")];
    }

    let unsynced = Vec::from_iter(findings.unsynced.iter().filter(|(owner, _)| *owner == node).map(|(_, what)| what));
    let mut lines =
        vec![Sheet::item("files", "`files` has what programs see, and `disk` what a power failure cannot take")];
    lines.extend(unsynced.iter().take(SHOWN).map(|what| Sheet::item("unsynced", what)));
    lines.extend((unsynced.len() > SHOWN).then(|| Sheet::line("", format!("and {} more", unsynced.len() - SHOWN))));
    lines
}

fn cores_of(node: NodeId, findings: &Findings) -> impl Iterator<Item = &Core> {
    findings.cores.iter().filter(move |core| core.node == node)
}

fn heading(core: &Core) -> String {
    let name = core.executable.file_name().unwrap_or_default().to_string_lossy();
    let state = match &core.end {
        Some((at, how)) => format!("{how} after step {}, at {}s", number(at.step), seconds(at.time)),
        None => format!("has {}", count(core.stacks.len() as u64, "thread")),
    };
    format!("{} ({name}) {state}", core.process)
}

/// Shows the first thread, which is the one that has crashed or been struck.
fn process(core: &Core, folder: &Path) -> Vec<String> {
    if core.is_driver {
        return vec![Sheet::item("driver", format!("{}: `{}`", heading(core), core.name))];
    }

    let mut lines = vec![Sheet::item("process", heading(core))];
    if let Some([thread, frames @ ..]) = core.stacks.first().map(Vec::as_slice) {
        lines.push(Sheet::line("", thread));
        lines.extend(frames.iter().take(SHOWN).map(|frame| Sheet::line("", format!("  {frame}"))));
        let is_partial = frames.len() > SHOWN || core.stacks.len() > 1;
        lines.extend(is_partial.then(|| Sheet::line("", format!("`{STACKS}` has all threads and frames"))));
    }
    lines.push(Sheet::item("debug", debugger(core, folder)));
    lines
}

fn debugger(core: &Core, folder: &Path) -> String {
    let word = |path: &Path| quoted(&path.to_string_lossy());
    let file = word(&folder.join(&core.name));
    let Some(root) = core.root.as_ref().map(|root| folder.join(root)) else {
        return format!("gdb {} {file}", word(&core.executable));
    };

    let program = root.join(core.executable.strip_prefix("/").unwrap_or(&core.executable));
    format!("gdb -iex {} {} {file}", quoted(&format!("set sysroot {}", root.display())), word(&program))
}

/// Returns the file with the stacks of a node, if it has any process.
pub(super) fn stacks(node: NodeId, findings: &Findings) -> Option<String> {
    let mut lines = Vec::new();
    for core in cores_of(node, findings) {
        lines.push(format!("{} {}", if core.is_driver { "driver" } else { "process" }, heading(core)));
        for (place, line) in core.stacks.iter().flat_map(|stack| stack.iter().enumerate()) {
            lines.push(format!("{}{line}", if place == 0 { "  " } else { "    " }));
        }
    }
    (!lines.is_empty()).then(|| joined(lines))
}

/// Standard output belongs to the command.
pub(super) fn of_errand(node: NodeId, findings: &Findings) -> String {
    let company = if findings.ran_alone { ", without its server, which is down or held by a fault" } else { "" };
    format!("note: the command began on {node} after {}{company}", point(findings.end))
}
