//! The mistakes of a script, with their places.

use rquickjs::{Coerced, Ctx, Exception, Object, Value};
use serde::Deserialize;
use splitbrain_core::design::Site;
use splitbrain_scenario::design::ScriptFile;
use splitbrain_scenario::{Problem, ScenarioError};

/// The name of every script in the interpreter. A run must not depend on a path.
pub(crate) const FILE: &str = "script";

/// The code before a script. It is on the first line, so that the lines keep their numbers.
pub(crate) const BEFORE: &str = "(function () {";

/// The number of characters of a message.
const MESSAGE_MAX: usize = 600;

/// A line and a column, both from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct Place {
    pub line: usize,
    pub column: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Mistake {
    pub kind: Kind,
    pub message: String,
    /// The places of the script's calls, the innermost first. Empty if no code of the script was running.
    pub stack: Vec<Place>,
    /// Whether the call may have read the clock before.
    pub may_know_time: bool,
    /// Whether a new interpreter has made it before, in the same call.
    pub is_confirmed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Syntax,
    /// The script has tried to change something that is frozen.
    Frozen,
    Memory,
    /// The script has passed too much data to Rust.
    Flood,
    Stack,
    Loop,
    Other,
}

impl Kind {
    /// QuickJS tells its errors apart only by their texts.
    fn of(name: &str, message: &str) -> Self {
        let is_about_change = ["read-only", "not extensible", "could not delete"].iter().any(|it| message.contains(it));
        match (name, message) {
            ("SyntaxError", _) => Kind::Syntax,
            ("TypeError", _) if is_about_change => Kind::Frozen,
            ("InternalError" | "RangeError", "out of memory" | "string too long" | "invalid string length") => {
                Kind::Memory
            }
            ("RangeError", "Maximum call stack size exceeded") => Kind::Stack,
            _ => Kind::Other,
        }
    }

    /// Returns whether the earlier steps of the interpreter may have contributed.
    pub fn is_limit(self) -> bool {
        matches!(self, Kind::Memory | Kind::Flood | Kind::Stack | Kind::Loop)
    }
}

impl Mistake {
    pub fn new(message: impl Into<String>) -> Self {
        Mistake {
            kind: Kind::Other,
            message: message.into(),
            stack: Vec::new(),
            may_know_time: true,
            is_confirmed: false,
        }
    }

    /// Takes the exception that has caused an error.
    pub fn caught(ctx: &Ctx, error: rquickjs::Error) -> Self {
        let thrown = match error {
            rquickjs::Error::Exception => ctx.catch(),
            rquickjs::Error::Allocation => Value::new_null(ctx.clone()),
            other => return Mistake::new(other.to_string()),
        };
        let text = |value: rquickjs::Result<Option<Coerced<String>>>| {
            let text = value.map_err(|_| ctx.catch()).ok().flatten().map(|text| text.0).unwrap_or_default();
            text.chars().take(MESSAGE_MAX * 10).collect::<String>()
        };

        // Without memory, QuickJS cannot even create its error.
        if thrown.is_null() {
            return Mistake { kind: Kind::Memory, ..Mistake::new("") };
        }
        let Some(error) = thrown.as_object().filter(|_| thrown.is_error()) else {
            return Mistake::new(format!("it throws {}", text(thrown.get()))).shortened();
        };

        let [name, message, stack] = ["name", "message", "stack"].map(|key| text(error.get(key)));
        let kind = Kind::of(&name, &message);
        let stack = given_place(error).into_iter().chain(places_in(&stack)).collect();
        let message = if name == "Error" && !message.is_empty() { message } else { format!("{name}: {message}") };
        Mistake { kind, stack, ..Mistake::new(message) }.shortened()
    }

    fn shortened(self) -> Self {
        Mistake { message: shorten(self.message, MESSAGE_MAX), ..self }
    }

    fn place(&self, source: &str, function: Option<Place>) -> Option<Place> {
        let stack = || self.stack.iter().copied().chain(function);
        let is_at_top = function.is_none() && self.stack.len() == 1;
        let in_loop = stack().filter(|_| self.kind == Kind::Loop).find_map(|place| loop_near(place, source, is_at_top));
        in_loop.or_else(|| stack().next())
    }

    /// Completes a sentence about a node or a property. `function` is the place of its code.
    pub fn in_run(&self, script: &ScriptFile, function: Place) -> String {
        let Place { line, column } = self.place(&script.source, Some(function)).unwrap_or(function);
        // The mistake may be that of the handler, although a helper has thrown.
        let outermost = self.stack.last().filter(|caller| caller.line != line && !self.kind.is_limit());
        let caller = outermost.map_or(String::new(), |caller| format!(" (called from line {})", caller.line));
        format!("fails at {}:{line}:{column}: {}{caller}", script.file, self.message)
    }

    /// Describes a mistake that keeps a script from running.
    pub fn at_load(mut self, script: &ScriptFile) -> ScenarioError {
        let source = &script.source;
        let place = self.place(source, None);
        let start = place.map(|place| place.offset_in(source));
        let line = place.and_then(|place| source.lines().nth(place.line - 1)).unwrap_or_default().trim_start();
        if self.kind == Kind::Syntax && (line.starts_with("import") || line.starts_with("export")) {
            "a script is a single file without `import` and `export`: it only calls `protocol({ … })`"
                .clone_into(&mut self.message);
        } else if self.kind == Kind::Syntax && start.is_some_and(|start| start >= source.trim_end().len()) {
            "SyntaxError: the file ends too early: close each bracket, quote and comment".clone_into(&mut self.message);
        }

        let is_in_word = |letter: char| letter.is_alphanumeric() || letter == '_';
        let at = start.map(|start| start.min(source.trim_end().len())).map(|start| {
            start..start + source[start..].find(|letter| !is_in_word(letter)).unwrap_or(source.len() - start)
        });
        let problems = vec![Problem { at, ..Problem::at("", self.message) }];
        ScenarioError { origin: script.file.clone(), problems, text: Some(source.clone()) }
    }
}

impl Place {
    /// Corrects a place that the interpreter has reported.
    pub fn in_script(self) -> Self {
        let before = if self.line <= 1 { BEFORE.len() } else { 0 };
        Place { line: self.line.max(1), column: self.column.saturating_sub(before).max(1) }
    }

    fn offset_in(self, source: &str) -> usize {
        let start: usize = source.split_inclusive('\n').take(self.line - 1).map(str::len).sum();
        let line = source[start..].lines().next().unwrap_or_default();
        start + line.floor_char_boundary(self.column - 1)
    }
}

/// Cuts a text after this number of characters.
pub(crate) fn shorten(text: String, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// The prelude can point at a word that no stack has.
fn given_place(error: &Object) -> Option<Place> {
    let place = error.get::<_, Option<Object>>("placeInScript").ok()??;
    Some(Place {
        line: place.get::<_, usize>("line").ok()?.max(1),
        column: place.get::<_, usize>("column").ok()?.max(1),
    })
}

/// Returns the place at which the script is now, unless more than so many calls of other code lie in between.
pub(crate) fn site_of_caller(ctx: &Ctx, calls_between: usize) -> Option<Site> {
    let stack = Exception::from_message(ctx.clone(), "").map_err(|_| ctx.catch()).ok()?.stack()?;
    stack.lines().take(calls_between + 1).flat_map(places_in).next().map(|Place { line, column }| (line, column))
}

/// Iterates over the places of the script in a stack, whose lines end like `(script:3:14)`.
fn places_in(stack: &str) -> impl Iterator<Item = Place> {
    stack.lines().filter_map(|frame| {
        let (line, column) = frame.trim_end_matches(')').rsplit_once(&format!("{FILE}:"))?.1.split_once(':')?;
        Some(Place { line: line.parse().ok()?, column: column.parse().ok()? }.in_script())
    })
}

/// QuickJS notes no place for a jump, so an endless loop gets that of an earlier expression. This returns the loop that
/// contains such a place, or else the next one in its function. It goes by the indentation.
///
/// `is_at_top` says that no function was running. The place can then be near a handler with a loop of its own.
fn loop_near(place: Place, source: &str, is_at_top: bool) -> Option<Place> {
    let lines: Vec<&str> = source.lines().collect();
    let indent = |index: usize| lines[index].len() - lines[index].trim_start().len();
    let is_code = |index: &usize| !lines[*index].trim().is_empty() && !lines[*index].trim_start().starts_with("//");
    let loop_in = |index: usize| {
        let starts = ["for (", "for(", "while (", "while(", "do {"].map(|start| lines[index].find(start));
        Some(Place { line: index + 1, column: starts.into_iter().flatten().min()? + 1 })
    };

    let own = Some(place.line - 1).filter(|index| *index < lines.len())?;
    let mut level = usize::MAX;
    let mut around = (0..=own).rev().filter(is_code).filter(|index| {
        let is_further_out = indent(*index) < level;
        level = level.min(indent(*index));
        is_further_out
    });

    let ends_function =
        |index: &usize| indent(*index) < indent(own) && (indent(*index) == 0 || lines[*index].trim() == "},");
    let mut later = (own..lines.len()).filter(is_code).take_while(|index| !ends_function(index));
    let mut at_top = (own..lines.len()).filter(|index| is_at_top && is_code(index) && indent(*index) == 0);
    around.find_map(loop_in).or_else(|| at_top.find_map(loop_in)).or_else(|| later.find_map(loop_in))
}
