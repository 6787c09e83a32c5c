//! Finds the public items of a version, and collects the facts about them.

use crate::crates::{Crates, Definition, Hidden};
use crate::exports::exports;
use crate::names::{Names, Targets, foreign_name};
use crate::record::{Facts, Heading, Record};
use crate::signature::Scope;
use crate::{impls, members};
use rustdoc_types::Visibility;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Records all items that users can reach from these crates, except hidden ones.
pub fn record(crates: &Crates, roots: &[&str]) -> Result<Record, String> {
    roots.iter().try_for_each(|root| crates.require(root))?;

    let mut record = Record::default();
    let mut targets = Targets::new();
    for (definition, mut paths) in public_paths(crates, roots, Hidden::Skip) {
        let heading = Heading { path: paths.remove(0), kind: definition.kind.to_owned() };
        record.entries.entry(heading.clone()).or_default().aliases.extend(paths);
        targets.insert(heading, definition);
    }

    // A public signature can name an item of a hidden module, which remains internal.
    let internal = public_paths(crates, roots, Hidden::Include).into_keys().collect();
    let names = Names::new(crates, &record, &targets);
    for (heading, facts) in describe(&names, targets, Hidden::Skip, internal) {
        record.entries.entry(heading).or_default().facts = facts;
    }
    Ok(record)
}

/// Returns the paths of each item, by root and then by length.
fn public_paths(crates: &Crates, roots: &[&str], hidden: Hidden) -> BTreeMap<Definition, Vec<String>> {
    let mut paths: BTreeMap<Definition, Vec<String>> = BTreeMap::new();

    for root in roots {
        let mut queue = VecDeque::from([(root.to_string(), Definition::root(root))]);
        while let Some((path, definition)) = queue.pop_front() {
            // One visit per module keeps the record short, and ends cycles.
            if definition.kind == "mod" && !paths.contains_key(&definition) {
                for (export, target) in exports(crates, &definition, hidden) {
                    queue.push_back((format!("{path}::{}", export.name), target));
                }
            }
            paths.entry(definition).or_default().push(path);
        }
    }
    paths
}

/// Returns the facts about the targets, and about the types without a path that their signatures name. Users can call
/// the methods of such a type too. It is left out if it is in `skipped`.
pub fn describe(
    names: &Names,
    targets: Targets,
    hidden: Hidden,
    mut skipped: BTreeSet<Definition>,
) -> BTreeMap<Heading, Facts> {
    let implementations = impls::facts(names, hidden);
    let mut described: BTreeMap<Heading, Facts> = BTreeMap::new();
    let mut queue: Vec<_> = targets.into_iter().collect();

    while let Some((heading, definition)) = queue.pop() {
        let Some(found) = names.crates.find(&definition) else {
            described.entry(heading).or_default().insert(format!("re-exports {}", foreign_name(&definition)));
            continue;
        };

        let scope = Scope::new(names, found.krate);
        let facts = described.entry(heading).or_default();
        facts.extend(members::facts(found.item, &names.of(&definition), scope.clone(), hidden));
        facts.extend(implementations.get(&definition).into_iter().flatten().cloned());

        for mention in scope.take_mentions() {
            let item = names.crates.find(&mention).expect("a mention is an item of the library").item;
            let is_usable = item.visibility == Visibility::Public && hidden.allows(item);
            if is_usable && names.is_unlisted(&mention) && skipped.insert(mention.clone()) {
                queue.push((Heading { path: names.of(&mention), kind: mention.kind.to_owned() }, mention));
            }
        }
    }
    described
}
