//! Lists the public names of a module, and follows its re-exports.

use crate::crates::{Crates, Definition, Found, Hidden};
use rustdoc_types::{ItemEnum, Visibility};
use std::collections::{BTreeMap, BTreeSet};

/// A module can export the same name once in each namespace.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub enum Namespace {
    Type,
    Value,
    Macro,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Export {
    pub name: String,
    namespace: Namespace,
}

impl Export {
    pub fn new(name: &str, kind: &str) -> Self {
        let namespace = match kind {
            "fn" | "const" | "static" => Namespace::Value,
            "macro" => Namespace::Macro,
            _ => Namespace::Type,
        };
        Export { name: name.to_owned(), namespace }
    }
}

pub type Exports = BTreeMap<Export, Definition>;

pub fn exports(crates: &Crates, module: &Definition, hidden: Hidden) -> Exports {
    collect(crates, module, hidden, &mut BTreeSet::new())
}

fn collect(crates: &Crates, module: &Definition, hidden: Hidden, open: &mut BTreeSet<Definition>) -> Exports {
    let Some(Found { krate, item }) = crates.find(module) else { return Exports::new() };
    let children = match &item.inner {
        ItemEnum::Module(module) => &module.items,
        ItemEnum::Enum(enumeration) => &enumeration.variants,
        _ => return Exports::new(),
    };

    // Globs can import each other.
    if !open.insert(module.clone()) {
        return Exports::new();
    }

    let mut named = Vec::new();
    let mut globs = Vec::new();
    for child in children.iter().map(|id| &krate.index[id]) {
        let (name, target) = match &child.inner {
            ItemEnum::Use(import) => (Some(&import.name), import.id),
            _ => (child.name.as_ref(), Some(child.id)),
        };
        let (Some(name), Some(target)) = (name, target.and_then(|id| Definition::of(krate, id))) else { continue };
        let is_public = matches!(child.visibility, Visibility::Public | Visibility::Default) && hidden.allows(child);

        if matches!(&child.inner, ItemEnum::Use(import) if import.is_glob) {
            globs.extend(is_public.then(|| collect(crates, &target, hidden, open)));
        } else {
            let is_shown = is_public && crates.find(&target).is_none_or(|found| hidden.allows(found.item));
            named.push((Export::new(name, target.kind), is_shown.then_some(target)));
        }
    }
    open.remove(module);

    // A named item shadows a glob, even if it is private.
    let mut exports = merge_globs(globs);
    for (export, target) in named {
        match target {
            Some(target) => exports.insert(export, target),
            None => exports.remove(&export),
        };
    }
    exports
}

/// Leaves out each name that two globs give to different items, because nobody can use it.
fn merge_globs(globs: Vec<Exports>) -> Exports {
    let mut candidates: BTreeMap<Export, BTreeSet<Definition>> = BTreeMap::new();
    for (export, target) in globs.into_iter().flatten() {
        candidates.entry(export).or_default().insert(target);
    }

    candidates.retain(|_, targets| targets.len() == 1);
    candidates.into_iter().filter_map(|(export, mut targets)| Some((export, targets.pop_first()?))).collect()
}
