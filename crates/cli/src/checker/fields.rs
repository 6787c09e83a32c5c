//! Refuses a history whose verdict may depend on a field without a known meaning.
//!
//! Such a field could be the client, the key or the time, if the file has no other. The history is checked again with
//! each meaning that fits the field's values.

use super::load::{Content, Loaded, Source};
use super::{CheckOptions, NamedField, Order, select};
use splitbrain_consistency::format::{Layout, Meaning, UnknownField};
use splitbrain_consistency::history::{BadLine, History, Operation};
use splitbrain_core::spec::story::some_of;
use splitbrain_scenario::VerdictKind;

/// Returns what the options say about the fields.
pub(super) fn layout(options: &CheckOptions) -> Result<Layout, String> {
    let mut layout = Layout::default();
    layout.keeps_lines = options.order == Some(Order::Lines);

    let ignored = options.ignored_fields.iter().map(|name| (name.trim_start_matches(':'), None));
    for (name, meaning) in options.fields.iter().map(|field| (field.name.as_str(), Some(field.meaning))).chain(ignored)
    {
        if layout.given.insert(name.to_owned(), meaning).is_some_and(|other| other != meaning) {
            return Err(format!("--field: found two meanings for `{name}`, expected one"));
        }
    }
    Ok(layout)
}

/// Rejects a `--field` that no event has, and times in two units.
pub(super) fn require_given(loaded: &Loaded, options: &CheckOptions) -> Result<(), String> {
    let layout = &loaded.notes.layout;
    require_one_unit(layout).map_err(|why| format!("{}: {why}", loaded.name))?;

    let Some(absent) = options.fields.iter().find(|field| !layout.renamed.contains_key(&field.name)) else {
        return Ok(());
    };
    let others = if layout.unknown.is_empty() { String::new() } else { format!("; found {}", unknown(layout)) };
    Err(format!("{}: --field: no event has a field `{}`{others}", loaded.name, absent.name))
}

/// With an end in a finer unit than the start, all operations would overlap, and any order would be allowed.
fn require_one_unit(layout: &Layout) -> Result<(), String> {
    const UNITS: [[&str; 2]; 3] = [["ms", "millis"], ["us", "micros"], ["ns", "nanos"]];
    let unit = |name: &str| UNITS.iter().position(|words| words.iter().any(|word| name.to_lowercase().ends_with(word)));

    let ends = layout.renamed.iter().filter(|(_, meaning)| matches!(meaning, Meaning::Start | Meaning::End));
    let mut names = ends.map(|(name, _)| name).filter(|name| unit(name).is_some());
    let Some(first) = names.next() else { return Ok(()) };
    match names.find(|other| unit(other) != unit(first)) {
        Some(other) => Err(format!("found `{first}` and `{other}`, expected times in one unit")),
        None => Ok(()),
    }
}

/// Returns the end of an error that may come from taking all clients for one.
pub(super) fn advice(layout: &Layout) -> String {
    if !layout.missing.contains(&Meaning::Process) {
        return String::new();
    }
    format!(". The events have no `process`, but {}: name the client with `--field process=NAME`", unknown(layout))
}

fn unknown(layout: &Layout) -> String {
    some_of(layout.unknown.keys().map(|name| format!("`{name}`")))
}

/// Rejects a read of a single register that asks with a map. That map can only say which object to read.
pub(super) fn require_no_key_in_values(history: &History) -> Result<(), BadLine> {
    // Knossos copies the result into the call.
    let has_argument = |one: &Operation| one.asked.pairs().is_some() && one.result().is_some_and(|r| *r != one.asked);
    let mut reads = history.operations.iter().filter(|one| one.key.is_none() && ["read", "get"].contains(&&*one.f));
    let Some(read) = reads.find(|read| has_argument(read)) else { return Ok(()) };

    let message = "this read asks with a map: expected nil. If the map has the key, use `--field key=value.NAME`; if \
                   it has several registers, use `--model multi-register`";
    Err(BadLine { line: read.line, message: message.to_owned() })
}

/// Returns whether only one of two readings of a history has a violation.
pub(super) fn contradict(one: VerdictKind, other: VerdictKind) -> bool {
    let are_judged = ![one, other].contains(&VerdictKind::Vacuous);
    are_judged && (one == VerdictKind::Violated) != (other == VerdictKind::Violated)
}

/// A history, and its verdict without the unknown fields.
pub(super) struct Judged<'j> {
    pub loaded: &'j Loaded,
    pub options: &'j CheckOptions,
    pub verdict: VerdictKind,
}

impl Judged<'_> {
    /// Fails if an unknown field could reverse the verdict.
    pub fn require_certainty(&self, source: &mut Source) -> Result<(), String> {
        // A history without calls is undecided where it would pass with them.
        let is_open = self.verdict == VerdictKind::Undecided && !self.lacks_calls();
        if is_open || self.verdict == VerdictKind::Vacuous {
            return Ok(());
        }

        for (plain, field) in &self.loaded.notes.layout.unknown {
            let name = splitbrain_report::text::run::quoted(plain);
            let refusal = |doubt: &str, options: &str| {
                let choice = format!("If so, use `{options}`. If not, use `--ignore-field {name}`");
                Err(format!("{}: the verdict may depend on whether `{plain}` {doubt}. {choice}", self.loaded.name))
            };

            if self.may_show_stale_read(field) {
                let place = if field.may_hold_times { format!("{name}.PART") } else { "NAME".to_owned() };
                return refusal("says when an operation began or ended", &format!("--field start={place},end={place}"));
            }

            for meaning in [Meaning::Process, Meaning::Key, Meaning::Time].into_iter().filter(|m| self.fits(field, *m))
            {
                let guess = NamedField { meaning, name: plain.clone() };
                if !source.can_be_read_again()
                    || self.verdict_with(guess, source).is_some_and(|other| contradict(self.verdict, other))
                {
                    let order = if meaning == Meaning::Time { " --order time" } else { "" };
                    let meaning = meaning.word();
                    return refusal(&format!("is the {meaning}"), &format!("--field {meaning}={name}{order}"));
                }
            }

            if self.may_show_failure(field) {
                let options = format!("--field type={name}`, `--field error={name}` or `--field result={name}");
                // The other answer, `--ignore-field`, would be wrong for a client or a key.
                let others = [Meaning::Process, Meaning::Key].into_iter().filter(|meaning| self.lacks(*meaning));
                let others =
                    others.map(Meaning::word).map(|word| format!("`. If it is the {word}, use `--field {word}={name}"));
                return refusal("says how an operation ended", &others.fold(options, |all, other| all + &other));
            }
        }
        Ok(())
    }

    fn lacks(&self, meaning: Meaning) -> bool {
        self.loaded.notes.layout.missing.contains(&meaning)
    }

    fn lacks_calls(&self) -> bool {
        matches!(&self.loaded.content, Content::Operations(history) if history.lacks_calls)
    }

    /// Without calls, real time is not checked.
    fn may_show_stale_read(&self, field: &UnknownField) -> bool {
        let is_time = (field.may_be_time || field.may_hold_times) && (field.varies || !self.lacks(Meaning::Time));
        let is_ordered = self.options.order == Some(Order::Lines);
        self.verdict != VerdictKind::Violated && self.lacks_calls() && is_time && !is_ordered
    }

    /// Without types, an operation that has ended counts as successful.
    fn may_show_failure(&self, field: &UnknownField) -> bool {
        let is_everywhere = field.operations >= self.loaded.operations;
        let is_id = is_everywhere && field.may_be_time && !field.repeats;
        self.lacks(Meaning::Type) && (field.varies || !is_everywhere) && !is_id
    }

    fn fits(&self, field: &UnknownField, meaning: Meaning) -> bool {
        let has_form = match meaning {
            Meaning::Time => !field.is_label && field.may_be_time && field.falls && self.options.order.is_none(),
            // Any label, such as that of a server, splits a correct history into wrong ones.
            Meaning::Key => field.is_label && (field.has_name_of_key || self.verdict == VerdictKind::Violated),
            _ => true,
        };
        has_form && self.lacks(meaning) && field.varies && field.operations >= self.loaded.operations
    }

    /// Returns `None` if the history makes no sense with this guess.
    fn verdict_with(&self, guess: NamedField, source: &mut Source) -> Option<VerdictKind> {
        let mut options = CheckOptions { draws_graph: false, keeps_events: false, ..self.options.clone() };
        if guess.meaning == Meaning::Time {
            options.order.get_or_insert(Order::Time);
        }
        options.fields.push(guess);

        let mut loaded = source.load(&options, &mut |_| {}).ok()?;
        Some(select::check(&mut loaded, &options).ok()?.report.kind)
    }
}
