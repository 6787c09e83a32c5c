//! States the facts about one item: its signature, fields, variants and methods.

use crate::crates::Hidden;
use crate::record::Facts;
use crate::signature::{Scope, join};
use rustdoc_types::{Attribute, Enum, Generics, Id, Item, ItemEnum, StructKind, Trait, VariantKind, Visibility};
use std::collections::BTreeSet;

/// Returns the facts about an item that signatures call `name`, without its implementations of traits.
pub fn facts(item: &Item, name: &str, scope: Scope, hidden: Hidden) -> Facts {
    let mut members = Members { scope, hidden, facts: Facts::new() };

    match &item.inner {
        ItemEnum::Struct(structure) => {
            members.methods(&structure.impls, name);
            members.generics(&structure.generics, name);
            members.structure(item, &structure.kind);
        }
        ItemEnum::Enum(enumeration) => {
            members.methods(&enumeration.impls, name);
            members.generics(&enumeration.generics, name);
            members.variants(item, enumeration);
        }
        ItemEnum::Trait(definition) => members.trait_items(definition),
        // The heading has the name, and a re-export can give it to an item with another name.
        _ => members.facts.extend(signature(item, "_", members.scope.clone())),
    }
    members.facts
}

struct Members<'a> {
    scope: Scope<'a>,
    hidden: Hidden,
    facts: Facts,
}

impl<'a> Members<'a> {
    fn items<'i>(&self, ids: impl IntoIterator<Item = &'i Id>) -> Vec<&'a Item> {
        ids.into_iter().map(|id| &self.scope.krate.index[id]).collect()
    }

    /// Variants, their fields and the items of traits have the default visibility.
    fn is_public(&self, item: &Item) -> bool {
        matches!(item.visibility, Visibility::Public | Visibility::Default) && self.hidden.allows(item)
    }

    fn generics(&mut self, generics: &Generics, name: &str) {
        let parameters = self.scope.declare(generics);
        self.scope.set_self(&format!("{name}{parameters}"));
        self.facts.insert(format!("declared _{parameters}{}", self.scope.take_conditions()));
    }

    fn structure(&mut self, item: &Item, kind: &StructKind) {
        match kind {
            StructKind::Unit => self.fields(item, "", "unit", Vec::new()),
            StructKind::Tuple(fields) => self.fields(item, "", "tuple", self.items(fields.iter().flatten())),
            StructKind::Plain { fields, .. } => self.fields(item, "", "fields", self.items(fields)),
        }
    }

    fn variants(&mut self, item: &Item, enumeration: &Enum) {
        let variants = self.items(&enumeration.variants);
        if self.is_exhaustive(item, &variants) {
            self.facts.insert(format!("exactly variants {}", braces(variants.iter().map(|variant| name(variant)))));
        }

        for variant in variants {
            let ItemEnum::Variant(inner) = &variant.inner else { continue };
            if !self.is_public(variant) {
                continue;
            }

            let prefix = format!("variant {}: ", name(variant));
            match &inner.kind {
                VariantKind::Plain => self.fields(variant, &prefix, "unit", Vec::new()),
                VariantKind::Tuple(ids) => self.fields(variant, &prefix, "tuple", self.items(ids.iter().flatten())),
                VariantKind::Struct { fields, .. } => self.fields(variant, &prefix, "fields", self.items(fields)),
            }
        }
    }

    fn fields(&mut self, owner: &Item, prefix: &str, shape: &str, fields: Vec<&Item>) {
        let public = fields.iter().filter(|field| self.is_public(field));
        let typed: Vec<String> =
            public.filter_map(|field| signature(field, &name(field), self.scope.clone())).collect();

        if self.is_exhaustive(owner, &fields) {
            let list = if typed.is_empty() { String::new() } else { format!(" {}", braces(typed.clone())) };
            self.facts.insert(format!("{prefix}exactly {shape}{list}"));

            // That fact implies those below. Only a check needs them, because the released type may have been open.
            if self.hidden == Hidden::Skip {
                return;
            }
        }

        self.facts.extend(typed.iter().map(|field| format!("{prefix}field {field}")));
        if matches!(owner.inner, ItemEnum::Variant(_)) {
            self.facts.insert(format!("{prefix}exists"));
        }
    }

    /// Returns whether a user can list all parts, in a literal or in a `match`.
    fn is_exhaustive(&self, owner: &Item, parts: &[&Item]) -> bool {
        !owner.attrs.contains(&Attribute::NonExhaustive) && parts.iter().all(|part| self.is_public(part))
    }

    fn methods(&mut self, impls: &[Id], owner: &str) {
        for block in self.items(impls) {
            let ItemEnum::Impl(inner) = &block.inner else { continue };
            let mut members = self.items(&inner.items);
            members.retain(|member| self.is_public(member));
            if inner.trait_.is_some() || !self.hidden.allows(block) || members.is_empty() {
                continue;
            }

            let mut scope = self.scope.clone();
            scope.declare(&inner.generics);
            let target = scope.type_(&inner.for_);
            scope.set_self(&target);

            // A generic type can have a method for only some of its arguments.
            let suffix = if target == owner { String::new() } else { format!(" in {target}") };
            for member in members {
                self.facts.extend(signature(member, &name(member), scope.clone()).map(|text| text + &suffix));
            }
        }
    }

    fn trait_items(&mut self, definition: &Trait) {
        let parameters = self.scope.declare(&definition.generics);
        self.scope.require("Self", self.scope.bounds(&definition.bounds));
        let safety = if definition.is_unsafe { "unsafe " } else { "" };
        self.facts.insert(format!("declared {safety}_{parameters}{}", self.scope.take_conditions()));

        if definition.is_dyn_compatible {
            self.facts.insert("allows dyn".to_owned());
        }

        // An implementation must define a required item even if that is hidden.
        let items = self.items(&definition.items);
        let required = items.iter().filter(|item| is_required(item)).map(|item| name(item));
        self.facts.insert(format!("requires {}", braces(required)));

        for item in items.into_iter().filter(|item| self.hidden.allows(item)) {
            self.facts.extend(signature(item, &name(item), self.scope.clone()));
        }
    }
}

fn signature(item: &Item, name: &str, mut scope: Scope) -> Option<String> {
    let text = match &item.inner {
        ItemEnum::Function(function) => return Some(scope.function(name, function)),
        ItemEnum::StructField(type_) => format!("{name}: {}", scope.type_(type_)),
        ItemEnum::Static(value) => format!("static {name}: {}", scope.type_(&value.type_)),
        ItemEnum::Constant { type_, .. } | ItemEnum::AssocConst { type_, .. } => {
            format!("const {name}: {}", scope.type_(type_))
        }
        ItemEnum::TypeAlias(alias) => {
            format!("type {name}{} = {}", scope.declare(&alias.generics), scope.type_(&alias.type_))
        }
        ItemEnum::AssocType { generics, bounds, .. } => {
            let parameters = scope.declare(generics);
            scope.require(name, scope.bounds(bounds));
            format!("type {name}{parameters}")
        }
        _ => return None,
    };
    Some(text + &scope.take_conditions())
}

fn is_required(item: &Item) -> bool {
    match &item.inner {
        ItemEnum::Function(function) => !function.has_body,
        other => matches!(other, ItemEnum::AssocConst { value: None, .. } | ItemEnum::AssocType { type_: None, .. }),
    }
}

fn name(item: &Item) -> String {
    item.name.clone().unwrap_or_default()
}

fn braces(parts: impl IntoIterator<Item = String>) -> String {
    format!("{{{}}}", join(parts.into_iter().collect::<BTreeSet<_>>(), ", "))
}
