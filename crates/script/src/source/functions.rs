//! What the words of a function prove about all its calls. In doubt, they prove nothing.

use super::Source;
use std::ops::Range;

/// The words after which a bracket begins no call.
const KEYWORDS: [&str; 10] = ["if", "else", "for", "of", "in", "while", "switch", "case", "return", "typeof"];
/// The functions of the language that change nothing.
const HARMLESS: [&str; 18] = [
    "Set",
    "Map",
    "Number",
    "structuredClone",
    "concat",
    "slice",
    "includes",
    "indexOf",
    "has",
    "get",
    "at",
    "with",
    "max",
    "min",
    "floor",
    "keys",
    "values",
    "entries",
];
/// Those that do only what their callback does.
const CALLERS: [&str; 6] = ["filter", "map", "some", "every", "find", "toSorted"];
/// A body of only these words is empty on purpose.
const NOTHING: [&str; 8] = ["", "return", "undefined", "null", "void", "0", "true", "false"];
/// The functions of `cx` that make a handler run, each with the place of its name among their arguments.
const TRIGGERS: [(&str, usize); 3] = [("send", 1), ("broadcast", 0), ("setTimer", 0)];
/// Helpers may call each other in a circle.
const CALLS_MAX: usize = 3;

/// The name of a message or a timer in a call of `cx`, and the tokens of the next argument.
type Trigger<'s> = (&'s str, Option<Range<usize>>);

/// A function that stands in the script.
pub(crate) struct Code<'s> {
    source: &'s Source,
    /// The tokens of each parameter.
    parameters: Vec<Range<usize>>,
    body: Range<usize>,
}

impl Source {
    /// Returns the function that has these bytes of the script.
    pub fn code_in(&self, bytes: Range<usize>) -> Option<Code<'_>> {
        let [first, end] = [bytes.start, bytes.end].map(|at| self.tokens.partition_point(|token| token.offset < at));
        if [self.sign(first + 1), self.sign(first + 2)] == ["=", ">"] {
            let parameter = first..first + 1;
            return Some(Code { source: self, parameters: vec![parameter], body: first + 3..end });
        }
        let open = (first..end).find(|index| self.sign(*index) == "(")?;
        Some(Code { source: self, parameters: self.items(open), body: self.end_of_brackets(open)? + 1..end })
    }

    /// Returns whether no call of `cx` can make the handler of this message or timer run.
    pub fn never_triggers(&self, name: &str) -> bool {
        self.triggers().is_some_and(|all| all.iter().all(|(triggered, _)| *triggered != name))
    }

    /// Returns whether all messages of this name are written out, and none has the field.
    pub fn never_sends(&self, name: &str, field: &str) -> bool {
        let is_other_key = |item: &Range<usize>| !["", field].contains(&self.name_at(item.start));
        let lacks_field = |content: &Range<usize>| {
            let is_literal = self.sign(content.start) == "{";
            let is_whole = self.end_of_brackets(content.start) == Some(content.end - 1);
            is_literal && is_whole && self.items(content.start).iter().all(is_other_key)
        };
        let sent = Vec::from_iter(self.triggers().into_iter().flatten().filter(|(triggered, _)| *triggered == name));
        !sent.is_empty() && sent.iter().all(|(_, content)| content.as_ref().is_none_or(lacks_field))
    }

    /// Returns each call that sends a message or sets a timer. Returns `None` if some name is computed.
    fn triggers(&self) -> Option<Vec<Trigger<'_>>> {
        let mut all = Vec::new();
        for (function, place) in TRIGGERS {
            // `cx[name]` could call it.
            if self.has_string(function) {
                return None;
            }
            for index in self.occurrences(function) {
                let arguments =
                    (self.sign(index + 1) == "(" && self.follows_dot(index)).then(|| self.items(index + 1))?;
                let name = arguments.get(place).filter(|name| name.len() == 1 && self.is_text(name.start))?;
                all.push((self.tokens[name.start].text.as_str(), arguments.get(place + 1).cloned()));
            }
        }
        Some(all)
    }

    /// Returns the tokens between the commas of the brackets that open at a token.
    fn items(&self, open: usize) -> Vec<Range<usize>> {
        let close = self.end_of_brackets(open).unwrap_or(open);
        let (mut items, mut first, mut index) = (Vec::new(), open + 1, open + 1);
        while index < close {
            if self.sign(index) == "," {
                items.push(first..index);
                first = index + 1;
            }
            index = self.end_of_brackets(index).unwrap_or(close) + 1;
        }
        items.extend((first < close).then_some(first..close));
        items
    }

    /// Returns the function of this name, if it has a block, and the script does nothing with the name but call it.
    fn helper(&self, name: &str) -> Option<Code<'_>> {
        let is_declared = |index: usize| self.name_at(index.wrapping_sub(1)) == "function";
        let others = self.occurrences(name).filter(|index| is_declared(*index) || self.sign(index + 1) != "(");
        let [index] = others.collect::<Vec<_>>()[..] else { return None };

        let open = if is_declared(index) { index + 1 } else { self.is_assignment(index + 1).then_some(index + 2)? };
        let close = self.end_of_brackets(open).filter(|_| self.sign(open) == "(")?;
        let block = if is_declared(index) { close + 1 } else { close + 3 };
        let end = self.end_of_brackets(block).filter(|_| self.sign(block) == "{")?;
        // Its caller may pass the state at any place, so no parameter counts as a message.
        Some(Code { source: self, parameters: Vec::new(), body: block..end })
    }
}

impl<'s> Code<'s> {
    pub fn is_empty(&self) -> bool {
        self.body.clone().all(|index| NOTHING.contains(&self.source.name_at(index)))
    }

    pub fn mentions(&self, name: &str) -> bool {
        self.body.clone().any(|index| self.source.name_at(index) == name)
    }

    /// Returns whether a handler takes this field from its second parameter, and never assigns to it.
    pub fn reads_of_message(&self, field: &str) -> bool {
        let source = self.source;
        let Some(message) = self.parameter(1) else {
            // A default value in a pattern expects the field to be missing at times.
            let is_read = |index: usize| source.name_at(index) == field && source.sign(index + 1) != "=";
            return self.parameters.get(1).is_some_and(|pattern| pattern.clone().any(is_read));
        };
        let fields = self.uses(message).map(|index| index + 2).filter(|index| source.name_at(*index) == field);
        let fields = Vec::from_iter(fields);
        !fields.is_empty() && fields.into_iter().all(|index| source.is_plain_read(index))
    }

    /// Returns whether it has anything that could read a field of a state: a dot, brackets or a pattern.
    pub fn may_read_field(&self) -> bool {
        let source = self.source;
        self.body.clone().any(|index| match source.sign(index) {
            "[" => true,
            "{" => source.sign(index - 1) != ")" && source.sign(index - 1) != ">",
            "." => source.sign(index + 2) != "(" && !["length", "size"].contains(&source.name_at(index + 1)),
            _ => ["in", "Object"].contains(&source.name_at(index)),
        }) || self.parameter(0).is_none()
    }

    /// Returns whether it calls anything but the functions of the language that change nothing.
    pub fn has_unknown_call(&self) -> bool {
        self.body.clone().any(|index| self.source.sign(index) == "(" && !self.is_harmless_bracket(index))
    }

    /// Returns whether its purpose may be to throw an error.
    pub fn may_assert(&self) -> bool {
        self.mentions("throw") || self.source.word("throw").is_some() && self.has_unknown_call()
    }

    /// Returns the name of the first parameter and a line, if a handler assigns to it there.
    pub fn replaced_state(&self) -> Option<(&'s str, usize)> {
        let (source, name) = (self.source, self.parameter(0)?);
        if self.uses(name).any(|index| ["const", "let", "var"].contains(&source.name_at(index - 1))) {
            return None;
        }
        // `node = node.inner` still leads into the state.
        let index =
            self.uses(name).find(|index| source.is_assignment(index + 1) && source.name_at(index + 2) != name)?;
        Some((name, source.tokens[index].place.line))
    }

    /// Returns whether no call can change the state, use `cx` or throw on purpose.
    pub fn is_inert(&self) -> bool {
        self.is_inert_within(CALLS_MAX)
    }

    fn is_inert_within(&self, calls: usize) -> bool {
        let source = self.source;
        let calls_inert_helper = |open: usize| {
            let helper = source.helper(source.name_at(open - 1)).filter(|_| calls > 0 && !source.follows_dot(open - 1));
            helper.is_some_and(|helper| helper.is_inert_within(calls - 1))
        };
        self.body.clone().all(|index| match [source.sign(index), source.sign(index + 1)] {
            ["(", _] => self.is_harmless_bracket(index) || calls_inert_helper(index),
            ["+", "+"] | ["-", "-"] if source.name_at(index + 2).is_empty() => self.is_local(index - 1),
            // This may be `++node.count`.
            ["+", "+"] | ["-", "-"] => false,
            ["=", _] => self.target_of(index).is_none_or(|target| self.is_local(target)),
            _ => !["throw", "delete"].contains(&source.name_at(index)),
        })
    }

    /// Returns whether a round bracket begins no call, or one that changes nothing by itself.
    fn is_harmless_bracket(&self, open: usize) -> bool {
        let (source, name) = (self.source, self.source.name_at(open - 1));
        if name.is_empty() {
            return ![")", "]", "."].contains(&source.sign(open - 1));
        }
        // A callback that stands here is judged with the rest of the body.
        let has_arrow =
            |item: &Range<usize>| item.clone().any(|at| [source.sign(at), source.sign(at + 1)] == ["=", ">"]);
        let is_harmless =
            HARMLESS.contains(&name) || CALLERS.contains(&name) && source.items(open).iter().all(has_arrow);
        // The script may have a function of the same name.
        let is_built_in = |at| source.follows_dot(at) || source.name_at(at.wrapping_sub(1)) == "new";
        let is_global = ["Number", "structuredClone"].contains(&name);
        KEYWORDS.contains(&name) || is_harmless && (is_global || source.occurrences(name).all(is_built_in))
    }

    /// Returns the last token of what the sign `=` assigns to. Returns `None` in a comparison and in an arrow.
    fn target_of(&self, index: usize) -> Option<usize> {
        let source = self.source;
        let target = (0..index).rev().find(|index| ["", ")", "]", "}"].contains(&source.sign(*index)))?;
        let is_comparison = target + 2 == index && ["<", ">"].contains(&source.sign(index - 1));
        (source.is_assignment(index) && !source.is_equality(index - 1) && !is_comparison).then_some(target)
    }

    /// Returns whether the target that ends at a token is a variable, or a field of an object that ends with the call.
    fn is_local(&self, last: usize) -> bool {
        let source = self.source;
        if source.name_at(last).is_empty() {
            let before = source.start_of_brackets(last).map_or("", |first| source.name_at(first.wrapping_sub(1)));
            return ["const", "let"].contains(&before);
        }
        !source.follows_dot(last) || !source.follows_dot(last - 2) && self.is_copy(source.name_at(last - 2))
    }

    /// Returns whether a variable has only the message or a new object, and gives that to nobody.
    fn is_copy(&self, name: &str) -> bool {
        let source = self.source;
        let is_new = |first: usize| source.sign(first) == "{" || source.name_at(first) == "structuredClone";
        let gets_new = |index: usize| source.is_assignment(index + 1) && is_new(index + 2);
        let is_read = |index: usize| source.sign(index + 1) == "." || source.sign(index - 1) == ".";
        let is_declared = |index: usize| ["const", "let"].contains(&source.name_at(index - 1));
        let is_own = self.parameter(1) == Some(name) || self.uses(name).any(is_declared);
        !name.is_empty() && is_own && self.uses(name).all(|index| gets_new(index) || is_read(index))
    }

    /// Returns the name of a parameter, unless that is a pattern.
    fn parameter(&self, place: usize) -> Option<&'s str> {
        self.parameters.get(place).filter(|tokens| tokens.len() == 1).map(|tokens| self.source.name_at(tokens.start))
    }

    /// Iterates over the tokens of the body that are this variable.
    fn uses(&self, name: &str) -> impl Iterator<Item = usize> {
        self.body.clone().filter(move |index| self.source.name_at(*index) == name && !self.source.follows_dot(*index))
    }
}
