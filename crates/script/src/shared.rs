//! What the views and the functions of Rust share within one interpreter.

use crate::data::{BYTES_PER_VALUE, Data, Keys};
use crate::mistake::site_of_caller;
use crate::properties::{Reads, Sight};
use crate::record::{Owner, Record};
use crate::source::{Source, Word};
use crate::sys::end_call;
use rquickjs::runtime::UserDataGuard;
use rquickjs::{Array, Atom, Ctx, Exception, Function, Object, Result, Value};
use splitbrain_core::compact::Lookup;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

/// The interpreter forgets the keys that it knows when it has so many.
const KEYS_MAX: usize = 10_000;

/// The number of bytes that one call may pass to Rust. The limit of the interpreter does not see their copies.
pub(crate) const PASSED_MAX: usize = 32 << 20;

/// A read that finds nothing takes two calls to get here. After more, it is one of the prelude.
pub(crate) const CALLS_MAX: usize = 2;

pub(crate) struct Shared<'js> {
    /// The object `host` of the prelude, once that has run.
    pub host: OnceCell<Object<'js>>,
    /// `Object.prototype` and `Array.prototype`.
    pub plain: Object<'js>,
    pub array: Option<Object<'js>>,
    pub no_keys: Rc<Keys>,
    pub source: Arc<Source>,
    keys: RefCell<Lookup<Atom<'js>, Key>>,

    pub record: RefCell<Record>,
    /// What the running property can see, and what it has read of that.
    pub sight: RefCell<Option<Rc<Sight>>>,
    pub reads: RefCell<Reads>,
    /// Whether the views remember their reads for the evidence.
    pub is_explaining: Cell<bool>,
    /// The number of bytes that the running call has passed to Rust.
    passed: Cell<usize>,
    /// The objects that the running call has changed in a way that their entries do not show.
    pub marks: RefCell<Lookup<Value<'js>, Mark>>,
    /// The global objects that the script compares with others, and their names. No copy would be the same object.
    pub compared: RefCell<Vec<(Value<'js>, String)>>,
}

pub(crate) enum Mark {
    Frozen,
    /// The function with this name has given it attributes that no copy keeps.
    AlteredBy(String),
}

/// The key of a field.
#[derive(Clone)]
pub(crate) struct Key {
    /// Undefined for a symbol.
    pub name: Data,
    /// `None` unless the script has this name.
    pub word: Option<Word>,
    /// Whether every object has it, such as `toString`.
    pub is_inherited: bool,
}

impl Key {
    /// Returns whether it is `__proto__`, the only inherited key whose value depends on the object.
    pub fn is_prototype(&self) -> bool {
        self.is_inherited && self.name.as_text().is_some_and(|name| &*name.text == "__proto__")
    }
}

impl<'js> Shared<'js> {
    pub fn new(ctx: &Ctx<'js>, source: Arc<Source>) -> Result<Self> {
        Ok(Shared {
            host: OnceCell::new(),
            plain: Object::new(ctx.clone())?.get_prototype().expect("an object has a prototype"),
            array: Array::new(ctx.clone())?.as_object().get_prototype(),
            no_keys: Rc::default(),
            keys: RefCell::new(Lookup::new()),
            record: RefCell::new(Record::new(source.clone())),
            source,
            sight: RefCell::new(None),
            reads: RefCell::default(),
            is_explaining: Cell::new(false),
            passed: Cell::new(0),
            marks: RefCell::new(Lookup::new()),
            compared: RefCell::default(),
        })
    }

    pub fn of<'c>(ctx: &'c Ctx<'js>) -> UserDataGuard<'c, Self> {
        ctx.userdata().expect("every interpreter has this")
    }

    pub fn ctx(&self) -> &Ctx<'js> {
        self.plain.ctx()
    }

    /// Returns a function of the prelude.
    pub fn function(&self, name: &str) -> Result<Function<'js>> {
        self.host.get().expect("the prelude has run").get(name)
    }

    /// Counts values that leave the interpreter. Ends the call once they are too many.
    pub fn pass(&self, values: usize) -> Result<()> {
        self.passed.set(self.passed.get().saturating_add(values.saturating_mul(BYTES_PER_VALUE)));
        if self.passed.get() > PASSED_MAX {
            return Err(end_call(self.ctx(), "this call has passed on too much data"));
        }
        Ok(())
    }

    /// Forgets the call that has just ended. Returns whether it has passed too much.
    pub fn end_of_call(&self) -> bool {
        self.marks.replace(Lookup::new());
        self.passed.take() > PASSED_MAX
    }

    pub fn mark(&self, object: Value<'js>, mark: Mark) {
        let mut marks = self.marks.borrow_mut();
        // Freezing does not undo an alteration.
        if !matches!(marks.get(&object), Some(Mark::AlteredBy(_))) {
            marks.insert(object, mark);
        }
    }

    pub fn key(&self, atom: &Atom<'js>) -> Result<Key> {
        if let Some(key) = self.keys.borrow().get(atom) {
            return Ok(key.clone());
        }

        let is_inherited = self.plain.contains_key(atom.clone())?;
        let key = match atom.to_value()?.is_symbol() {
            true => Key { name: Data::Undefined, word: None, is_inherited },
            false => {
                let why = "found a key with half of a surrogate pair, expected a whole text";
                let name = atom.to_string().map_err(|_| Exception::throw_message(self.ctx(), why))?;
                Key { name: Data::text(&name), word: self.source.word(&name), is_inherited }
            }
        };

        let mut keys = self.keys.borrow_mut();
        if keys.len() == KEYS_MAX {
            *keys = Lookup::new();
        }
        keys.insert(atom.clone(), key.clone());
        Ok(key)
    }

    /// Returns the word of a key that is not in the interpreter.
    pub fn word(&self, name: &Data) -> Option<Word> {
        self.source.word(&name.as_text()?.text)
    }

    pub fn root(&self, name: &str) -> Owner {
        self.record.borrow_mut().root(name)
    }

    pub fn part(&self, owner: Owner, field: Option<Word>) -> Owner {
        self.record.borrow_mut().part(owner, field)
    }

    pub fn note_read(&self, owner: Owner, field: Word, is_found: bool) {
        // The search for a site runs code of the interpreter, which can read fields too.
        if is_found {
            let is_watched = self.record.borrow().is_watched(field);
            let site = is_watched.then(|| site_of_caller(self.ctx(), CALLS_MAX)).flatten();
            return self.record.borrow_mut().found(owner, field, site);
        }
        let is_new = self.record.borrow_mut().is_new_miss(owner, field);
        if let Some(site) = is_new.then(|| site_of_caller(self.ctx(), CALLS_MAX)).flatten() {
            self.record.borrow_mut().missed(owner, field, site);
        }
    }
}
