//! Judges what a search has used of a script. JavaScript forgives a misspelt name, and a pass must not.
//!
//! A field that no read has found and a handler that has not run are only suspects: the search may have been short, or
//! may have left out the fault that they need. A *probe* decides. It is a short hunt without assumptions, in which a
//! property ends a run only by exceeding a limit.

use crate::script::{Description, Function, Program, Script};
use crate::source::Word;
use serde_json::json;
use splitbrain_core::design::{Review, Site, Usage, Use, Watcher};
use splitbrain_core::node::NodeId;
use splitbrain_core::text::names::nearest;
use splitbrain_results::Journal;
use splitbrain_scenario::{Scenario, SeedRange};
use splitbrain_search::hunt::{EXPLORE, Hunt, Search, Stop, candidates};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, PoisonError};

/// The numbers of seeds in a probe without faults, and in one with all faults.
const CALM_SEEDS: u64 = 10;
const FAULTY_SEEDS: u64 = 100;
/// Without its assumptions, a design may multiply its messages. A run of a probe ends after so many events.
const EVENTS_MAX: u64 = 20_000;

/// The owner of all objects that exist only within a call. Their reads are seen only if they fail.
const ANY_OBJECT: &str = "object";

/// The owners whose fields the script does not choose, each with some that it has. `prelude/views.js` names them.
const FIXED: [(&str, &[&str]); 12] = [
    ("Array", &["length"]),
    ("String", &["length"]),
    ("Set", &["size"]),
    ("Map", &["size"]),
    ("Number", &[]),
    ("Boolean", &[]),
    ("Function", &[]),
    ("nodes", &["length"]),
    ("more", &["saved", "settings", "history"]),
    ("cx.roles", &[]),
    ("cx.settings", &[]),
    (
        "cx",
        &[
            "id",
            "index",
            "role",
            "nodes",
            "peers",
            "roles",
            "settings",
            "from",
            "saved",
            "send",
            "broadcast",
            "setTimer",
            "cancelTimer",
            "save",
            "reply",
            "refuse",
            "redirect",
            "now",
            "choose",
        ],
    ),
];

/// A read that has never found its field in an owner.
struct Miss<'u> {
    owner: &'u str,
    field: &'u str,
    site: Site,
    line: usize,
}

impl Watcher for Program {
    fn usage(&self) -> Usage {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn review(&self, usage: &Usage, nodes: u32) -> Review {
        // A probe is a hunt too.
        if self.watched.is_some() {
            return Review::default();
        }
        let script = &*self.script;
        let is_clear = |all: &Usage| script.idle_handlers(all).is_empty() && !script.has_suspects(usage, all, nodes);
        let (calm, all) = self.probe(usage, nodes, &is_clear);

        let mut review = script.review_fields(usage, &all, nodes);
        for (name, line) in script.idle_handlers(usage) {
            let is_idle_in = |usage| script.idle_handlers(usage).contains(&(name, line));
            let handler = format!("{}:{line}: the handler `{name}`", script.file.file);
            match (is_idle_in(&calm), is_idle_in(&all)) {
                (true, false) => review.untested.push(format!("{handler} needs faults that this search did not have")),
                (true, true) => review.idle_handlers.push(format!("{handler} never runs{}", advice(name))),
                (false, _) => {
                    review.idle_handlers.push(format!("{handler} has not run in this search, although it can"))
                }
            }
        }
        review.exercised = script.exercised(usage);
        review
    }

    fn slips(&self, usage: &Usage, nodes: u32) -> Vec<String> {
        let (_, all) = self.probe(usage, nodes, &|all| !self.script.has_suspects(usage, all, nodes));
        // These are only warnings, and a probe that has ended early would give false ones.
        if self.has_exceeded.load(Ordering::Relaxed) {
            return Vec::new();
        }
        self.script.review_fields(usage, &all, nodes).slips
    }

    fn begin_run(&self) {}

    fn slips_of_run(&self, _: u32) -> Vec<String> {
        Vec::new()
    }
}

fn advice(name: &str) -> String {
    format!("; if that is meant, add `optional: [\"{name}\"]`")
}

impl Program {
    /// Adds the usage of runs without faults to that of a search, and then that of runs with faults. Returns both
    /// results. Stops as soon as no suspect is left.
    fn probe(&self, usage: &Usage, nodes: u32, is_clear: &(dyn Fn(&Usage) -> bool + Sync)) -> (Usage, Usage) {
        let misses = self.script.misses(usage, usage, nodes);
        let watched: Arc<[Word]> = misses.iter().filter_map(|miss| self.script.source.word(miss.field)).collect();
        let with_seeds = |known: &Usage, plan: Option<&str>, seeds: u64| {
            let mut all = known.clone();
            if !is_clear(known) {
                self.hunt(&watched, (nodes, plan, seeds), &mut |more| {
                    all.extend(more.iter().cloned());
                    is_clear(&all)
                });
            }
            all
        };
        let calm = with_seeds(usage, Some("calm"), CALM_SEEDS);
        let all = with_seeds(&calm, None, FAULTY_SEEDS);

        // How far the runs have got before a limit has ended them depends on the threads, so they clear no suspect.
        if self.has_exceeded.load(Ordering::Relaxed) {
            return (usage.clone(), usage.clone());
        }
        (calm, all)
    }

    /// Passes the usage so far to `is_enough` after each round.
    fn hunt(
        &self,
        watched: &Arc<[Word]>,
        (nodes, plan, seeds): (u32, Option<&str>, u64),
        is_enough: &mut dyn FnMut(&Usage) -> bool,
    ) -> Option<()> {
        let program = Program { watched: Some(watched.clone()), ..self.clone() };
        let entry = splitbrain_simple::entry_of("script", move |_| Ok(program.with_new_usage().cluster()));
        let mut file = json!({ "protocol": entry.name, "nodes": nodes });
        if let Some(length) = self.script.usual_scenario().ok()?.get("run") {
            file["run"] = length.clone();
        }
        let overrides = plan.map(|plan| format!("plan={plan}"));
        let overrides = Vec::from_iter(overrides.into_iter().chain([format!("run.events={EVENTS_MAX}")]));
        let scenario = Scenario::parse(&file.to_string(), "probe", &overrides).ok()?;
        let mut candidates = candidates(&entry, entry.swarm(scenario).ok()?).ok()?;
        candidates.retain(|candidate| candidate.plan != EXPLORE);

        let is_done = AtomicBool::new(false);
        let stop = Stop { at_first_failure: false, known: &[], is_late: &|| is_done.load(Ordering::Relaxed) };
        let search = Search { candidates: &candidates, servers: None, earlier: None, aim: None, stop };
        let mut pass_on = |hunt: &Hunt| {
            // The number of runs that were under way at the end depends on the threads, so they must not count.
            if !is_done.load(Ordering::Relaxed) && is_enough(&hunt.usage) {
                is_done.store(true, Ordering::Relaxed);
            }
        };
        let hunt = search.run_plans(SeedRange { first: 0, last: seeds - 1 }, &mut Journal::none(), &mut pass_on);
        pass_on(&hunt);
        Some(())
    }
}

impl Script {
    fn is_optional(&self, name: &str) -> bool {
        self.description.optional.iter().any(|optional| optional == name)
    }

    /// Returns the name and the line of each handler, and whether it has run. Roles can share their code.
    fn handlers(&self, usage: &Usage) -> BTreeMap<(usize, &str), bool> {
        let tables = self.description.roles.iter().flat_map(|role| [&role.requests, &role.messages, &role.timers]);
        let mut handlers = BTreeMap::new();
        for (name, Function(function)) in tables.flatten() {
            let line = self.source.line_of(name, self.description.places[*function].line);
            *handlers.entry((line, name.as_str())).or_default() |= usage.contains(&Use::Ran(*function));
        }
        handlers
    }

    fn idle_handlers(&self, usage: &Usage) -> Vec<(&str, usize)> {
        let idle = self.handlers(usage).into_iter().filter(|((_, name), has_run)| !has_run && !self.is_optional(name));
        idle.map(|((line, name), _)| (name, line)).collect()
    }

    /// Returns the name and the line of each safety property that has taken nodes, but has never read a field.
    fn blind_properties(&self, all: &Usage) -> Vec<(&str, usize)> {
        let Description { always, places, .. } = &self.description;
        let blind = always.iter().filter(|it| !all.contains(&Use::Ran(it.function.0)) && !self.is_optional(&it.name));
        blind.map(|it| (it.name.as_str(), places[it.function.0].line)).collect()
    }

    fn exercised(&self, usage: &Usage) -> Vec<String> {
        let handlers = self.handlers(usage);
        let (run, all) = (handlers.values().filter(|has_run| **has_run).count(), handlers.len());
        let read = BTreeSet::from_iter(found(usage).map(|(_, field)| field));
        let unread = BTreeSet::from_iter(written(usage).map(|(_, field, _)| field).filter(|it| !read.contains(it)));

        let mut line = format!("{run} of {all} handlers; {} of {} fields", read.len(), read.len() + unread.len());
        if !unread.is_empty() {
            line += &format!(", but nothing reads `{}`", Vec::from_iter(unread).join("`, `"));
        }
        vec![line]
    }

    /// Returns whether further runs could clear a field.
    fn has_suspects(&self, usage: &Usage, all: &Usage, nodes: u32) -> bool {
        let can_exist = |miss: &Miss| miss.owner != ANY_OBJECT && FIXED.iter().all(|(owner, _)| *owner != miss.owner);
        self.misses(usage, all, nodes).iter().any(can_exist)
            || !self.unread(usage, all).is_empty()
            || !self.blind_properties(all).is_empty()
    }

    /// Returns the reads in `usage` that find their field nowhere in `all`.
    fn misses<'u>(&self, usage: &'u Usage, all: &Usage, nodes: u32) -> Vec<Miss<'u>> {
        let is_found = |miss: &Miss| {
            all.iter().any(|used| match used {
                // A helper or a property can get objects of several kinds, of which only some have the field.
                Use::Found { owner, field, site } => {
                    field == miss.field && (owner == miss.owner || *site == Some(miss.site))
                }
                _ => false,
            })
        };
        let is_slip = |miss: &Miss| match miss.owner {
            _ if self.is_optional(miss.field) => false,
            // A node is missing while it is down, and a table by node may have no entry yet.
            _ if (0..nodes).any(|node| NodeId::new(node).to_string() == miss.field) => false,
            ANY_OBJECT => self.source.never_defines(miss.field) && found(all).all(|(_, field)| field != miss.field),
            _ => !is_found(miss),
        };
        let miss = |used: &'u Use| {
            let Use::Missed { owner, field, site } = used else { return None };
            Some(Miss { owner, field, site: *site, line: self.source.line_of_read(field, site.0)? })
        };
        usage.iter().filter_map(miss).filter(is_slip).collect()
    }

    /// Returns the fields in `usage` that nothing reads, although they look as if something should. Each has the field
    /// that was probably meant, if there is one.
    fn unread<'u>(&self, usage: &'u Usage, all: &'u Usage) -> BTreeMap<&'u str, (&'u str, Option<&'u str>)> {
        let mut unread = BTreeMap::new();
        for (owner, field, is_added) in written(usage) {
            let is_key = field.parse::<NodeId>().is_ok() || self.source.has_string(field);
            if is_key || self.is_optional(field) || found(all).chain(missed(all)).any(|(_, read)| read == field) {
                continue;
            }
            // A field that an object has from its beginning may be there only for pictures.
            let wanted = missed(all).chain(found(all).filter(|_| is_added)).filter(|(other, _)| *other == owner);
            let meant = nearest(field, &Vec::from_iter(wanted.map(|(_, read)| read)));
            if meant.is_some() || is_added && !unread.contains_key(field) && field != "role" {
                unread.insert(field, (owner, meant));
            }
        }
        unread
    }

    fn review_fields(&self, usage: &Usage, all: &Usage, nodes: u32) -> Review {
        let (file, mut review) = (&self.file.file, Review::default());
        let misses = self.misses(usage, all, nodes);
        let misses = BTreeMap::from_iter(misses.iter().rev().map(|miss| ((miss.line, miss.field), miss.owner)));
        for ((line, field), owner) in &misses {
            let hint =
                self.meant(owner, field, all).map_or(advice(field), |meant| format!("; did you mean `{meant}`?"));
            let owner = if *owner == ANY_OBJECT { ANY_OBJECT.to_owned() } else { format!("`{owner}`") };
            review.slips.push(format!("{file}:{line}: `{field}` is read, but no {owner} has it{hint}"));
        }

        for (name, line) in self.blind_properties(all) {
            review.slips.push(format!("{file}:{line}: `{name}` takes the nodes, but reads no field{}", advice(name)));
        }

        for (text, line, other) in self.source.misspelt_strings() {
            let what = format!("\"{text}\" is compared, but only \"{other}\" is a value");
            review.slips.push(format!("{file}:{line}: {what}{}", advice(text)));
        }
        for (method, line) in self.source.mute_callbacks() {
            review.slips.push(format!("{file}:{line}: the callback of `{method}` has braces, but no `return`"));
        }

        for (field, (owner, meant)) in self.unread(usage, all) {
            let what =
                format!("{file}:{}: `{owner}.{field}` is written, but never read", self.source.line_of(field, 1));
            match meant {
                Some(meant) if misses.keys().any(|(_, missed)| *missed == meant) => {}
                Some(meant) => review.slips.push(format!("{what}; did you mean `{meant}`?")),
                None => review.doubts.push(what + &advice(field)),
            }
        }
        review
    }

    /// Returns the field of an owner that is most like one that it lacks.
    fn meant<'a>(&'a self, owner: &str, field: &str, all: &'a Usage) -> Option<&'a str> {
        let fixed = FIXED.iter().find(|(name, _)| *name == owner).map(|(_, fields)| *fields);
        if let (Some([count]), "length" | "size") = (fixed, field) {
            return Some(count);
        }
        let seen = found(all).chain(written(all).map(|(owner, field, _)| (owner, field)));
        let seen = seen.filter(|(other, _)| *other == owner).map(|(_, field)| field);
        let roles = self.description.roles.iter().filter(|_| ["nodes", "cx.roles"].contains(&owner));
        let settings = self.description.settings.keys().filter(|_| owner == "cx.settings").map(String::as_str);
        let known = seen.chain(roles.filter_map(|role| role.name.as_deref())).chain(settings);
        nearest(field, &Vec::from_iter(known.chain(fixed.into_iter().flatten().copied())))
    }
}

/// Iterates over the owners and the fields of the reads that have found something.
fn found(usage: &Usage) -> impl Iterator<Item = (&str, &str)> {
    usage
        .iter()
        .filter_map(|used| if let Use::Found { owner, field, .. } = used { Some((&**owner, &**field)) } else { None })
}

fn missed(usage: &Usage) -> impl Iterator<Item = (&str, &str)> {
    usage
        .iter()
        .filter_map(|used| if let Use::Missed { owner, field, .. } = used { Some((&**owner, &**field)) } else { None })
}

fn written(usage: &Usage) -> impl Iterator<Item = (&str, &str, bool)> {
    usage.iter().filter_map(|used| match used {
        Use::Wrote { owner, field, is_added } => Some((&**owner, &**field, *is_added)),
        _ => None,
    })
}
