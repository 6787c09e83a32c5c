//! Reads rustdoc's JSON, and finds items across crates.

use rustdoc_types::{Attribute, Crate, FORMAT_VERSION, Id, Item, ItemKind};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// The place that defines an item. Unlike an `Id`, it is the same in the JSON of every crate.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Definition {
    pub path: Vec<String>,
    pub kind: &'static str,
}

impl Definition {
    pub fn of(krate: &Crate, id: Id) -> Option<Self> {
        let summary = krate.paths.get(&id)?;
        Some(Definition { path: summary.path.clone(), kind: keyword(summary.kind) })
    }

    pub fn root(name: &str) -> Self {
        Definition { path: vec![name.to_owned()], kind: "mod" }
    }

    pub fn name(&self) -> &str {
        self.path.last().expect("a path starts with a crate")
    }
}

fn keyword(kind: ItemKind) -> &'static str {
    match kind {
        ItemKind::Module => "mod",
        ItemKind::Struct => "struct",
        ItemKind::Enum => "enum",
        ItemKind::Variant => "variant",
        ItemKind::Trait => "trait",
        ItemKind::TypeAlias => "type",
        ItemKind::Function => "fn",
        ItemKind::Constant => "const",
        ItemKind::Static => "static",
        ItemKind::Macro | ItemKind::ProcAttribute | ItemKind::ProcDerive => "macro",
        _ => "item",
    }
}

/// The treatment of `#[doc(hidden)]`. A release does not promise hidden items, but they can keep an earlier promise.
#[derive(Clone, Copy, PartialEq)]
pub enum Hidden {
    Skip,
    Include,
}

impl Hidden {
    pub fn allows(self, item: &Item) -> bool {
        let hides = |attribute: &Attribute| matches!(attribute, Attribute::Other(text) if text == "#[doc(hidden)]");
        self == Hidden::Include || !item.attrs.iter().any(hides)
    }
}

/// An item, and the crate in which its IDs are valid.
#[derive(Clone, Copy)]
pub struct Found<'a> {
    pub krate: &'a Crate,
    pub item: &'a Item,
}

/// The documented crates of one version.
#[derive(Default)]
pub struct Crates {
    by_name: BTreeMap<String, Crate>,
    ids: BTreeMap<Definition, Id>,
}

impl Crates {
    /// Reads all JSON files in a folder.
    pub fn read(folder: &Path) -> Result<Self, String> {
        let entries = fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        let mut crates = Crates::default();

        for file in entries.flatten().map(|entry| entry.path()) {
            if file.extension().is_some_and(|extension| extension == "json") {
                crates.add(read_crate(&file).map_err(|problem| format!("{}: {problem}", file.display()))?);
            }
        }
        Ok(crates)
    }

    fn add(&mut self, krate: Crate) {
        for item in krate.index.values().filter(|item| item.crate_id == 0) {
            if let Some(definition) = Definition::of(&krate, item.id) {
                self.ids.insert(definition, item.id);
            }
        }

        let name = krate.index[&krate.root].name.clone().expect("a crate has a name");
        self.by_name.insert(name, krate);
    }

    /// Returns `None` for an item of another library, such as `std`.
    pub(crate) fn find(&self, definition: &Definition) -> Option<Found<'_>> {
        let krate = self.by_name.get(&definition.path[0])?;
        Some(Found { krate, item: &krate.index[self.ids.get(definition)?] })
    }

    pub(crate) fn items(&self) -> impl Iterator<Item = Found<'_>> {
        self.by_name.values().flat_map(|krate| krate.index.values().map(move |item| Found { krate, item }))
    }

    /// Requires the JSON of a crate, and of the crates below it whose names start with its name. A missing crate would
    /// look like another library, and its items would not be compared.
    pub(crate) fn require(&self, root: &str) -> Result<(), String> {
        let missing = |name: &str| format!("`{name}.json` is missing: document the whole workspace");
        let krate = self.by_name.get(root).ok_or_else(|| missing(root))?;

        let parts = krate.external_crates.values().map(|part| &part.name).filter(|name| name.starts_with(root));
        parts.filter(|name| !self.by_name.contains_key(*name)).min().map_or(Ok(()), |name| Err(missing(name)))
    }
}

fn read_crate(file: &Path) -> Result<Crate, String> {
    let advice = format!("expected format {FORMAT_VERSION}: `rustdoc-types` must match the toolchain");
    let text = fs::read_to_string(file).map_err(|error| error.to_string())?;
    let krate: Crate = serde_json::from_str(&text).map_err(|error| format!("{error}; {advice}"))?;

    if krate.format_version != FORMAT_VERSION {
        return Err(format!("found format {}, {advice}", krate.format_version));
    }

    // Re-exports lead through private modules, and a private field makes a struct impossible to build.
    if !krate.includes_private {
        return Err("private items are missing: use `--document-private-items`".to_owned());
    }
    Ok(krate)
}
