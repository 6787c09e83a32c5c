//! Checks that the paths and the facts of a record still hold.

use crate::crates::{Crates, Definition, Hidden};
use crate::describe::describe;
use crate::exports::{Export, exports};
use crate::names::{Names, Targets, UNLISTED};
use crate::record::{Facts, Heading, Record};
use rustdoc_types::{ItemEnum, Struct, StructKind, Type};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Returns a description of each breaking change since the record.
pub fn check(crates: &Crates, record: &Record) -> Result<Vec<String>, String> {
    let mut breaks = Vec::new();
    let targets = follow_paths(crates, record, &mut breaks)?;

    let names = Names::new(crates, record, &targets);
    let current = describe(&names, targets, Hidden::Include, BTreeSet::new());

    for (heading, entry) in &record.entries {
        // The loss of an item with a path is already reported.
        let Some(facts) = current.get(heading) else {
            if heading.path.starts_with(UNLISTED) {
                breaks.push(format!("{heading}: no signature names this item"));
            }
            continue;
        };

        for lost in entry.facts.iter().filter(|old| !facts.iter().any(|new| implies(new, old))) {
            breaks.push(format!("{heading}:\n  was: {lost}\n  now: {}", successor(lost, &entry.facts, facts)));
        }
    }
    Ok(breaks)
}

/// A path that must lead to an item of the record, and the item that it leads to now.
struct Visit<'a> {
    path: String,
    heading: &'a Heading,
    target: Option<Definition>,
}

/// Follows every path of the record. Two paths of a module may now lead to two modules, if both have all its items.
fn follow_paths(crates: &Crates, record: &Record, breaks: &mut Vec<String>) -> Result<Targets, String> {
    let mut queue = VecDeque::new();
    let mut children: BTreeMap<&str, BTreeMap<Export, &Heading>> = BTreeMap::new();
    for (heading, entry) in &record.entries {
        for path in entry.aliases.iter().chain([&heading.path]) {
            if let Some((module, name)) = path.rsplit_once("::") {
                children.entry(module).or_default().insert(Export::new(name, &heading.kind), heading);
            } else if heading.kind == "mod" {
                crates.require(path)?;
                queue.push_back(Visit { path: path.clone(), heading, target: Some(Definition::root(path)) });
            }
        }
    }

    let mut targets = Targets::new();
    let mut visited: BTreeMap<&Heading, BTreeSet<Definition>> = BTreeMap::new();
    while let Some(Visit { path, heading, target }) = queue.pop_front() {
        let kind = &heading.kind;
        let Some(target) = target.and_then(|target| of_kind(crates, target, kind)) else {
            breaks.push(format!("{kind} {path}: this path no longer leads to such an item"));
            continue;
        };

        let first = targets.entry(heading.clone()).or_insert_with(|| target.clone());
        if kind != "mod" && *first != target {
            breaks.push(format!("{kind} {path}: the paths of `{}` now lead to different items", heading.path));
        }

        if kind == "mod" && visited.entry(heading).or_default().insert(target.clone()) {
            let mut exported = exports(crates, &target, Hidden::Include);
            for (export, heading) in children.get(heading.path.as_str()).into_iter().flatten() {
                let path = format!("{path}::{}", export.name);
                queue.push_back(Visit { path, heading, target: exported.remove(export) });
            }
        }
    }
    Ok(targets)
}

/// Returns the target if it has this kind. A type alias can also replace a struct with named fields. It cannot replace
/// other types, because it provides neither a constructor nor imports of variants.
fn of_kind(crates: &Crates, target: Definition, kind: &str) -> Option<Definition> {
    if target.kind == kind {
        return Some(target);
    }

    let found = crates.find(&target)?;
    let ItemEnum::TypeAlias(alias) = &found.item.inner else { return None };
    let Type::ResolvedPath(path) = &alias.type_ else { return None };

    let renamed = Definition::of(found.krate, path.id)?;
    let inner = &crates.find(&renamed)?.item.inner;
    let has_named_fields = matches!(inner, ItemEnum::Struct(Struct { kind: StructKind::Plain { .. }, .. }));
    (kind == "struct" && has_named_fields && path.args.is_none()).then_some(renamed)
}

/// Returns whether all code that relies on the old fact works with the new one.
fn implies(new: &str, old: &str) -> bool {
    if new == old || new.strip_prefix("const ") == Some(old) {
        return true;
    }

    match (required_items(new), required_items(old)) {
        (Some(new), Some(old)) => new.is_subset(&old),
        _ => false,
    }
}

fn required_items(fact: &str) -> Option<BTreeSet<&str>> {
    Some(fact.strip_prefix("requires {")?.strip_suffix('}')?.split_terminator(", ").collect())
}

/// Returns the new fact about the same member, for the report.
fn successor<'a>(lost: &str, old: &'a Facts, new: &'a Facts) -> &'a str {
    fn subject(fact: &str) -> Option<&str> {
        let before_bounds = fact.trim_start_matches("const ").split(" where ").next()?;
        before_bounds.split(['(', '<', '{', ':', '=']).next()
    }

    new.difference(old).find(|fact| subject(fact) == subject(lost)).map_or("nothing like it", String::as_str)
}
