//! Reads a fault in a cluster: replaces the names of zones and roles by their nodes, and refuses what could mean two
//! things there.

use crate::file::scenario_file::ScenarioFile;
use crate::load::fault::examples::Vocabulary;
use crate::load::fault::sentence::Sentence;
use crate::load::fault::{Refusal, SHAPES, Statement, TRIGGERS, is_time};
use crate::protocol::erased::{Configured, ProtocolType};
use crate::text::document::{Object, items, json_of, rename};
use crate::text::problem::{Problem, ProblemKind};
use crate::text::reader::read;
use crate::text::sections::section;
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, NodeRole, Span};
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::spec::story::some_of;
use splitbrain_core::text::escape::QUOTE;
use splitbrain_core::text::names::meant;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::faults::declared::{Crash, Fault, Kind, Length, Party, Target, Unsynced};

/// What is known about the cluster.
pub(crate) struct Cluster<'c> {
    /// Its zones and roles.
    names: &'c [NodeRole],
    /// `None` for a caller that has no protocol.
    protocol: Option<Known<'c>>,
}

struct Known<'c> {
    family: Outline,
    kinds: Vec<&'static str>,
    file: &'c ScenarioFile,
    /// The node that always leads. It has no peers whose facts could be taken for its own.
    appointed: Option<NodeId>,
    /// Whether the nodes have files, and not records.
    has_files: bool,
}

#[derive(Default)]
pub(crate) struct ReadFault {
    pub fault: Option<Fault>,
    /// Whether it is a sentence or a flat object.
    pub is_short: bool,
    pub problems: Vec<Problem>,
    /// Says which of two readings runs.
    pub remarks: Vec<Problem>,
}

impl Sentence {
    /// Returns the fault in a cluster that has these roles and zones.
    ///
    /// # Errors
    /// If the words are no fault.
    pub fn to_fault(&self, roles: &[NodeRole]) -> Result<Fault, String> {
        let ReadFault { fault, problems, .. } = Cluster::with_names(roles).read("", &self.to_string().into(), None);
        fault.ok_or_else(|| problems[0].message.split(QUOTE).next().unwrap_or_default().to_owned())
    }
}

impl<'c> Cluster<'c> {
    pub fn with_names(names: &'c [NodeRole]) -> Self {
        Cluster { names, protocol: None }
    }

    pub fn of_protocol(
        names: &'c [NodeRole],
        protocol: &ProtocolType,
        config: Option<&dyn Configured>,
        file: &'c ScenarioFile,
    ) -> Self {
        let leaders = config.and_then(|config| catch_panic(|| config.harness(file.nodes)).ok()?.leaders);
        let (family, appointed) = (protocol.family.with_leaders(leaders.as_ref()), leaders.and_then(|it| it.first));
        let kinds = config.map(Configured::message_kinds).unwrap_or_default();
        Cluster {
            names,
            protocol: Some(Known { family, kinds, file, appointed, has_files: protocol.kind().has_files }),
        }
    }

    /// Reads the fault at `key`. `earlier` has the faults before it, unless it is alone in its list.
    pub fn read(&self, key: &str, written: &Value, earlier: Option<&[Fault]>) -> ReadFault {
        let mut read = ReadFault::default();
        let (understood, waits_for_fact, refusal) = match Statement::read(written, self.names) {
            Ok(statement) => {
                let waits = ["when", "whenever", "after"].iter().any(|key| statement.keys.contains_key(*key));
                (statement.understood.clone(), waits, self.convert(key, statement, earlier, &mut read).err())
            }
            Err(refusal) => (refusal.understood.clone(), false, Some(refusal)),
        };

        if let Some(Refusal { why, readings, key: inner, .. }) = refusal {
            // People paste what they see. If one reading does not work, the others would hide that there is a choice.
            if !readings.is_empty() && readings.iter().all(|reading| self.accepts(reading)) {
                let text =
                    |line: &Value| format!("`{}`", line.as_str().map_or_else(|| line.to_string(), str::to_owned));
                let lines = Vec::from_iter(readings.iter().map(text)).join(" or ");
                return ReadFault { problems: vec![Problem::at(key, format!("{why}; write {lines}"))], ..read };
            }
            read.problems = vec![Problem::at(format!("{key}{inner}"), why)];
        }
        if let Some(last) = read.problems.last_mut() {
            let vocabulary = self.protocol.as_ref().map(|it| Vocabulary { family: Some(&it.family), kinds: &it.kinds });
            last.message += &vocabulary.unwrap_or_default().help(&understood, waits_for_fact);
        }
        read
    }

    /// Returns whether a fault is valid here.
    fn accepts(&self, written: &Value) -> bool {
        let (mut read, statement) = (ReadFault::default(), Statement::read(written, self.names));
        let is_read = statement.is_ok_and(|statement| self.convert("", statement, None, &mut read).is_ok());
        let Some(mut fault) = read.fault.filter(|_| is_read && read.problems.is_empty()) else { return false };
        self.protocol.as_ref().is_none_or(|Known { family, file, .. }| {
            crate::load::resolve::config::respell_facts(&mut fault, family);
            fault
                .check_in(family, file.nodes.max(crate::load::resolve::members::nodes_needed(&fault)), file.run.length)
                .is_ok()
        })
    }

    fn convert(
        &self,
        key: &str,
        mut statement: Statement,
        earlier: Option<&[Fault]>,
        read: &mut ReadFault,
    ) -> Result<(), Refusal> {
        let delay = statement.bare_delay().filter(|_| !statement.keys.contains_key("every")).cloned();
        statement.expand();
        let Statement { kind, mut keys, is_nested, is_between, .. } = statement;
        read.is_short = !is_nested;

        for (name, value) in &mut keys {
            let key = if is_nested { format!(".{}.{name}", kind.word) } else { String::new() };
            self.replace_names(name, value, is_nested).map_err(|refusal| Refusal { key, ..refusal })?;
        }
        if keys.get("peer").is_some_and(Value::is_array) {
            rename(&mut keys, "peer", "peers");
        }
        let inner = if is_nested { format!(".{}", kind.word) } else { String::new() };
        check_keys(kind.word, &keys).map_err(|refusal| Refusal { key: inner, ..refusal })?;
        self.choose_lost_changes(kind.word, &mut keys);
        let has_list_of_times = keys.get("at").is_some_and(|at| !at.as_str().is_some_and(|text| text.contains("..")));
        let says_whose_fact = is_nested || keys.contains_key("by");

        // If anything except unknown keys was removed from a fault, the rest is not what the user meant.
        let fault: Option<Fault> = section(key, json!({ kind.word: keys }), &mut read.problems);
        let is_whole = read.problems.iter().all(|problem| matches!(problem.kind, ProblemKind::UnknownKey(_)));
        let Some(fault) = fault.filter(|_| is_whole) else { return Ok(()) };

        let mut remarks = Vec::from_iter(check_length(&fault, is_between)?);
        if let Some((delay, earlier)) = delay.zip(earlier) {
            remarks.extend(check_delay(&fault, &delay, earlier)?);
        }
        // Two times could also be the start and the end, or two starts.
        if let Some(Span { min, max }) = fault.timing.at.filter(|at| at.min < at.max && !is_nested && has_list_of_times)
        {
            remarks.push(format!(
                "begins at a random time, like `at {min}..{max}`; for a period, write `from {min} to {max}`"
            ));
        }
        if let Some(node) = node_that_waits(&fault).filter(|_| !says_whose_fact)
            && self.protocol.as_ref().is_some_and(|known| known.appointed != Some(node))
        {
            let mut own = fault.clone();
            own.timing.by = Some(Target::Node(node));
            let why = format!("the fact could be one of {node}, or of any node");
            return Err(Refusal::with_readings(why, [&own, &fault].map(line_of)));
        }
        read.remarks.extend(remarks.into_iter().map(|text| Problem::at(key, text)));
        read.fault = Some(fault);
        Ok(())
    }

    /// By default, files keep a random part of their unsynced changes. Only the text tells that default from a written
    /// `"unsynced": "lost"`, which therefore becomes the `choice` that keeps nothing.
    fn choose_lost_changes(&self, kind: &str, keys: &mut Object) {
        let is_lost = kind == "crash" && keys.get("unsynced").and_then(|fate| read(fate).ok()) == Some(Unsynced::Lost);
        if is_lost && self.protocol.as_ref().is_some_and(|known| known.has_files) {
            match keys.entry("choice").or_insert(Value::Null) {
                choice @ Value::Null => *choice = json!(0),
                choice if *choice == 0 => {}
                // The check of the fault rejects the two keys together, but cannot see a default.
                _ => keys["unsynced"] = json!(Unsynced::Any),
            }
        }
    }

    /// Replaces the names of zones and roles in the value of a key.
    fn replace_names(&self, key: &str, value: &mut Value, is_nested: bool) -> Result<(), Refusal> {
        match (key, value) {
            ("shape", Value::Object(shape)) => {
                shape.iter_mut().try_for_each(|(name, value)| self.replace_names(name, value, is_nested))
            }
            ("groups", groups) => items(Some(groups)).try_for_each(|group| self.replace(as_group(group))),
            ("links", links) => {
                let mut ends = items(Some(links)).filter_map(Value::as_object_mut).flat_map(Object::values_mut);
                ends.try_for_each(|end| self.replace(end))
            }
            (key, target) if ["target", "peer", "by"].contains(&key) || SHAPES.contains(&key) => {
                self.replace(target)?;
                let mut names = target.as_array().filter(|_| !is_nested).into_iter().flatten();
                let Some(Value::String(word)) = names.find(|name| read::<NodeId>(name).is_err()) else { return Ok(()) };
                Err(format!("found `{word}` in a list, expected only nodes there, and a fault of its own for `{word}`")
                    .into())
            }
            _ => Ok(()),
        }
    }

    /// Refuses a word such as `leader` if a zone has that name too. Either meaning would be a guess.
    fn check_meaning(&self, name: &Value) -> Result<(), Refusal> {
        let (Some(word), Some(known)) = (name.as_str(), &self.protocol) else { return Ok(()) };
        let is_zone = known.file.network.zones.keys().any(|zone| zone.eq_ignore_ascii_case(word));
        if is_zone && read::<Party>(name).is_ok() {
            return Err(format!("`{word}` is both a zone and a kind of target: give the zone another name").into());
        }
        Ok(())
    }

    /// Replaces a name, or each name in a list.
    fn replace(&self, written: &mut Value) -> Result<(), Refusal> {
        let names = if let Value::Array(names) = written { std::mem::take(names) } else { vec![written.take()] };
        let mut all = Vec::new();
        for name in names {
            self.check_meaning(&name)?;
            let Some(text) = name.as_str().filter(|_| read::<Party>(&name).is_err()) else {
                all.push(name);
                continue;
            };
            let known: Vec<&str> = self.names.iter().map(|role| role.name.as_str()).collect();
            let meant = meant(text, &known).or_else(|| meant(&text.replace(['_', ' '], "-"), &known));
            match self.names.iter().find(|role| Some(role.name.as_str()) == meant) {
                Some(NodeRole { nodes: Some(nodes), .. }) => all.extend(nodes.iter().map(|node| json!(node))),
                Some(NodeRole { follows, .. }) => all.push(json!(if *follows { "follower" } else { "leader" })),
                None if text == "rest" => all.push(json!("others")),
                None => {
                    let words = Problem::listed(&Vec::from_iter(Target::words().map(|(word, _)| word)));
                    let others = some_of(self.names.iter().map(|role| format!("`{}`", role.name)));
                    let others =
                        if self.names.is_empty() { others } else { format!("; this cluster also has {others}") };
                    return Err(format!("unknown name `{text}`, expected a node such as `n3`, {words}{others}").into());
                }
            }
        }
        *written = if all.len() == 1 && !written.is_array() { all.remove(0) } else { Value::Array(all) };
        Ok(())
    }
}

/// Finds the mistakes about which the reader of the keys would say too little.
fn check_keys(kind: &str, keys: &Object) -> Result<(), Refusal> {
    let mut times = ["at", "until"].into_iter().filter_map(|key| Some((key, keys.get(key)?.as_str()?)));
    let why = if let Some((key, text)) = times.find(|(_, text)| text.contains(' ') && !is_time(&json!(text))) {
        format!("found `{key} {text}`, expected one time such as `3s`, or a range: `2s..4s`")
    } else if keys.contains_key("until") && kind == "failpoint" {
        "a failpoint stays armed until it strikes, and `for` counts from then: expected no `until`".to_owned()
    } else if keys.contains_key("until") {
        "`until` needs an earlier time in `at`, and no `for`, `every` or `whenever`: expected a duration in `for`"
            .to_owned()
    } else if kind != "failpoint" && !TRIGGERS.iter().any(|key| keys.contains_key(*key)) {
        Fault::NO_TRIGGER.to_owned()
    } else {
        return Ok(());
    };
    Err(why.into())
}

/// Checks a fault with a length whose verb names a moment. Returns a remark if one of two readings runs.
fn check_length(fault: &Fault, is_between: bool) -> Result<Option<String>, Refusal> {
    let (Some(Length::For(length)), Some(target)) = (fault.timing.length, fault.target) else { return Ok(None) };
    let is_stop = matches!(fault.kind, Kind::Crash(_) | Kind::Kill(_) | Kind::Stop(_));
    if let Some(at) = fault.timing.at.filter(|_| is_between && is_stop) {
        let mut drawn = fault.clone().at(Span::new(at.min, at.min + length.max));
        drawn.timing.length = None;
        // Released files name a node and mean the period. With a drawn node, the time may well be drawn too.
        if !target.named().is_empty() {
            return Ok(Some(format!(
                "means `{}`; for a random moment, write `{}`",
                fault.sentence(),
                drawn.sentence()
            )));
        }
        return Err(Refusal::with_readings(
            "`between` could give a period, or a random moment",
            [fault, &drawn].map(line_of),
        ));
    }
    if matches!(&fault.kind, Kind::Restart(restart) if !restart.only_down) && !is_between {
        let mut crash = fault.clone();
        crash.kind = Kind::Crash(Crash::new());
        return Err(Refusal::with_readings("a restart takes no time, but a crash ends with one", [line_of(&crash)]));
    }
    Ok(None)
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
fn check_delay(fault: &Fault, delay: &Value, earlier: &[Fault]) -> Result<Option<String>, Refusal> {
    let (at, delay) = (fault.timing.at.unwrap_or_default(), delay.as_str().unwrap_or_default());
    let (previous, is_first) = (earlier.last().and_then(|last| Some(last.timing.at?.max)), earlier.is_empty());
    let needs_other = fault.kind.is_repair() && !(is_first && matches!(fault.kind, Kind::Join(_)));
    if needs_other || previous.is_some_and(|other| at.min <= other) {
        let why = format!("`after {delay}` could count from another fault, or from the start of the run");
        let later = previous.map(|other| fault.clone().at(Span::new(other + at.min, other + at.max)));
        return Err(Refusal::with_readings(why, later.iter().flat_map(|later| [later, fault]).map(line_of)));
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

/// Returns a fault as an item of the list.
fn line_of(fault: &Fault) -> Value {
    let line = fault.sentence();
    if line.starts_with('{') { json_of(&line).unwrap_or_default() } else { line.into() }
}
