//! Reads a fault in a cluster: replaces the names of zones and roles by their nodes, and refuses what could mean two
//! things there.

use crate::load::{hints, lists_for_objects, read, section};
use crate::protocol::ProtocolType;
use crate::syntax::fault::{Refusal, SHAPES, Statement, TRIGGERS, advice};
use crate::syntax::{Object, items};
use crate::{Problem, ProblemKind, ScenarioFile};
use serde_json::{Value, json};
use splitbrain_core::node::{Harness, Nanos, NodeId, NodeRole, Span};
use splitbrain_core::spec::names::meant;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::{Fault, Kind, Party, Target, Unsynced};
use std::cell::Cell;

/// The number of errors that get a working line. Each line takes several attempts.
const ADVICE_MAX: u32 = 100;

/// What is known about the cluster.
pub(crate) struct Cluster<'c> {
    /// Its zones and roles.
    names: &'c [NodeRole],
    /// `None` until the protocol is known.
    protocol: Option<Known<'c>>,
    advice_left: Cell<u32>,
}

struct Known<'c> {
    family: Outline,
    file: &'c ScenarioFile,
    /// The node that always leads. It has no peers whose facts could be taken for its own.
    appointed: Option<NodeId>,
    /// Whether the nodes have files, and not records.
    has_files: bool,
}

/// The faults before one that is not alone in its list.
#[derive(Clone, Copy)]
pub(crate) struct Neighbours {
    /// The time of the fault before it, if that has a fixed one.
    previous: Option<Nanos>,
    is_first: bool,
}

impl Neighbours {
    pub fn after(earlier: &[Fault]) -> Self {
        Neighbours { previous: earlier.last().and_then(|last| Some(last.timing.at?.max)), is_first: earlier.is_empty() }
    }
}

#[derive(Default)]
pub(crate) struct ReadFault {
    pub fault: Option<Fault>,
    pub problems: Vec<Problem>,
    /// Says which of two readings runs.
    pub remarks: Vec<Problem>,
    /// Whether the protocol can change the result.
    pub needs_protocol: bool,
}

impl<'c> Cluster<'c> {
    pub fn with_names(names: &'c [NodeRole]) -> Self {
        Cluster { names, protocol: None, advice_left: ADVICE_MAX.into() }
    }

    pub fn of_protocol(
        names: &'c [NodeRole],
        protocol: &ProtocolType,
        harness: &Harness,
        file: &'c ScenarioFile,
    ) -> Self {
        let family = protocol.family.with_leaders(harness.leaders.as_ref());
        let appointed = harness.leaders.as_ref().and_then(|leaders| leaders.first);
        let known = Known { family, file, appointed, has_files: protocol.kind().has_files };
        Cluster { protocol: Some(known), ..Cluster::with_names(names) }
    }

    /// Returns whether a fault is valid here.
    fn accepts(&self, written: &Value) -> bool {
        let mut read = ReadFault::default();
        let Ok(Some(mut fault)) = self.read("", written, None, &mut read) else { return false };
        let Some(Known { family, file, .. }) = &self.protocol else { return read.problems.is_empty() };

        super::config::respell_facts(&mut fault, family);
        let nodes = file.nodes.max(super::members::nodes_needed(&fault));
        read.problems.is_empty() && fault.check_in(family, nodes, file.run.length).is_ok()
    }

    /// Adds the lines that work to an error in a fault. A hint at a slip stays last, because it becomes a label.
    pub fn advise(&self, Problem { message, .. }: &mut Problem, written: &Value, readings: &[Value]) {
        if self.advice_left.replace(self.advice_left.get().saturating_sub(1)) > 0 {
            let nodes = self.protocol.as_ref().map_or(0, |known| known.file.nodes);
            let lines = advice::lines(written, readings, self.names, nodes, &|fault| self.accepts(fault));
            message.insert_str(message.find("; did you mean ").unwrap_or(message.len()), &lines);
        }
    }

    fn read(
        &self,
        key: &str,
        written: &Value,
        neighbours: Option<Neighbours>,
        read: &mut ReadFault,
    ) -> Result<Option<Fault>, Refusal> {
        let mut statement = Statement::read(written, self.names)?;
        let (word, is_nested) = (statement.kind.word, statement.is_nested);
        let delay = statement.bare_delay().filter(|_| !statement.keys.contains_key("every")).cloned();
        statement.expand();

        let mut keys = statement.keys;
        if !is_nested && word != "failpoint" && !TRIGGERS.iter().any(|key| keys.contains_key(*key)) {
            return Err(Fault::NO_TRIGGER.into());
        }
        self.replace_names(&mut keys, is_nested)?;
        read.needs_protocol |= self.choose_lost_changes(word, &mut keys);
        let (at, says_whose_fact) = (keys.get("at").cloned(), keys.contains_key("by"));

        let nested = json!({ word: keys });
        let fault: Option<Fault> = section(key, nested.clone(), &mut read.problems);
        hints::complete(key, &nested, &mut read.problems);
        // If anything except unknown keys was removed from a fault, the rest is not what the user meant.
        let is_whole = read.problems.iter().all(|problem| matches!(problem.kind, ProblemKind::UnknownKey(_)));
        let Some(fault) = fault.filter(|_| is_whole) else { return Ok(None) };
        if keys.values().any(|value| value.is_object() || value.is_array()) {
            lists_for_objects(&nested, &json!(fault), &mut key.to_owned(), &mut read.problems);
        }

        let mut remark = |text: String| read.remarks.push(Problem::at(key, text));
        if let Some((delay, neighbours)) = delay.zip(neighbours) {
            check_delay(&fault, &delay, neighbours)?.into_iter().for_each(&mut remark);
        }
        // Two times could also be the start and the end, or two starts.
        if let Some(Span { min, max }) = fault.timing.at.filter(|at| at.min < at.max && !is_nested)
            && !at.is_some_and(|at| at.as_str().is_some_and(|text| text.contains("..")))
        {
            remark(format!(
                "begins at a random time, like `at {min}..{max}`; for a period, write `from {min} to {max}`"
            ));
        }
        if !is_nested
            && !says_whose_fact
            && let Some(node) = node_that_waits(&fault)
        {
            read.needs_protocol = true;
            if self.protocol.as_ref().is_some_and(|known| known.appointed != Some(node)) {
                return Err(whose_fact(fault, node));
            }
        }
        Ok(Some(fault))
    }

    /// By default, files keep a random part of their unsynced changes. Only the text tells that default from a written
    /// `"unsynced": "lost"`, which therefore becomes the `choice` that keeps nothing. Returns whether it is written.
    fn choose_lost_changes(&self, kind: &str, keys: &mut Object) -> bool {
        let is_lost = kind == "crash" && keys.get("unsynced").and_then(|fate| read(fate).ok()) == Some(Unsynced::Lost);
        if is_lost && self.protocol.as_ref().is_some_and(|known| known.has_files) {
            match keys.entry("choice").or_insert(Value::Null) {
                choice @ Value::Null => *choice = json!(0),
                choice if *choice == 0 => {}
                // The check of the fault rejects the two keys together, but cannot see a default.
                _ => keys["unsynced"] = json!(Unsynced::Any),
            }
        }
        is_lost
    }

    fn replace_names(&self, keys: &mut Object, is_nested: bool) -> Result<(), Refusal> {
        let mut targets: Vec<&mut Value> = Vec::new();
        let mut parties: Vec<&mut Value> = Vec::new();
        for (key, value) in keys.iter_mut() {
            match (key.as_str(), value) {
                ("target" | "peer" | "by", value) => targets.push(value),
                ("shape", Value::Object(shape)) => {
                    for (name, value) in shape.iter_mut().filter(|(name, _)| SHAPES.contains(&name.as_str())) {
                        match name.as_str() {
                            "groups" => parties.extend(items(Some(value)).map(as_group)),
                            "links" => parties.extend(
                                items(Some(value)).filter_map(Value::as_object_mut).flat_map(Object::values_mut),
                            ),
                            _ => targets.push(value),
                        }
                    }
                }
                _ => {}
            }
        }

        for written in parties {
            self.replace(written, is_nested)?;
        }
        for written in targets {
            self.replace(written, is_nested)?;
            let names = written.as_array().filter(|_| !is_nested).into_iter().flatten();
            if let Some(word) = names.filter_map(Value::as_str).find(|name| read::<NodeId>(&json!(name)).is_err()) {
                return Err(format!(
                    "found `{word}` in a list, expected only nodes there, and a fault of its own for `{word}`"
                )
                .into());
            }
        }
        Ok(())
    }

    /// Replaces a name, or each name in a list. In the nested form, an unknown name stays for the error of its key.
    fn replace(&self, written: &mut Value, is_nested: bool) -> Result<(), Refusal> {
        let names = if let Value::Array(names) = written { std::mem::take(names) } else { vec![written.take()] };
        let mut all = Vec::new();
        for name in names {
            // A zone called `leader` must not change what older files mean.
            let Some(text) = name.as_str().filter(|_| serde_json::from_value::<Party>(name.clone()).is_err()) else {
                all.push(name);
                continue;
            };
            let known: Vec<&str> = self.names.iter().map(|role| role.name.as_str()).collect();
            let meant = meant(text, &known).or_else(|| meant(&text.replace(['_', ' '], "-"), &known));
            match self.names.iter().find(|role| Some(role.name.as_str()) == meant) {
                Some(NodeRole { nodes: Some(nodes), .. }) => all.extend(nodes.iter().map(|node| json!(node))),
                Some(NodeRole { follows, .. }) => all.push(json!(if *follows { "follower" } else { "leader" })),
                None if text == "rest" => all.push(json!("others")),
                None if is_nested => all.push(name),
                None => {
                    let words = Vec::from_iter(Target::words().map(|(word, _)| format!("`{word}`"))).join(", ");
                    return Err(format!(
                        "unknown name `{text}`, expected a node such as `n3`, {words}{}",
                        self.other_names()
                    )
                    .into());
                }
            }
        }
        *written = if all.len() == 1 && !written.is_array() { all.remove(0) } else { Value::Array(all) };
        Ok(())
    }

    fn other_names(&self) -> String {
        let names = some_of(self.names.iter().map(|role| format!("`{}`", role.name)));
        if self.names.is_empty() { names } else { format!("; this cluster also has {names}") }
    }
}

/// Reads the fault at `key`.
pub(crate) fn read_fault(key: &str, written: &Value, neighbours: Option<Neighbours>, cluster: &Cluster) -> ReadFault {
    let mut read = ReadFault::default();
    match cluster.read(key, written, neighbours, &mut read) {
        Ok(fault) => read.fault = fault,
        Err(Refusal { why, readings }) => {
            read.problems = vec![Problem::at(key, why)];
            cluster.advise(&mut read.problems[0], written, &readings);
        }
    }

    let is_about_name = |problem: &&mut Problem| {
        problem.message.contains("` is not a ") || problem.message.contains("` is neither a node")
    };
    read.problems.iter_mut().filter(is_about_name).for_each(|problem| problem.message += &cluster.other_names());

    if let Some(first) = read.problems.first_mut().filter(|first| first.key != key && !is_nested(written)) {
        cluster.advise(first, written, &[]);
    }
    read.needs_protocol |= !read.problems.is_empty();
    read
}

/// The errors of the nested form name its keys, so they need no example.
pub(crate) fn is_nested(written: &Value) -> bool {
    written.as_object().is_some_and(|keys| keys.len() == 1 && keys.values().all(Value::is_object))
}

/// Returns the zones of a document.
pub(crate) fn zones(scenario: &Value) -> Vec<NodeRole> {
    let zones = scenario["network"]["zones"].as_object().into_iter().flatten();
    zones.filter_map(|(name, members)| Some(NodeRole::of(name, read::<Vec<NodeId>>(members).ok()?))).collect()
}

/// A name of several nodes is a group without brackets.
fn as_group(group: &mut Value) -> &mut Value {
    if group.is_string() && (*group == "others" || read::<Party>(group).is_err()) {
        *group = json!([group.take()]);
    }
    group
}

/// Checks a fault with `after 3s`, which counts from the start of the run, although it could count from another fault.
fn check_delay(
    fault: &Fault,
    delay: &Value,
    Neighbours { previous, is_first }: Neighbours,
) -> Result<Option<String>, Refusal> {
    let (at, delay) = (fault.timing.at.unwrap_or_default(), delay.as_str().unwrap_or_default());
    if fault.kind.is_repair() && !(is_first && matches!(fault.kind, Kind::Join(_)))
        || previous.is_some_and(|other| at.min <= other)
    {
        let refusal =
            Refusal::from(format!("`after {delay}` could count from another fault, or from the start of the run"));
        let later = previous.map(|other| fault.clone().at(Span::new(other + at.min, other + at.max)));
        return Err(later.iter().chain([fault]).fold(refusal, |refusal, reading| refusal.or(line_of(reading))));
    }
    Ok((!is_first).then(|| format!("counts `after {delay}` from the start of the run, like `at {delay}`")))
}

/// Returns the single node that a fault hits after a fact, if that could be meant as a fact of this node.
fn node_that_waits(fault: &Fault) -> Option<NodeId> {
    let (fact, _) = fault.timing.reacts_to()?;
    let is_plain = fact.times == 1 && fact.fields.is_empty();
    match fault.target.or(fault.shape().and_then(|shape| Some(shape.target()?.0)))? {
        Target::Node(node) if is_plain && !fault.kind.is_repair() && !matches!(fault.kind, Kind::Request(_)) => {
            Some(node)
        }
        _ => None,
    }
}

fn whose_fact(fault: Fault, node: NodeId) -> Refusal {
    let (mut own, mut first) = (fault.clone(), fault.clone());
    own.timing.by = Some(Target::Node(node));
    first.target = first.target.and(Some(Target::Emitter));

    let refusal = Refusal::from(format!("the fact could be one of {node}, or of any node"));
    let readings = [&own, &fault].into_iter().chain(fault.target.map(|_| &first));
    readings.fold(refusal, |refusal, reading| refusal.or(line_of(reading)))
}

/// Returns a fault as an item of the list.
pub(super) fn line_of(fault: &Fault) -> Value {
    let line = fault.sentence();
    if line.starts_with('{') { crate::json_of(&line).unwrap_or_default() } else { line.into() }
}
