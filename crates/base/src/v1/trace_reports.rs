//! The reports on a trace, each in a module with the name of its public one.

use super::adapter::Adapter;
use super::convert::{Released, all_to_inner, convert_struct};
use super::event::{Line, TraceEvent};
use super::finished::Finished;
use super::recording::Recording;
use super::runnable::Runnable;
use super::scenario::ScenarioFile;
use serde_json::Value;
use splitbrain_core::node::NodeId;
use splitbrain_engine::observe::trace::Line as InnerLine;
use splitbrain_report as inner;
use splitbrain_search::cause::Branching;
use std::sync::atomic::AtomicBool;

/// Returns the items of `all` whose converted copies a report has selected.
fn originals<'r, T>(all: &'r [T], copies: &[InnerLine], selected: Vec<&InnerLine>) -> Vec<&'r T> {
    selected.into_iter().map(|line| &all[copies.element_offset(line).expect("the line is among the copies")]).collect()
}

pub mod trace {
    use super::*;

    /// Formats the trace of a recorded run.
    pub fn text(recording: &Recording) -> String {
        inner::text::trace::text(&recording.to_inner())
    }

    /// Formats some lines of a trace.
    pub fn selected(lines: &[&Line]) -> String {
        inner::text::trace::selected(&Vec::from_iter(&all_to_inner(lines.iter().copied())))
    }

    /// Returns what the program of a node has written to its log, each line with its time.
    pub fn standard_error(recording: &Recording, node: NodeId) -> String {
        inner::text::trace::standard_error(&recording.to_inner(), node)
    }

    /// Returns all random draws of a run, one per line: the time, and the draw as an element of `run.draws`.
    pub fn draws(recording: &Recording) -> String {
        inner::text::trace::draws(&recording.to_inner())
    }

    /// Formats a single event without time and step.
    pub fn entry(line: &Line) -> String {
        inner::text::trace::entry(&line.to_inner())
    }

    /// Returns whether an event has a line with a time and a step. Other events are consequences of the one before
    /// them.
    pub fn begins_step(what: &TraceEvent) -> bool {
        inner::text::trace::begins_step(&what.to_inner())
    }

    /// Describes an event.
    pub fn words(what: &TraceEvent) -> String {
        inner::text::trace::words(&what.to_inner())
    }
}

pub mod cause {
    use super::*;

    /// Names the steps at which the share rose by much and stayed high, the largest rise first. If a rise could not be
    /// narrowed down to a single step, names the range.
    pub fn rises(branchings: &[Branching], futures: u64, recording: &Recording) -> Vec<String> {
        inner::text::likelihood::rises(branchings, futures, &recording.to_inner())
    }
}

pub mod causes {
    use super::*;

    /// Returns the numbers of the lines that begin the steps which explain the violation, in order.
    ///
    /// These are the steps that mention what the evidence names: a term, a request, a value. A name that appears almost
    /// everywhere explains nothing, so the rarest names come first. Crashes, partitions and changes of roles between
    /// these steps belong to the story too. Returns no lines if nothing is violated.
    pub fn story(recording: &Recording) -> Vec<usize> {
        splitbrain_explain::happened_before::story(&recording.to_inner())
    }

    /// Returns all lines of the steps that explain the violation, in order. Returns `None` if nothing is violated.
    pub fn explanation(recording: &Recording) -> Option<Vec<&Line>> {
        let copy = recording.to_inner();
        Some(originals(&recording.lines, &copy.lines, splitbrain_explain::happened_before::explanation(&copy)?))
    }

    /// Returns the lines of the trace that could have caused the violation, in order. Returns `None` if there is none.
    pub fn causes(recording: &Recording) -> Option<Vec<&Line>> {
        let copy = recording.to_inner();
        Some(originals(&recording.lines, &copy.lines, splitbrain_explain::happened_before::causes(&copy)?))
    }
}

pub mod compare {
    use super::*;

    /// Shows where two traces part: the last common lines, and the next lines of each.
    pub fn difference(first: &Recording, second: &Recording) -> Vec<String> {
        inner::text::compare::difference(&first.to_inner(), &second.to_inner())
    }
}

pub mod mermaid {
    use super::*;

    /// Formats some lines of a trace. Returns the number of steps instead if there are too many.
    ///
    /// # Errors
    /// If there are more than `STEPS_MAX` steps.
    pub fn text(lines: &[&Line], nodes: u32) -> Result<String, usize> {
        inner::files::export::mermaid::text(&Vec::from_iter(&all_to_inner(lines.iter().copied())), nodes)
    }
}

pub mod perfetto {
    use super::*;

    /// Formats a whole trace.
    pub fn json(recording: &Recording, nodes: u32) -> Value {
        inner::files::export::perfetto::json(&recording.to_inner(), nodes)
    }
}

pub mod shiviz {
    use super::*;

    /// Formats a whole trace. Clocks need all events, so a part of a trace would be useless.
    pub fn text(recording: &Recording) -> String {
        inner::files::export::shiviz::text(&recording.to_inner())
    }
}

pub mod page {
    use super::*;

    /// Returns a run for the page. `about` describes it: the scenario, the seed, the number of nodes and the verdict.
    /// `history` contains the lines of its history.
    pub fn of_run(about: &Value, recording: &Recording, history: &[String]) -> Value {
        inner::page::of_run(about, &recording.to_inner(), history)
    }
}

pub mod shrunk {
    use super::*;

    /// Describes the size of a run: `5 nodes, 3 faults, 2 clients, 100 operations, 2,527 steps`.
    pub fn size(file: &ScenarioFile, steps: u64) -> String {
        inner::text::schedule::size(&file.to_inner(), steps)
    }

    /// Formats a run of real servers as a story: its faults, its leaders and its operations, each with its time.
    pub fn timeline(recording: &Recording) -> Vec<String> {
        inner::text::schedule::timeline(&recording.to_inner())
    }

    /// Formats a short run as a story: each step, and below it the new state of the node and the facts that it reports.
    pub fn story(recording: &Recording, nodes: u32) -> Vec<String> {
        inner::text::schedule::story(&recording.to_inner(), nodes)
    }

    /// Formats some lines of a run that depends on time as a story: each step with its time, the new state and the
    /// facts.
    pub fn story_of(events: &[&Line], nodes: u32) -> Vec<String> {
        inner::text::schedule::story_of(&Vec::from_iter(&all_to_inner(events.iter().copied())), nodes)
    }
}

pub mod selection {
    use super::*;
    use inner::text::selection::Place;

    /// The lines of a trace to show. All conditions must be met. The default selects everything.
    #[derive(Clone, Debug, Default)]
    pub struct Selection {
        /// Only these nodes, and the messages that they exchange with others. Empty for all nodes.
        pub nodes: Vec<NodeId>,
        /// Names that a line must mention, such as `c2#17`, `k3` or `AppendEntries`.
        pub about: Vec<String>,
        /// The first step or time.
        pub from: Option<Place>,
        /// The last step or time.
        pub until: Option<Place>,
        /// Only the last steps.
        pub last: Option<u64>,
        /// Only facts.
        pub facts: bool,
        /// Only what could have caused the violation.
        pub causes: bool,
        /// Only the steps that explain the violation.
        pub why: bool,
    }

    convert_struct!(Selection = inner::text::selection::Selection { nodes, about, from, until, last, facts, causes, why; });

    impl Selection {
        /// Returns the selected lines, each with the line that begins its step.
        pub fn of<'r>(&self, recording: &'r Recording) -> Vec<&'r Line> {
            let copy = recording.to_inner();
            originals(&recording.lines, &copy.lines, self.to_inner().of(&copy))
        }

        /// Returns the selected ones of `lines`, which replace the lines of `why` and `causes`.
        pub fn among<'r>(&self, recording: &Recording, lines: Vec<&'r Line>) -> Vec<&'r Line> {
            let copies = all_to_inner(lines.iter().copied());
            let selected = self.to_inner().among(&recording.to_inner(), copies.iter().collect());
            originals(&lines, &copies, selected).into_iter().copied().collect()
        }
    }
}

pub mod why {
    use super::*;

    /// The steps that explain a failure, each as the index of its first line in the trace.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct Explanation {
        /// The steps that lead to the failure.
        pub steps: Vec<usize>,
        /// The steps that then repeat, if the cluster has stalled or has served no client for too long.
        pub cycle: Option<Vec<usize>>,
    }

    convert_struct!(Explanation = splitbrain_explain::explanation::Explanation { steps, cycle; });

    impl Explanation {
        /// Explains the failure of a recorded run from `seed`. Returns `None` if it does not fail. See `needed_steps`
        /// for the other parameters.
        pub fn of(
            ready: &dyn Runnable,
            (seed, finished): (u64, &Finished),
            budget: u64,
            interrupted: &AtomicBool,
            progress: &mut dyn FnMut(usize),
        ) -> Option<Self> {
            Released::from_inner(splitbrain_explain::explanation::Explanation::of(
                &Adapter::new(ready),
                (seed, &finished.to_inner()),
                budget,
                interrupted,
                progress,
            ))
        }

        /// Explains a failure of `check` that no schedule repeats, by leaving out the repetitions in the run.
        pub fn by_condensing(finished: &Finished, recording: &Recording, check: &str) -> Self {
            Released::from_inner(splitbrain_explain::explanation::Explanation::by_condensing(
                &finished.to_inner(),
                &recording.to_inner(),
                check,
            ))
        }

        /// Returns the lines of the steps that lead to the failure, with the violation.
        pub fn lines<'r>(&self, recording: &'r Recording) -> Vec<&'r Line> {
            let copy = recording.to_inner();
            originals(&recording.lines, &copy.lines, self.to_inner().lines(&copy))
        }

        /// Returns the lines of the cycle, if there is one.
        pub fn lines_of_cycle<'r>(&self, recording: &'r Recording) -> Option<Vec<&'r Line>> {
            let copy = recording.to_inner();
            Some(originals(&recording.lines, &copy.lines, self.to_inner().lines_of_cycle(&copy)?))
        }

        /// Returns the sentence that introduces the cycle.
        pub fn about_cycle(&self) -> &'static str {
            inner::text::steps::about_cycle(&self.to_inner())
        }
    }
}
