//! Prepares a cluster for its faults `join` and `leave`. The engine decides what each one does when it happens.

use crate::file::scenario_file::ScenarioFile;
use crate::load::scenario::Scenario;
use crate::protocol::erased::ProtocolType;
use crate::text::problem::Problem;
use crate::text::reader::read;
use serde_json::{Value, json};
use splitbrain_core::node::{MemberKeys, NodeId, SortedMap};
use splitbrain_engine::erased::FirstMembers;
use splitbrain_engine::faults::declared::{Fault, Kind, Target};

/// How often a leader looks at the wish of the administrator.
const EVERY: &str = "100ms";

/// Returns whether a fault changes the members.
pub(crate) fn changes_members(fault: &Fault) -> bool {
    matches!(fault.kind, Kind::Join(_) | Kind::Leave(_) | Kind::Members(_))
}

/// Returns the size of the smallest cluster that has the nodes which a fault lets join.
pub(crate) fn nodes_needed(fault: &Fault) -> u32 {
    let last = fault.target.as_ref().and_then(|target| target.named().last());
    last.filter(|_| matches!(fault.kind, Kind::Join(_))).map_or(0, |node| node.index() as u32 + 1)
}

/// Adds the nodes that join to the cluster, and tells the protocol who is a member at the start. The keys that the
/// scenario sets stay as they are.
pub(super) fn resolve(
    Scenario { file, remarks, .. }: &mut Scenario,
    protocol: &ProtocolType,
    found: &mut Vec<Problem>,
) {
    let Some(MemberKeys { first, administrator, .. }) = protocol.members else { return };
    if !file.faults.iter().any(changes_members) {
        return;
    }
    let counted = file.nodes;
    file.nodes = file.faults.iter().map(nodes_needed).fold(counted, u32::max).min(crate::load::check::NODES_MAX);

    if file.config.get(first).is_none_or(Value::is_null) {
        let newcomers = newcomers(&file.faults);
        found.extend(
            newcomers.iter().filter_map(|(node, place)| hit_before_joining(file, *node, *place, first, counted)),
        );

        // Only the last nodes look like newcomers.
        let last_member = NodeId::all(counted).filter(|node| !newcomers.contains_key(node)).max();
        if let Some((node, place)) = newcomers.iter().find(|(node, _)| Some(**node) < last_member) {
            let text = format!("lets {node} begin outside, so fewer than {counted} nodes are members at the start");
            remarks.push(Problem::at(format!("faults[{place}]"), text));
        }
        if administrator.is_some() || !newcomers.is_empty() {
            let members = NodeId::all(counted).filter(|node| !newcomers.contains_key(node));
            file.config.insert(first.to_owned(), json!(Vec::from_iter(members)));
        }
    }

    if let Some(key) = administrator {
        let members = file.config[first].clone();
        let settings = file.config.entry(key).or_insert(Value::Null);
        if settings.is_null() {
            *settings = json!({});
        }
        if let Value::Object(settings) = settings {
            settings.entry("every").or_insert(json!(EVERY));
            settings.entry("sets").or_insert(json!([members]));
        }
    }
}

/// Returns the nodes whose first change is a join, each with the index of that fault.
fn newcomers(faults: &[Fault]) -> SortedMap<NodeId, usize> {
    let is_change = |(_, fault): &(usize, &Fault)| matches!(fault.kind, Kind::Join(_) | Kind::Leave(_));
    let mut changes = Vec::from_iter(faults.iter().enumerate().filter(is_change));
    changes.sort_by_key(|(_, fault)| (fault.timing.at.is_none(), fault.timing.at.map(|at| at.min)));

    let mut first = SortedMap::new();
    for (place, fault) in changes {
        for node in fault.target.iter().flat_map(Target::named) {
            first.entry(*node).or_insert(place);
        }
    }
    first.retain(|_, place| matches!(faults[*place].kind, Kind::Join(_)));
    first
}

/// Refuses `crash n3` followed by `join n3`. It reads as the return of a member, but n3 would begin outside.
fn hit_before_joining(file: &ScenarioFile, node: NodeId, place: usize, first: &str, counted: u32) -> Option<Problem> {
    let at = file.faults[place].timing.at.filter(|_| node.index() < counted as usize)?.min;
    let is_open =
        |fault: &&Fault| fault.timing.length.is_none() && fault.timing.at.is_some_and(|start| start.max <= at);
    let hit = file
        .faults
        .iter()
        .filter(is_open)
        .filter(|fault| fault.targets().iter().any(|(it, _)| it.named().contains(&node)));
    let (verb, fault) =
        hit.into_iter().find_map(|fault| Some((crate::load::resolve::repairs::verb_that_ends(fault)?, fault)))?;

    let why = format!(
        "{node} could return from `{}`, or be a new member: write `{verb} {node} at {at}`, or list the members at the \
         start in `config.{first}`",
        fault.sentence()
    );
    Some(Problem::at(format!("faults[{place}]"), why))
}

/// Returns the members at the start of a resolved scenario.
pub(crate) fn first_members(file: &ScenarioFile, protocol: &ProtocolType) -> FirstMembers {
    let Some(MemberKeys { first, administrator, .. }) = protocol.members else { return FirstMembers::default() };
    let listed = file.config.get(first).filter(|members| !members.is_null());
    let Some(members) = listed.and_then(|members| read::<Vec<NodeId>>(members).ok()) else {
        return FirstMembers { members: NodeId::all(file.nodes).collect(), outside: Vec::new() };
    };

    // Without any fault, the administrator or the clients may add other nodes.
    let workload = &file.workload;
    let clients_add = workload.script.is_some() || workload.mix.is_empty() || workload.mix.contains_key("join");
    let sets = administrator.and_then(|key| read::<Vec<Vec<NodeId>>>(&file.config.get(key)?["sets"]).ok());
    let may_join = |node: &NodeId| match administrator {
        Some(_) => sets.iter().flatten().any(|set| set.contains(node)),
        None => clients_add,
    };
    let outside = NodeId::all(file.nodes).filter(|node| !members.contains(node) && !may_join(node)).collect();
    FirstMembers { members, outside }
}
