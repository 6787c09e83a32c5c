//! States the implementations of traits. Any crate can contain one, so this module searches them all.

use crate::crates::{Definition, Found, Hidden};
use crate::names::Names;
use crate::record::Facts;
use crate::signature::Scope;
use rustdoc_types::{Impl, ItemEnum};
use std::collections::BTreeMap;

/// Rustdoc lists these traits, but stable Rust cannot name them.
const UNSTABLE: [&str; 4] =
    ["std::marker::Freeze", "std::marker::StructuralPartialEq", "std::marker::UnsafeUnpin", "std::clone::TrivialClone"];

/// Returns the facts by the first item of the library that each implementation names: its type, or else its trait.
pub fn facts(names: &Names, hidden: Hidden) -> BTreeMap<Definition, Facts> {
    let mut by_owner = BTreeMap::new();

    for Found { krate, item } in names.crates.items() {
        // Rustdoc repeats a blanket implementation at each type that it covers. The original is enough.
        if let ItemEnum::Impl(block) = &item.inner
            && block.blanket_impl.is_none()
            && !block.is_negative
            && hidden.allows(item)
        {
            add(block, Scope::new(names, krate), names, &mut by_owner);
        }
    }
    by_owner
}

fn add(block: &Impl, mut scope: Scope, names: &Names, by_owner: &mut BTreeMap<Definition, Facts>) {
    let Some(path) = &block.trait_ else { return };

    // An item in a bound must not become the owner.
    scope.declare(&block.generics);
    scope.take_mentions();

    let target = scope.type_(&block.for_);
    scope.set_self(&target);
    let implemented = scope.path(path);
    let mentions = scope.take_mentions();

    // Users cannot rely on an implementation of a trait that they cannot name.
    let Some((owner, others)) = mentions.split_first() else { return };
    if others.iter().any(|other| names.is_unlisted(other)) || UNSTABLE.contains(&implemented.as_str()) {
        return;
    }

    let facts = by_owner.entry(owner.clone()).or_default();
    let conditions = scope.take_conditions();
    if target == names.of(owner) && conditions.is_empty() && !implemented.contains(['<', '(']) {
        facts.insert(format!("is {implemented}"));
    } else {
        facts.insert(format!("impl {implemented} for {target}{conditions}"));
    }

    for member in block.items.iter().filter_map(|id| scope.krate.index.get(id)) {
        if let ItemEnum::AssocType { type_: Some(type_), .. } = &member.inner
            && let Some(name) = &member.name
        {
            let fact = format!("type <{target} as {implemented}>::{name} = {}", scope.type_(type_));
            let is_internal = scope.take_mentions().iter().any(|mention| names.is_unlisted(mention));
            facts.extend((!is_internal).then_some(fact));
        }
    }
}
