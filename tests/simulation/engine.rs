//! Runs the engine without a scenario, on nodes that are no complete protocol.

use splitbrain::node::Node;
use splitbrain::scenario::Summary;
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::history::History;
use splitbrain_engine::erased::{AnyOp, AnyOutcome, Blueprint};
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::schedule::{Line, parse_with};
use splitbrain_engine::run::scripted::{Script, play_any};
use splitbrain_engine::run::setup::Setup;
use splitbrain_engine::run::timed::run_any;

pub struct Outcome<N: Node> {
    pub summary: Summary,
    pub history: History<N::Family>,
    pub recording: Option<Recording>,
}

impl<N: Node<Family: FamilySpec>> Outcome<N> {
    fn of(AnyOutcome { summary, history, recording, .. }: AnyOutcome) -> Self {
        Outcome { summary, history: history.typed::<N::Family>(), recording }
    }
}

/// Parses a line of a schedule.
pub fn parse<F: FamilySpec>(text: &str, nodes: u32) -> Result<Line<AnyOp>, String> {
    parse_with(text, nodes, |op| F::parse_op(op).map(AnyOp::of::<F>))
}

/// Plays a schedule.
pub fn play<N: Node<Family: FamilySpec>>(script: &Script<AnyOp>, config: N::Config) -> Outcome<N> {
    Outcome::of(play_any(script, Blueprint::of::<N>(config)))
}

/// Runs on simulated time.
pub fn run<N: Node<Family: FamilySpec>>(setup: &Setup, config: N::Config) -> Outcome<N> {
    Outcome::of(run_any(setup, Blueprint::of::<N>(config)))
}
