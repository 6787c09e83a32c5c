//! Reads an intervention in words, such as `crash n1 at 3s`, for `run --what-if` and `play`. Faults have the grammar
//! of scenarios.
//!
//! The words come from a web page too. No verb may therefore lead to a command, a path or a free key of a scenario.

use super::Intervention;
use serde_json::json;
use splitbrain_core::node::Nanos;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::faults::declared::{Kind, Plant, Request, Target};
use splitbrain_engine::overrides::NewFate;
use splitbrain_scenario::{Prepared, ScenarioFile, Sentence};

/// An example of each verb that is allowed here.
const EXAMPLES: [&str; 20] = [
    "crash n1 at 3s for 1s",
    "kill n1 at 3s",
    "restart n1 at 4s",
    "pause leader at 3s",
    "resume n1 at 4s",
    "slow n1 50ms at 3s",
    "timeout n1 at 3s",
    "clock n1 jump 2s at 3s",
    "isolate n1 at 3s",
    "partition n1,n2 from others at 3s",
    "cut n1,n2 n3 at 3s",
    "heal n1 n3 at 4s",
    "loss 20% at 3s",
    "join n4 at 3s",
    "leave n3 at 3s",
    "request n1 get k1 at 3s",
    "plant vote-not-persisted at 3s",
    "drop n1->n2 Vote#17",
    "delay n1->n2 Vote#17 50ms",
    "repeat n1->n2 Vote#17 50ms",
];

/// An intervention with its description, which includes the time of a fault.
pub(super) struct Described {
    pub intervention: Intervention,
    pub words: String,
}

/// Reads an intervention in a run of a scenario. `now` is its time unless the words name one.
pub(super) fn parse(text: &str, now: Option<Nanos>, scenario: &Prepared) -> Result<Described, String> {
    let mut sentence = Sentence::parse(text)?;
    let verbs = EXAMPLES.map(|example| example.split(' ').next().unwrap_or_default());
    let Some(index) = verbs.iter().position(|known| *known == sentence.verb) else {
        return Err(unknown("intervention", &sentence.verb, &verbs));
    };
    let malformed = format!("expected words like `{}`", EXAMPLES[index]);

    if let "drop" | "delay" | "repeat" = &*sentence.verb {
        // A trace has spaces around the arrow of a link.
        let joined = sentence.subject.replace(" ->", "->").replace("-> ", "->");
        let message = message_of(&sentence.verb, &Vec::from_iter(joined.split_whitespace()))?;
        let intervention = message.filter(|_| sentence.clauses.is_empty()).ok_or(malformed)?;
        return Ok(Described { intervention, words: text.trim().to_owned() });
    }

    if sentence.subject.is_empty() && sentence.verb != "heal" {
        return Err(malformed);
    }
    let named = sentence.clauses.remove("at").map(|time| time.as_str().unwrap_or_default().parse::<Nanos>());
    let at = named.transpose()?.or(now).ok_or_else(|| format!("it does not say when: {malformed}"))?;
    let words = format!("{sentence} at {at}");
    sentence.clauses.insert("at".to_owned(), json!(at));

    let mut fault = sentence.to_fault(&scenario.roles())?;

    // As a request, a change leaves the members at the start alone.
    if let (Kind::Join(_) | Kind::Leave(_), Some(Target::Node(node))) = (&fault.kind, &fault.target)
        && scenario.harness().administrator.is_none()
    {
        fault.kind = Kind::Request(Request::new(format!("{} {node}", fault.kind.word())));
    }

    // In a scenario, the list replaces the bugs. Here, one more joins them.
    if let Kind::Plant(Plant { bugs, .. }) = &mut fault.kind
        && !bugs.is_empty()
    {
        let mut earlier = bugs_at(&scenario.scenario().file, at);
        earlier.retain(|other| !bugs.contains(other));
        bugs.splice(..0, earlier);
    }
    Ok(Described { intervention: fault.into(), words })
}

/// Returns the bugs that are planted at a time.
fn bugs_at(file: &ScenarioFile, now: Nanos) -> Vec<String> {
    let changes = file.faults.iter().filter_map(|fault| match (&fault.kind, fault.timing.at?) {
        (Kind::Plant(plant), at) if at.max <= now => Some((at.max, plant.bugs.clone())),
        _ => None,
    });
    let at_start = || serde_json::from_value(file.config.get("bugs")?.clone()).ok();
    changes.max_by_key(|(at, _)| *at).map(|(_, bugs)| bugs).or_else(at_start).unwrap_or_default()
}

/// Returns `None` if the words have another form.
fn message_of(verb: &str, words: &[&str]) -> Result<Option<Intervention>, String> {
    let [link, name, rest @ ..] = words else { return Ok(None) };
    let fate = match (verb, rest) {
        ("drop", []) => NewFate::Lost,
        ("delay", [time]) => NewFate::Arrives(time.parse()?),
        ("repeat", [time]) => NewFate::Repeated(time.parse()?),
        _ => return Ok(None),
    };
    let Some((from, to)) = link.split_once("->") else { return Ok(None) };
    Ok(Some(Intervention::message(from.parse()?, to.parse()?, name, fate)))
}
