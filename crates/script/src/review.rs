//! Judges what a search has used of a script. JavaScript forgives a misspelt name, and a pass must not.
//!
//! A field that no read has found and a handler without an effect are only suspects: the runs may have been short, or
//! may have left out the fault that they need. A single run counts only what `proofs.rs` can prove. Commands leave the
//! rest to `probe.rs`. Either way, a slip makes the verdict vacuous.

use crate::script::{Function, Program, Property, Script};
use splitbrain_core::design::{Review, Site, Usage, Use, Watcher};
use splitbrain_core::node::NodeId;
use splitbrain_core::text::names::nearest;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;
use std::sync::atomic::Ordering;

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

thread_local! {
    /// What the run on this thread has used. Its verdict must not depend on the runs of other threads.
    static USAGE_OF_RUN: RefCell<Usage> = const { RefCell::new(Usage::new()) };
}

/// A read that has never found its field in an owner.
pub(crate) struct Miss<'u> {
    pub owner: &'u str,
    pub field: &'u str,
    site: Site,
    line: usize,
}

/// The suspects that count as slips.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counted {
    /// Those that no further run could clear.
    Proven,
    /// All that a probe has left.
    All,
}

impl Program {
    /// Takes what a call has used for the first time in its run.
    pub fn note_uses(&self, news: &mut Vec<Use>) {
        USAGE_OF_RUN.with_borrow_mut(|usage| usage.extend(news.iter().cloned()));
        self.usage.lock().unwrap_or_else(PoisonError::into_inner).extend(news.drain(..));
    }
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

        let mut review = script.slips(usage, &all, nodes, Counted::All);
        // The slips have those that nothing sends or sets.
        for (name, line) in script.idle_handlers(usage).into_iter().filter(|(name, _)| !script.is_unreachable(name)) {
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
        // A probe that has ended early has not had the chance to clear its suspects.
        let counted = if self.has_exceeded.load(Ordering::Relaxed) { Counted::Proven } else { Counted::All };
        self.script.slips(usage, &all, nodes, counted).slips
    }

    fn begin_run(&self) {
        USAGE_OF_RUN.take();
    }

    fn proven_slips(&self, nodes: u32) -> Vec<String> {
        // A probe only collects what its runs use.
        if self.watched.is_some() {
            return Vec::new();
        }
        let usage = USAGE_OF_RUN.take();
        self.script.slips(&usage, &usage, nodes, Counted::Proven).slips
    }
}

pub(crate) fn advice(name: &str) -> String {
    format!("; if that is meant, add `optional: [\"{name}\"]`")
}

impl Script {
    pub fn is_optional(&self, name: &str) -> bool {
        self.description.optional.iter().any(|optional| optional == name)
    }

    /// Returns the line and the name of each handler, with its function in each role that shares the code.
    pub fn handlers(&self) -> BTreeMap<(usize, &str), Vec<Function>> {
        let tables = self.description.roles.iter().flat_map(|role| [&role.requests, &role.messages, &role.timers]);
        let mut handlers = BTreeMap::<_, Vec<_>>::new();
        for (name, function) in tables.flatten() {
            let line = self.source.line_of(name, self.description.places[function.0].line);
            handlers.entry((line, name.as_str())).or_default().push(*function);
        }
        handlers
    }

    fn idle_handlers(&self, usage: &Usage) -> Vec<(&str, usize)> {
        let idle = self.handlers().into_iter().filter(|(_, functions)| !has(usage, Use::Ran, functions));
        idle.map(|((line, name), _)| (name, line)).filter(|(name, _)| !self.is_optional(name)).collect()
    }

    /// Returns the handlers that have run in `usage`, but have no effect in `all`, although their code promises one.
    fn vain_handlers(&self, usage: &Usage, all: &Usage) -> Vec<(&str, usize)> {
        let is_vain = |functions: &[Function]| {
            has(usage, Use::Ran, functions) && !has(all, Use::Acted, functions) && self.should_act(functions[0])
        };
        let vain = self.handlers().into_iter().filter(|(_, functions)| is_vain(functions));
        vain.map(|((line, name), _)| (name, line)).filter(|(name, _)| !self.is_optional(name)).collect()
    }

    /// Returns the safety properties that have taken nodes, but have never read a field.
    fn blind_properties(&self, all: &Usage) -> Vec<&Property> {
        let always = self.description.always.iter();
        always.filter(|it| !all.contains(&Use::Ran(it.function.0)) && !self.is_optional(&it.name)).collect()
    }

    fn exercised(&self, usage: &Usage) -> Vec<String> {
        let handlers = self.handlers();
        let (run, all) = (handlers.values().filter(|it| has(usage, Use::Ran, it)).count(), handlers.len());
        let read = BTreeSet::from_iter(found(usage).map(|(_, field)| field));
        let unread = BTreeSet::from_iter(written(usage).map(|(_, field, _)| field).filter(|it| !read.contains(it)));

        let mut line = format!("{run} of {all} handlers; {} of {} fields", read.len(), read.len() + unread.len());
        if !unread.is_empty() {
            line += &format!(", but nothing reads `{}`", Vec::from_iter(unread).join("`, `"));
        }
        vec![line]
    }

    /// Returns whether further runs could clear a suspect.
    fn has_suspects(&self, usage: &Usage, all: &Usage, nodes: u32) -> bool {
        let can_exist = |miss: &Miss| miss.owner != ANY_OBJECT && FIXED.iter().all(|(owner, _)| *owner != miss.owner);
        self.misses(usage, all, nodes).iter().any(can_exist)
            || !self.unread(usage, all).is_empty()
            || !self.blind_properties(all).is_empty()
            || !self.vain_handlers(usage, all).is_empty()
    }

    /// Returns the reads in `usage` that find their field nowhere in `all`.
    pub fn misses<'u>(&self, usage: &'u Usage, all: &Usage, nodes: u32) -> Vec<Miss<'u>> {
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

    fn slips(&self, usage: &Usage, all: &Usage, nodes: u32, counted: Counted) -> Review {
        let (file, counts_all) = (&self.file.file, counted == Counted::All);
        let mut review = Review { slips: self.written_slips().to_vec(), ..Review::default() };

        let mut misses = self.misses(usage, all, nodes);
        misses.retain(|miss| counts_all || self.can_never_find(miss, all));
        let misses = BTreeMap::from_iter(misses.iter().rev().map(|miss| ((miss.line, miss.field), miss.owner)));
        for ((line, field), owner) in &misses {
            let hint =
                self.meant(owner, field, all).map_or(advice(field), |meant| format!("; did you mean `{meant}`?"));
            let owner = if *owner == ANY_OBJECT { ANY_OBJECT.to_owned() } else { format!("`{owner}`") };
            review.slips.push(format!("{file}:{line}: `{field}` is read, but no {owner} has it{hint}"));
        }

        for Property { name, function } in self.blind_properties(all) {
            if counts_all || self.can_never_read(*function) {
                let (line, what) = (self.description.places[function.0].line, "takes the nodes, but reads no field");
                review.slips.push(format!("{file}:{line}: `{name}` {what}{}", advice(name)));
            }
        }

        if counts_all {
            let vain = self.vain_handlers(usage, all).into_iter().map(|(name, line)| self.without_effect(name, line));
            review.slips.extend(vain.filter(|slip| !self.written_slips().contains(slip)));
        }

        for (field, (owner, meant)) in self.unread(usage, all) {
            let what =
                format!("{file}:{}: `{owner}.{field}` is written, but never read", self.source.line_of(field, 1));
            match meant {
                Some(meant) if misses.keys().any(|(_, missed)| *missed == meant) => {}
                Some(_) if !counts_all && !self.source.only_writes(field) => {}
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

/// Returns whether one of these functions has this use.
fn has(usage: &Usage, used: fn(usize) -> Use, functions: &[Function]) -> bool {
    functions.iter().any(|function| usage.contains(&used(function.0)))
}

/// Iterates over the owners and the fields of the reads that have found something.
pub(crate) fn found(usage: &Usage) -> impl Iterator<Item = (&str, &str)> {
    usage
        .iter()
        .filter_map(|used| if let Use::Found { owner, field, .. } = used { Some((&**owner, &**field)) } else { None })
}

fn missed(usage: &Usage) -> impl Iterator<Item = (&str, &str)> {
    usage
        .iter()
        .filter_map(|used| if let Use::Missed { owner, field, .. } = used { Some((&**owner, &**field)) } else { None })
}

pub(crate) fn written(usage: &Usage) -> impl Iterator<Item = (&str, &str, bool)> {
    usage.iter().filter_map(|used| match used {
        Use::Wrote { owner, field, is_added } => Some((&**owner, &**field, *is_added)),
        _ => None,
    })
}
