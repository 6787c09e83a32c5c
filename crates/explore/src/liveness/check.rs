//! Looks for a fair cycle of waiting states, and then for a wait that does not end beyond the bound.

use crate::breadth::Breadth;
use crate::judge::Broken;
use crate::learner::Stop;
use crate::liveness::calm::{Calm, Ending, STEPS_MAX};
use crate::liveness::components::Components;
use crate::liveness::cycle;
use crate::liveness::graph::{Graph, Target, Waits, waits_for};
use crate::options::{EVENTUALLY, Findings};
use crate::path::schedule;
use crate::report::Ended;

/// The memory that the check needs for each state, in addition to the state itself.
pub(crate) const BYTES_PER_STATE: usize = 128;

pub(crate) fn check(breadth: &mut Breadth, findings: &mut Findings) -> Result<(), Stop> {
    let mut graph = Graph::of(breadth)?;
    findings.waiting = graph.waiting.len();
    let components = Components::of(&mut graph, breadth.expanded)?;

    // States are numbered by depth, so the fair component with the lowest state has the shortest prefix.
    let mut nearest: Option<&[u32]> = None;
    for component in components.iter() {
        graph.check_interrupt()?;
        if nearest.is_none_or(|other| component[0] < other[0]) && cycle::is_fair(&mut graph, component) {
            nearest = Some(component);
        }
    }
    if let Some(component) = nearest {
        report_cycle(breadth, component[0], &cycle::through(&mut graph, component), findings);
        return Ok(());
    }

    // A search that has ended at a limit is undecided anyway.
    if findings.report.ended == Ended::Exhausted {
        let at_bound = at_bound(&mut graph, &components);
        continue_beyond(breadth, &at_bound, findings)?;
    }
    Ok(())
}

fn report_cycle(breadth: &Breadth, state: u32, cycle: &[u32], findings: &mut Findings) {
    let reason = waits_for(&breadth.learner, breadth.queue.state(state).words).expect("the nodes wait in this state");
    let prefix = breadth.path_to(state);
    let violation = breadth.violation(&[&prefix, cycle].concat(), Broken { invariant: EVENTUALLY, evidence: reason });

    let lines = if violation.schedule.is_empty() { &[][..] } else { &prefix };
    findings.cycle_start = Some(schedule(breadth.search, &breadth.learner.memory, &breadth.start, lines).len());
    findings.report.violation = Some(violation);
    findings.report.ended = Ended::Violation;
}

/// Returns a state from each component whose only way out is the bound, in ascending order. Every other waiting state
/// leads to one of them, or to the end of the wait.
fn at_bound(graph: &mut Graph, components: &Components) -> Vec<u32> {
    let mut states = Vec::new();
    for component in components.iter() {
        let is_way_out = |target: Target| match target {
            Target::Recovered => true,
            Target::Waiting(next) => component.binary_search(&next).is_err(),
            Target::Bound => false,
        };
        if !component.iter().any(|state| graph.edges(*state).iter().any(|edge| is_way_out(edge.target))) {
            states.push(component[0]);
        }
    }
    states.sort_unstable();
    states
}

/// Continues from each of these states until the wait ends.
fn continue_beyond(breadth: &mut Breadth, states: &[u32], findings: &mut Findings) -> Result<(), Stop> {
    let mut waits = Waits::new();
    for number in states {
        let state = breadth.queue.state(*number);
        match Calm::from(&mut breadth.learner, state).run(&mut waits)? {
            Ending::Recovered => continue,
            Ending::Violated(path, broken) => {
                findings.report.violation = Some(breadth.violation(&[breadth.path_to(*number), path].concat(), broken));
                findings.report.ended = Ended::Violation;
            }
            Ending::StillWaiting => {
                let reason = waits_for(&breadth.learner, state.words).expect("the nodes wait in this state");
                findings.undecided = Some(format!(
                    "{reason}; every fair continuation leaves the state constraint, and the nodes still wait after up \
                     to {STEPS_MAX} more steps without faults"
                ));
                findings.unresolved =
                    schedule(breadth.search, &breadth.learner.memory, &breadth.start, &breadth.path_to(*number));
            }
        }
        break;
    }
    Ok(())
}
