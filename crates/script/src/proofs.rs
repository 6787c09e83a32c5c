//! The slips that need no further run, because the words of the script show that no run could clear them.

use crate::review::{Miss, advice, found, written};
use crate::script::{Description, Function, Script};
use crate::source::Code;
use splitbrain_core::design::Usage;

/// The owners that have the same fields in every run. `prelude/views.js` names them.
const CONSTANT: [&str; 5] = ["nodes", "more", "cx", "cx.roles", "cx.settings"];
/// The fields that only some requests have, and that the script need not define.
const OF_REQUESTS: [&str; 3] = ["key", "number", "value"];

impl Script {
    /// Returns the slips that show without any run.
    pub fn written_slips(&self) -> &[String] {
        self.written_slips.get_or_init(|| [self.slips_in_comparisons(), self.slips_in_handlers()].concat())
    }

    fn slips_in_comparisons(&self) -> Vec<String> {
        let (file, mut slips) = (&self.file.file, Vec::new());
        for (text, line, other) in self.source.misspelt_strings() {
            if !self.is_optional(text) {
                let what = format!("\"{text}\" is compared, but only \"{other}\" is a value");
                slips.push(format!("{file}:{line}: {what}{}", advice(text)));
            }
        }
        for (name, line) in self.source.objects_as_numbers() {
            if !self.is_optional(name) {
                let hint = "did you mean its `length` or its `size`?";
                slips.push(format!("{file}:{line}: `{name}` gives an object, which never equals a number; {hint}"));
            }
        }
        for (method, line) in self.source.mute_callbacks() {
            slips.push(format!("{file}:{line}: the callback of `{method}` has braces, but no `return`"));
        }
        slips
    }

    fn slips_in_handlers(&self) -> Vec<String> {
        let (file, mut slips) = (&self.file.file, Vec::new());
        for ((line, name), functions) in self.handlers() {
            let Some(code) = self.code_of(functions[0]).filter(|_| !self.is_optional(name)) else { continue };
            if let Some((state, line)) = code.replaced_state() {
                let hint = "change its fields instead";
                slips.push(format!("{file}:{line}: `{name}` assigns to `{state}`, which has no effect; {hint}"));
            } else if !code.is_empty() && code.is_inert() {
                slips.push(self.without_effect(name, line));
            }
        }
        for (line, name) in self.handlers().into_keys() {
            if !self.is_optional(name) && self.is_unreachable(name) {
                let why = "because nothing sends or sets it";
                slips.push(format!("{file}:{line}: the handler `{name}` never runs, {why}{}", advice(name)));
            }
        }
        slips
    }

    pub fn without_effect(&self, handler: &str, line: usize) -> String {
        let what = "never changes the state or uses `cx`";
        format!("{}:{line}: the handler `{handler}` {what}{}", self.file.file, advice(handler))
    }

    /// Returns whether nothing can make a handler run.
    pub fn is_unreachable(&self, handler: &str) -> bool {
        let is_request = self.description.roles.iter().any(|role| role.requests.contains_key(handler));
        !is_request && self.source.never_triggers(handler)
    }

    /// Returns whether a handler is meant to have an effect. It may also ignore its message, only check it, or be
    /// switched off by a setting.
    pub fn should_act(&self, handler: Function) -> bool {
        self.code_of(handler).is_some_and(|code| !code.is_empty() && !code.may_assert() && !code.mentions("settings"))
    }

    /// Returns whether a read would miss its field in every run.
    pub fn can_never_find(&self, &Miss { owner, field, .. }: &Miss, usage: &Usage) -> bool {
        if CONSTANT.contains(&owner) {
            return true;
        }
        let is_message = self.description.roles.iter().any(|role| role.messages.contains_key(owner));
        if is_message && self.source.never_sends(owner, field) && self.has_own_reads(owner, field) {
            return true;
        }

        // The simulator makes keys such as `k1` and `c1`.
        let is_given = OF_REQUESTS.contains(&field) || field.contains(char::is_numeric);
        let mut seen = found(usage).map(|(_, seen)| seen).chain(written(usage).map(|(_, seen, _)| seen));
        !is_given && seen.all(|seen| seen != field) && self.source.only_reads(field)
    }

    /// Returns whether the handlers of a message read its field themselves. A helper or a shared handler can also get
    /// other messages, which have the field.
    fn has_own_reads(&self, message: &str, field: &str) -> bool {
        let Description { roles, texts, .. } = &self.description;
        let mut handlers = roles.iter().filter_map(|role| role.messages.get(message));
        handlers.all(|handler| {
            let is_shared = texts.iter().filter(|text| **text == texts[handler.0]).count() > 1;
            !is_shared && self.code_of(*handler).is_some_and(|code| code.reads_of_message(field))
        })
    }

    /// Returns whether a property that has read no field would read none in any run.
    pub fn can_never_read(&self, property: Function) -> bool {
        self.code_of(property).is_some_and(|code| !code.has_unknown_call() && !code.may_read_field())
    }

    /// Returns `None` for a function that does not stand in the script, such as a result of `bind`.
    fn code_of(&self, Function(function): Function) -> Option<Code<'_>> {
        let text = &self.description.texts[function];
        let first = self.file.source.find(text)?;
        self.source.code_in(first..first + text.len())
    }
}
