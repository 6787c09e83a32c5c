//! A value of a script, outside of its interpreter.

use splitbrain_core::node::{Digest, mix};
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::rc::Rc;

/// A text counts as one value for so many bytes.
pub(crate) const BYTES_PER_VALUE: usize = 16;

/// A value without functions and cycles. Equal parts of consecutive states share their memory, and each collection
/// knows its hash and its size. So a part that a step does not touch costs nothing.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) enum Data {
    #[default]
    Undefined,
    Null,
    Bool(bool),
    /// The bits of a number, which is never NaN.
    Number(u64),
    Text(Rc<Text>),
    /// An index that an array lacks.
    Hole,
    Collection(Rc<Collection>),
}

#[derive(PartialEq, Eq)]
pub(crate) struct Text {
    hash: u64,
    /// Its number, if it is an index. An object lists such keys first.
    pub index: Option<u32>,
    pub text: Box<str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Array,
    Object,
    Set,
    Map,
}

/// What a script can see of a collection besides its entries.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Traits {
    /// Whether it is an object without a prototype.
    pub is_bare: bool,
    /// Whether a handler has passed it to `Object.freeze`.
    pub is_frozen: bool,
}

#[derive(PartialEq, Eq)]
pub(crate) struct Collection {
    totals: Totals,
    pub kind: Kind,
    pub traits: Traits,
    /// An array has none.
    pub keys: Rc<Keys>,
    /// Those of a set are undefined.
    pub values: Vec<Data>,
}

#[derive(Default, PartialEq, Eq)]
pub(crate) struct Keys {
    totals: Totals,
    hashes: Vec<u64>,
    pub items: Vec<Data>,
}

/// What is known about some values without a look at them.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Totals {
    hash: u64,
    /// The number of values, at all levels.
    pub size: usize,
    /// The number of levels of collections.
    pub depth: usize,
}

/// A value, and the places at which it has the same object twice.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Snapshot {
    pub data: Data,
    pub aliases: Option<Rc<Aliases>>,
}

/// The objects at and below a value that occur at several places. Only the first place has the parts of an object.
#[derive(Default, PartialEq, Eq, Hash)]
pub(crate) struct Aliases {
    /// The same number for all places of one object.
    pub object: Option<u32>,
    /// In ascending order.
    pub parts: Vec<(Slot, Aliases)>,
}

/// The key or the value at a place of a collection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Slot {
    pub place: u32,
    pub is_value: bool,
}

impl Data {
    pub fn number(number: f64) -> Self {
        Data::Number(number.to_bits())
    }

    pub fn text(text: &str) -> Self {
        let is_plain = text == "0" || text.starts_with(|digit| ('1'..='9').contains(&digit));
        let index = is_plain.then(|| text.parse().ok()).flatten().filter(|index| *index < u32::MAX);
        Data::Text(Rc::new(Text { hash: mix(Digest::fingerprint(text)), index, text: text.into() }))
    }

    pub fn collection(kind: Kind, keys: Rc<Keys>, values: Vec<Data>) -> Self {
        Data::with_traits(kind, Traits::default(), keys, values)
    }

    pub fn with_traits(kind: Kind, traits: Traits, keys: Rc<Keys>, values: Vec<Data>) -> Self {
        let (of_keys, of_values) = (keys.totals, Totals::of(&values));
        let form = kind as u64 | u64::from(traits.is_bare) << 2 | u64::from(traits.is_frozen) << 3;
        let totals = Totals {
            hash: mix(of_values.hash ^ mix(of_keys.hash ^ form)),
            size: 1 + of_values.size + if kind == Kind::Map { of_keys.size } else { of_keys.size - keys.items.len() },
            depth: 1 + of_values.depth.max(of_keys.depth),
        };
        Data::Collection(Rc::new(Collection { totals, kind, traits, keys, values }))
    }

    /// Returns the value after `Object.freeze`.
    pub fn frozen(self) -> Self {
        let Some(Collection { kind, traits, keys, values, .. }) = self.as_collection() else { return self };
        Data::with_traits(*kind, Traits { is_frozen: true, ..*traits }, keys.clone(), values.clone())
    }

    /// Returns the value after `structuredClone`, which keeps no traits at any level.
    pub fn without_traits(&self) -> Self {
        let Some(Collection { kind, keys, values, .. }) = self.as_collection() else { return self.clone() };
        let [keys, values] = [&keys.items, values].map(|all| all.iter().map(Data::without_traits).collect());
        Data::collection(*kind, Keys::of(keys), values)
    }

    pub fn object<'n>(fields: impl IntoIterator<Item = (&'n str, Data)>) -> Self {
        let (names, values) = fields.into_iter().map(|(name, value)| (Data::text(name), value)).unzip();
        Data::collection(Kind::Object, Keys::of(names), values)
    }

    #[inline]
    pub fn totals(&self) -> Totals {
        let (hash, size) = match self {
            Data::Undefined => (1, 1),
            Data::Null => (2, 1),
            Data::Bool(value) => (3 + u64::from(*value), 1),
            Data::Hole => (5, 1),
            Data::Number(bits) => (mix(*bits ^ 6), 1),
            Data::Text(text) => (text.hash, 1 + text.text.len() / BYTES_PER_VALUE),
            Data::Collection(collection) => return collection.totals,
        };
        Totals { hash, size, depth: 0 }
    }

    pub fn as_text(&self) -> Option<&Text> {
        if let Data::Text(text) = self { Some(text) } else { None }
    }

    pub fn as_collection(&self) -> Option<&Collection> {
        if let Data::Collection(collection) = self { Some(collection) } else { None }
    }

    pub fn as_object(&self) -> Option<&Collection> {
        self.as_collection().filter(|collection| collection.kind == Kind::Object)
    }

    /// Writes the value after a name, as Rust writes a variant: `Vote { term: 1 }`, `Vote(1)` or `Vote`.
    pub fn write_as(&self, name: &str, f: &mut Formatter<'_>) -> fmt::Result {
        match self.as_object() {
            Some(object) if object.values.is_empty() => write!(f, "{name} {{}}"),
            Some(object) => write!(f, "{name} {{ {:?} }}", Entries(object)),
            None if *self == Data::Undefined => f.write_str(name),
            None => write!(f, "{name}({self:?})"),
        }
    }
}

impl Totals {
    fn of(items: &[Data]) -> Self {
        items.iter().map(Data::totals).fold(Totals::default(), |sum, item| Totals {
            hash: (sum.hash.rotate_left(23) ^ item.hash).wrapping_mul(0x9E37_79B9_7F4A_7C15),
            size: sum.size + item.size,
            depth: sum.depth.max(item.depth),
        })
    }
}

impl Keys {
    pub fn of(items: Vec<Data>) -> Rc<Self> {
        let hashes = items.iter().map(|key| key.totals().hash).collect();
        Rc::new(Keys { totals: Totals::of(&items), hashes, items })
    }

    /// Returns the place of a key. It looks at `first` and the following places first, as a loop over all keys does.
    pub fn find(&self, key: &Data, first: usize) -> Option<usize> {
        let hash = key.totals().hash;
        let among = |start: usize, hashes: &[u64]| {
            let has_hash = hashes.iter().enumerate().filter(|(_, other)| **other == hash);
            has_hash.map(|(place, _)| start + place).find(|place| self.items[*place] == *key)
        };
        let (earlier, later) = self.hashes.split_at(first);
        among(first, later).or_else(|| among(0, earlier))
    }
}

impl Collection {
    pub fn get(&self, key: &Data) -> Option<&Data> {
        self.keys.find(key, 0).map(|place| &self.values[place])
    }
}

impl Aliases {
    pub fn at(&self, slot: Slot) -> Option<&Aliases> {
        self.parts.binary_search_by_key(&slot, |(slot, _)| *slot).ok().map(|index| &self.parts[index].1)
    }

    /// Returns the aliases of a value that becomes a part of another one. Its objects get the numbers from `first` on,
    /// and `next` ends up above them.
    pub fn renumbered(&self, first: u32, next: &mut u32) -> Aliases {
        let object = self.object.map(|number| first + number);
        *next = object.map_or(*next, |number| (*next).max(number + 1));
        Aliases { object, parts: self.parts.iter().map(|(slot, part)| (*slot, part.renumbered(first, next))).collect() }
    }

    /// Notes the number of the object at the end of a path.
    pub fn insert(&mut self, path: &[Slot], object: u32) {
        let Some((slot, rest)) = path.split_first() else { return self.object = Some(object) };
        let index = self.parts.binary_search_by_key(slot, |(slot, _)| *slot).unwrap_or_else(|index| {
            self.parts.insert(index, (*slot, Aliases::default()));
            index
        });
        self.parts[index].1.insert(rest, object);
    }
}

impl Hash for Data {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.totals().hash);
    }
}

impl From<Data> for Snapshot {
    fn from(data: Data) -> Self {
        Snapshot { data, aliases: None }
    }
}

impl Debug for Data {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Data::Undefined => f.write_str("undefined"),
            Data::Null => f.write_str("null"),
            Data::Bool(value) => write!(f, "{value}"),
            Data::Number(bits) => f.write_str(&f64::from_bits(*bits).to_string().replace("inf", "Infinity")),
            Data::Text(text) => write!(f, "{:?}", text.text),
            Data::Hole => f.write_str("empty"),
            Data::Collection(collection) => match collection.kind {
                Kind::Array => write!(f, "[{:?}]", Entries(collection)),
                Kind::Object => write!(f, "{{{:?}}}", Entries(collection)),
                Kind::Set => write!(f, "Set {{{:?}}}", Entries(collection)),
                Kind::Map => write!(f, "Map {{{:?}}}", Entries(collection)),
            },
        }
    }
}

/// The key of an object. A word has no quotes.
pub(crate) struct Name<'d>(pub &'d Data);

impl Debug for Name<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let name = self.0.as_text().map_or("", |name| &name.text);
        let is_word = !name.is_empty() && name.chars().all(|letter| letter.is_alphanumeric() || "_#".contains(letter));
        if is_word { f.write_str(name) } else { self.0.fmt(f) }
    }
}

/// The entries of a collection, with commas between them.
struct Entries<'d>(&'d Collection);

impl Debug for Entries<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Collection { kind, keys, values, .. } = self.0;
        for (place, value) in values.iter().enumerate() {
            f.write_str(if place > 0 { ", " } else { "" })?;
            match kind {
                Kind::Array => write!(f, "{value:?}")?,
                Kind::Object => write!(f, "{:?}: {value:?}", Name(&keys.items[place]))?,
                Kind::Set => write!(f, "{:?}", keys.items[place])?,
                Kind::Map => write!(f, "{:?}: {value:?}", keys.items[place])?,
            }
        }
        Ok(())
    }
}
