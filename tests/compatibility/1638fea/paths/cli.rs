//! The public paths of 1638fea that need the feature `cli`. Generated from rustdoc's JSON; do not edit.

use splitbrain::cli as _;
use splitbrain::cli::main as _;
use splitbrain::cli::main_with as _;
use splitbrain::cli::write_scenario as _;
use splitbrain::main as _;
use splitbrain::report as _;
use splitbrain::report::bugs as _;
use splitbrain::report::bugs::Row as _;
use splitbrain::report::bugs::csv as _;
use splitbrain::report::bugs::head as _;
use splitbrain::report::bugs::line as _;
use splitbrain::report::cause as _;
use splitbrain::report::cause::rises as _;
use splitbrain::report::cause::table as _;
use splitbrain::report::causes as _;
use splitbrain::report::causes::causes as _;
use splitbrain::report::causes::explanation as _;
use splitbrain::report::causes::story as _;
use splitbrain::report::chart as _;
use splitbrain::report::chart::Files as _;
use splitbrain::report::chart::Gallery as _;
use splitbrain::report::chart::Style as _;
use splitbrain::report::chart::of_measured as _;
use splitbrain::report::chart::of_run as _;
use splitbrain::report::charted as _;
use splitbrain::report::charted::json as _;
use splitbrain::report::charted::of_law as _;
use splitbrain::report::charted::text as _;
use splitbrain::report::check as _;
use splitbrain::report::check::Checked as _;
use splitbrain::report::check::linearizable as _;
use splitbrain::report::check::workload as _;
use splitbrain::report::claims as _;
use splitbrain::report::claims::Tested as _;
use splitbrain::report::claims::of_run as _;
use splitbrain::report::claims::rows as _;
use splitbrain::report::claims::totals as _;
use splitbrain::report::compare as _;
use splitbrain::report::compare::as_json as _;
use splitbrain::report::compare::difference as _;
use splitbrain::report::compare::of_runs as _;
use splitbrain::report::compare::of_sweeps as _;
use splitbrain::report::consistency as _;
use splitbrain::report::consistency::all as _;
use splitbrain::report::consistency::answers as _;
use splitbrain::report::consistency::json as _;
use splitbrain::report::consistency::kind as _;
use splitbrain::report::consistency::kind_of_all as _;
use splitbrain::report::consistency::lines as _;
use splitbrain::report::consistency::models as _;
use splitbrain::report::consistency::one as _;
use splitbrain::report::consistency::regular as _;
use splitbrain::report::consistency::strict_serializable as _;
use splitbrain::report::consistency::table as _;
use splitbrain::report::crash_points as _;
use splitbrain::report::crash_points::text as _;
use splitbrain::report::explored as _;
use splitbrain::report::explored::counterexample as _;
use splitbrain::report::explored::text as _;
use splitbrain::report::export as _;
use splitbrain::report::export::mermaid as _;
use splitbrain::report::export::mermaid::STEPS_MAX as _;
use splitbrain::report::export::mermaid::text as _;
use splitbrain::report::export::perfetto as _;
use splitbrain::report::export::perfetto::json as _;
use splitbrain::report::export::shiviz as _;
use splitbrain::report::export::shiviz::text as _;
use splitbrain::report::failure as _;
use splitbrain::report::failure::FailureFile as _;
use splitbrain::report::hunt as _;
use splitbrain::report::hunt::command as _;
use splitbrain::report::hunt::text as _;
use splitbrain::report::hunt::verdict as _;
use splitbrain::report::json as _;
use splitbrain::report::json::ENGINE as _;
use splitbrain::report::json::run as _;
use splitbrain::report::junit as _;
use splitbrain::report::junit::text as _;
use splitbrain::report::measured as _;
use splitbrain::report::measured::csv_head as _;
use splitbrain::report::measured::csv_row as _;
use splitbrain::report::measured::field as _;
use splitbrain::report::measured::json_line as _;
use splitbrain::report::page as _;
use splitbrain::report::page::html as _;
use splitbrain::report::page::of_history as _;
use splitbrain::report::page::of_run as _;
use splitbrain::report::problems as _;
use splitbrain::report::problems::text as _;
use splitbrain::report::run as _;
use splitbrain::report::run::command as _;
use splitbrain::report::run::command_on as _;
use splitbrain::report::run::command_with as _;
use splitbrain::report::run::program as _;
use splitbrain::report::run::quoted as _;
use splitbrain::report::run::quoted_path as _;
use splitbrain::report::run::repeat as _;
use splitbrain::report::run::text as _;
use splitbrain::report::scenario as _;
use splitbrain::report::scenario::text as _;
use splitbrain::report::selection as _;
use splitbrain::report::selection::Place as _;
use splitbrain::report::selection::Place::Step as _;
use splitbrain::report::selection::Place::Time as _;
use splitbrain::report::selection::Selection as _;
use splitbrain::report::shrunk as _;
use splitbrain::report::shrunk::parts as _;
use splitbrain::report::shrunk::size as _;
use splitbrain::report::shrunk::story as _;
use splitbrain::report::sweep as _;
use splitbrain::report::sweep::summary as _;
use splitbrain::report::sweep::text as _;
use splitbrain::report::table as _;
use splitbrain::report::table::columns as _;
use splitbrain::report::table::count as _;
use splitbrain::report::table::definitions as _;
use splitbrain::report::table::number as _;
use splitbrain::report::trace as _;
use splitbrain::report::trace::begins_step as _;
use splitbrain::report::trace::draws as _;
use splitbrain::report::trace::selected as _;
use splitbrain::report::trace::text as _;
use splitbrain::report::trace::words as _;
use splitbrain::report::transactions as _;
use splitbrain::report::transactions::applicable as _;
use splitbrain::report::transactions::checked as _;
use splitbrain::report::transactions::dot as _;
use splitbrain::report::transactions::hierarchy as _;
use splitbrain::report::transactions::text as _;
use splitbrain::report::transactions::word as _;
use splitbrain::report::twice as _;
use splitbrain::report::twice::difference_json as _;
use splitbrain::report::twice::json as _;

fn members_0(value: &splitbrain::report::bugs::Row) {
    let _ = &value.protocol;
    let _ = &value.bug;
    let _ = &value.expected;
    let _ = &value.found_by;
    let _ = &value.seeds;
    let _ = &value.seeds_without;
    let _ = &value.steps;
}

fn members_1() {
    let _ = <splitbrain::report::bugs::Row>::median;
}

fn members_2(value: &splitbrain::report::chart::Files) {
    let _ = &value.svg;
    let _ = &value.png;
    let _ = &value.csv;
}

fn members_3() {
    let _ = <splitbrain::report::chart::Gallery>::add;
    let _ = <splitbrain::report::chart::Gallery>::html;
}

fn members_4(value: &splitbrain::report::chart::Style) {
    let _ = &value.scale;
    let _ = &value.dark;
}

fn members_5(value: &splitbrain::report::check::Checked) {
    let _ = &value.kind;
    let _ = &value.lines;
    let _ = &value.json;
}

fn members_6(value: &splitbrain::report::claims::Tested) {
    let _ = &value.side;
    let _ = &value.confirmed;
    let _ = &value.evidence;
    let _ = &value.command;
}

fn members_7(value: &splitbrain::report::failure::FailureFile) {
    let _ = &value.engine;
    let _ = &value.id;
    let _ = &value.check;
    let _ = &value.evidence;
    let _ = &value.seed;
    let _ = &value.steps;
    let _ = &value.digest;
    let _ = &value.milestones;
    let _ = &value.fixed;
    let _ = &value.scenario;
}

fn members_8() {
    let _ = <splitbrain::report::failure::FailureFile>::new;
    let _ = <splitbrain::report::failure::FailureFile>::name;
    let _ = <splitbrain::report::failure::FailureFile>::differs;
}

fn members_9(value: &splitbrain::report::selection::Place) {
    let _ = matches!(value, splitbrain::report::selection::Place::Step { 0: _, .. });
    let _ = matches!(value, splitbrain::report::selection::Place::Time { 0: _, .. });
}

fn members_10(value: &splitbrain::report::selection::Selection) {
    let _ = &value.nodes;
    let _ = &value.about;
    let _ = &value.from;
    let _ = &value.until;
    let _ = &value.last;
    let _ = &value.facts;
    let _ = &value.causes;
    let _ = &value.why;
}

fn members_11() {
    let _ = <splitbrain::report::selection::Selection>::of;
}
