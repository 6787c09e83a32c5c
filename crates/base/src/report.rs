//! Reports on runs for people and programs. Reports only format what traces and summaries contain.

pub use splitbrain_report::files::{measured, scenario};
pub use splitbrain_report::history::{consistency, transactions};
pub use splitbrain_report::text::{bugs, problems, table};

/// Reports when a failure became likely.
pub mod cause {
    pub use crate::v1::trace_reports::cause::rises;
    pub use splitbrain_report::text::likelihood::{conclusion, table};
}

/// Selects the steps of a trace that could have caused a violation.
///
/// [`splitbrain_explain::happened_before`](mod@splitbrain_explain::happened_before) has the details.
pub mod causes {
    pub use crate::v1::trace_reports::causes::{causes, explanation, story};
}

/// Draws the charts of experiments, each as SVG, PNG and CSV.
///
/// [`splitbrain_report::chart`](mod@splitbrain_report::chart) has the details.
#[cfg(feature = "charts")]
pub mod chart {
    pub use crate::v1::chart_reports::chart::{Gallery, of_measured, of_results, of_run, profile_files};
    pub use splitbrain_report::chart::{Files, Style};
}

/// Reports the results of an experiment as text and JSON.
pub mod charted {
    pub use crate::v1::chart_reports::charted::{Results, json, text};
    pub use splitbrain_report::text::experiment::{of_control, of_law};
}

/// Reports the check of a history. If the history violates the model, the report includes a drawing of the conflicting
/// operations.
pub mod check {
    pub use crate::v1::run_reports::check::workload;
    pub use splitbrain_report::history::linearizability::{Checked, linearizable};
}

/// Reports claims and their evidence.
pub mod claims {
    pub use crate::v1::run_reports::claims::of_run;
    pub use splitbrain_report::text::claims::{Tested, rows, totals};
}

/// Compares a run with a run of the same seed without faults, to show the cost of the faults.
pub mod compare {
    pub use crate::v1::trace_reports::compare::difference;
    pub use splitbrain_report::text::compare::{as_json, of_runs, of_sweeps};
}

/// Reports the crashes at every point of every kind of step.
pub mod crash_points {
    pub use crate::v1::run_reports::crash_points::text;
}

/// Reports the result of an exhaustive search.
pub mod explored {
    pub use crate::v1::run_reports::explored::{counterexample, json, json_with, text, text_with};
}

/// Writes a trace for other viewers.
pub mod export {

    /// A sequence diagram for [Mermaid](https://mermaid.js.org), which GitHub and GitLab draw inside issues.
    pub mod mermaid {
        pub use crate::v1::trace_reports::mermaid::text;
        pub use splitbrain_report::files::export::mermaid::STEPS_MAX;
    }

    /// The trace event format of Chrome, which [Perfetto](https://ui.perfetto.dev) opens.
    ///
    /// [`splitbrain_report::files::export::perfetto`](mod@splitbrain_report::files::export::perfetto) has the details.
    pub mod perfetto {
        pub use crate::v1::trace_reports::perfetto::json;
    }

    /// The log format of [ShiViz](https://bestchai.bitbucket.io/shiviz/), which draws events with vector clocks.
    ///
    /// [`splitbrain_report::files::export::shiviz`](mod@splitbrain_report::files::export::shiviz) has the details.
    pub mod shiviz {
        pub use crate::v1::trace_reports::shiviz::text;
    }
}

/// Failure files: a failing run with everything that is needed to repeat it, and to notice that it has changed.
pub mod failure {
    pub use crate::v1::run_reports::failure::FailureFile;
}

/// Reports a hunt as text and JSON.
pub mod hunt {
    pub use crate::v1::run_reports::hunt::{command, json, text, verdict};
}

/// Reports a run as JSON, for `--json` and `verdict.json`. Times are whole nanoseconds with names that end in `_ns`.
/// Seeds are strings, because many JSON readers round numbers above 2^53.
pub mod json {
    pub use crate::v1::run_reports::json::run;
    pub use splitbrain_report::files::json::ENGINE;
}

/// Reports sweeps in the JUnit format, which most CI servers display.
pub mod junit {
    pub use crate::v1::run_reports::junit::text;
}

/// Writes a recorded run, two runs side by side, or a history as a web page, which needs no server and no network.
///
/// [`splitbrain_report::page`](mod@splitbrain_report::page) has the details.
pub mod page {
    pub use crate::v1::trace_reports::page::of_run;
    pub use splitbrain_report::page::{html, of_history};
}

/// Reports the limits that a profile has found, as text and JSON.
pub mod profiled {
    pub use crate::v1::chart_reports::profiled::{json, repeat, text};
}

/// Reports a single run as text.
pub mod run {
    pub use crate::v1::run_reports::run::{command, command_on, command_with, repeat, text};
    pub use splitbrain_report::text::run::{program, quoted, quoted_path};
}

/// Selects parts of a trace.
pub mod selection {
    pub use crate::v1::trace_reports::selection::Selection;
    pub use splitbrain_report::text::selection::Place;
}

/// Reports the result of `shrink`.
pub mod shrunk {
    pub use crate::v1::trace_reports::shrunk::{size, story, story_of, timeline};
    pub use splitbrain_report::text::schedule::aliases;
}

/// Reports a sweep over many seeds as text.
pub mod sweep {
    pub use crate::v1::run_reports::sweep::{summary, text};
}

/// Formats a trace, with one line per event in fixed columns.
///
/// [`splitbrain_report::text::trace`](mod@splitbrain_report::text::trace) has the details.
pub mod trace {
    pub use crate::v1::trace_reports::trace::{begins_step, draws, entry, selected, standard_error, text, words};
    pub use splitbrain_report::text::trace::seconds;
}

/// Reports the result of running a seed twice.
pub mod twice {
    pub use crate::v1::run_reports::twice::{difference_json, json};
}

/// Chooses the steps that explain a failure, for `trace --why` and `shrink`.
pub mod why {
    pub use crate::v1::trace_reports::why::Explanation;
    pub use splitbrain_explain::explanation::BUDGET;
}

/// Reads the file of a history and chooses its checker, as `check` does.
pub mod checker {
    pub use splitbrain_report::history::checker::{
        CheckOptions, CheckedFile, Consistency, DataType, NamedField, Order, check_file,
    };
}
