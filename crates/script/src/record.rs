//! Notes which fields a script reads and writes, and which of its functions run.
//!
//! Only a name that stands in the script can be misspelt. All other keys, such as those of a table of requests, are
//! alike.

use crate::script::Function;
use crate::source::{Source, Word};
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::design::{Site, Use};
use std::sync::Arc;

/// The index of a path such as `node.log[]`, which stands for all objects at that place.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Owner(u32);

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Event {
    Ran(usize),
    Acted(usize),
    Found(Owner, Word),
    FoundAt(Word, Site),
    /// Each function has its own place for the read.
    Missed(Owner, Word, usize),
    Wrote(Owner, Word, bool),
}

pub(crate) struct Record {
    source: Arc<Source>,
    /// Indexed by owner.
    paths: Vec<String>,
    roots: Lookup<String, Owner>,
    parts: Lookup<(Owner, Option<Word>), Owner>,

    /// The function that is running.
    function: usize,
    /// The fields for which every read is noted with its site. That is slow.
    watched: Vec<Word>,
    /// What has been noted in this run.
    noted: LookupSet<Event>,
    /// The part of it that nobody has taken yet.
    pub news: Vec<Use>,
}

impl Record {
    pub fn new(source: Arc<Source>) -> Self {
        let (paths, watched, news) = Default::default();
        let (roots, parts, noted) = (Lookup::new(), Lookup::new(), LookupSet::new());
        Record { source, paths, roots, parts, function: 0, watched, noted, news }
    }

    pub fn begin_run(&mut self, watched: &[Word]) {
        (self.noted, self.watched) = (LookupSet::new(), watched.to_vec());
        self.news.clear();
    }

    pub fn begin_call(&mut self, Function(function): Function) {
        self.function = function;
    }

    /// Notes that the running function has done its job.
    pub fn ran(&mut self) {
        let function = self.function;
        self.note(Event::Ran(function), |_| Use::Ran(function));
    }

    /// Notes that the running handler has changed its state or has used `cx`.
    pub fn acted(&mut self) {
        let function = self.function;
        self.note(Event::Acted(function), |_| Use::Acted(function));
    }

    /// Returns the owner of a whole state, message or request.
    pub fn root(&mut self, name: &str) -> Owner {
        self.roots.get(name).copied().unwrap_or_else(|| {
            let owner = self.add(name.to_owned());
            self.roots.insert(name.to_owned(), owner);
            owner
        })
    }

    /// Returns the owner of the object in a field. `None` stands for any key that the script does not name.
    pub fn part(&mut self, owner: Owner, field: Option<Word>) -> Owner {
        self.parts.get(&(owner, field)).copied().unwrap_or_else(|| {
            let step = field.map_or("[]".to_owned(), |field| format!(".{}", self.source.name(field)));
            let part = self.add(format!("{}{step}", self.paths[owner.0 as usize]));
            self.parts.insert((owner, field), part);
            part
        })
    }

    fn add(&mut self, path: String) -> Owner {
        self.paths.push(path);
        Owner(self.paths.len() as u32 - 1)
    }

    /// Returns whether a read of this field must be noted with its site, if it finds the field.
    pub fn is_watched(&self, field: Word) -> bool {
        self.watched.contains(&field)
    }

    pub fn found(&mut self, owner: Owner, word: Word, site: Option<Site>) {
        let event = site.map_or(Event::Found(owner, word), |site| Event::FoundAt(word, site));
        self.note(event, |this| {
            let (owner, field) = this.names(owner, word);
            Use::Found { owner, field, site }
        });
    }

    /// Returns whether such a read is new in this run. Only then is its site worth finding.
    pub fn is_new_miss(&mut self, owner: Owner, word: Word) -> bool {
        self.noted.insert(Event::Missed(owner, word, self.function))
    }

    pub fn missed(&mut self, owner: Owner, word: Word, site: Site) {
        let (owner, field) = self.names(owner, word);
        self.news.push(Use::Missed { owner, field, site });
    }

    pub fn wrote(&mut self, owner: Owner, word: Word, is_added: bool) {
        self.note(Event::Wrote(owner, word, is_added), |this| {
            let (owner, field) = this.names(owner, word);
            Use::Wrote { owner, field, is_added }
        });
    }

    fn note(&mut self, event: Event, describe: impl FnOnce(&Self) -> Use) {
        if self.noted.insert(event) {
            let used = describe(self);
            self.news.push(used);
        }
    }

    fn names(&self, owner: Owner, word: Word) -> (String, String) {
        (self.paths[owner.0 as usize].clone(), self.source.name(word).to_owned())
    }
}
