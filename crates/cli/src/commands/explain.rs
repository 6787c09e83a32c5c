//! `explain`: explains any name that appears in scenarios or reports.

mod glossary;
mod keys;
mod labels;

use crate::args::ExplainArgs;
use crate::shared::advice::advice;
use crate::shared::article::{Article, first_sentence};
use crate::shared::catalog::Catalog;
use crate::shared::described;
use crate::shared::output::{Failure, print, print_json};
use glossary::{TERMS, Term};
use keys::{Keys, plain};
use splitbrain_core::spec::family::Invariant;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::nearest;
use splitbrain_engine::faults::declared::{Shape, Target};
use splitbrain_engine::observe::checks::of_every_family;
use splitbrain_experiment as experiment;
use splitbrain_registry::{Entry, named, scenario_schema};
use splitbrain_report::text::run::program;
use splitbrain_report::text::table::left_aligned;
use splitbrain_scenario::{OTHER_VERBS, plans};
use std::collections::BTreeSet;
use std::path::Path;

pub(crate) fn run(catalog: &Catalog, args: &ExplainArgs) -> Result<u8, Failure> {
    let (schema, files) = (experiment::schema(scenario_schema(catalog.entries)), keys::built_in(catalog));
    let keys = Keys::of(&schema, &files);
    let mut articles = all(catalog.entries);
    articles.extend(keys::metrics_and_laws(&schema));

    let mut found: Vec<&Article> = articles.iter().filter(|article| article.name == args.name).collect();
    // A fact such as `Elected` is not the key with the same letters.
    let is_fact = !found.is_empty() && args.name.contains(char::is_uppercase);
    // Other protocols have a key with the name of one that they contain. `config.raft` asks for those.
    let is_protocol = catalog.entries.iter().any(|entry| entry.name == args.name);
    let of_keys = if is_fact { Vec::new() } else { keys.articles(&args.name, !is_protocol) };
    if found.is_empty() && of_keys.is_empty() {
        found.extend(articles.iter().filter(|article| plain(&article.name) == plain(&args.name)));
    }
    if let Some(entry) = named(catalog.entries, &args.name).filter(|entry| entry.name != plain(&args.name)) {
        found.extend(articles.iter().find(|article| article.name == entry.name));
    }
    found.extend(&of_keys);
    let features = if found.is_empty() { features(catalog.entries, &args.name) } else { Vec::new() };
    found.extend(&features);

    if found.is_empty() {
        let path = Path::new(&args.name);
        if let Some(file) = catalog.file(path).filter(|file| file.extension() == Some("json".as_ref())) {
            return show(&[&described::article(catalog, &file)?], args.json);
        }

        let names: Vec<&str> = articles.iter().map(|article| article.name.as_str()).chain(keys.names()).collect();
        let hint = match nearest(&args.name, &names) {
            _ if args.name.contains('/') => advice(catalog, path),
            Some(near) => format!("; did you mean `{near}`?"),
            None => String::new(),
        };
        let name = &args.name;
        return Err(Failure::Bad(format!("unknown name `{name}`: `{} list` shows all names{hint}", program())));
    }
    show(&found, args.json)
}

fn show(found: &[&Article], as_json: bool) -> Result<u8, Failure> {
    if as_json {
        let json = |one: &&Article| serde_json::json!({ "name": one.name, "what": one.what, "lines": one.lines });
        return print_json(&found.iter().map(json).collect()).map(|()| 0);
    }
    let texts: Vec<String> = found.iter().map(|article| text(article)).collect();
    print(&texts.join("\n"))?;
    Ok(0)
}

fn text(article: &Article) -> String {
    let head = format!("{}: {}", article.name, article.what);
    joined(
        [head].into_iter().chain(article.lines.iter().filter(|line| !line.is_empty()).map(|line| format!("  {line}"))),
    )
}

fn all(entries: &[Entry]) -> Vec<Article> {
    let mut articles = Vec::new();
    let mut families = BTreeSet::new();
    for entry in entries {
        articles.push(protocol(entry));
        articles.extend(entry.bugs.iter().map(|bug| Article {
            name: bug.name.to_owned(),
            what: format!("a bug that can be planted in {} (config.bugs)", entry.name),
            lines: vec![
                bug.about.to_owned(),
                format!("caught by: {}, unless another check fails first", bug.caught_by),
                format!("source: {}", bug.source),
            ],
        }));
        if families.insert(entry.family.name) {
            articles.extend(family(entry));
        }
    }
    articles.extend(of_every_family().map(|invariant| check(invariant, "every family")));
    articles.extend(faults());
    articles.extend(exit_codes());
    articles.extend(TERMS.iter().flat_map(general));
    articles.extend(labels::labels());
    articles
}

/// Describes the features with this name, which the line `drawn` of a report lists.
fn features(entries: &[Entry], name: &str) -> Vec<Article> {
    let of = |entry: &Entry| {
        let feature = (entry.features)().into_iter().find(|feature| feature.name == name)?;
        let what = format!("a feature of {} that hunts and swarms can draw", entry.name);
        Some(Article {
            name: name.to_owned(),
            what,
            lines: vec![format!("it adds this to the scenario: {}", feature.scenario)],
        })
    };
    entries.iter().filter_map(of).collect()
}

fn general(term: &'static Term) -> impl Iterator<Item = Article> {
    term.names.iter().map(|name| Article {
        name: (*name).to_owned(),
        what: "a general term".to_owned(),
        lines: vec![term.text.to_owned(), format!("source: {}", term.source)],
    })
}

fn protocol(entry: &Entry) -> Article {
    let schema = (entry.config_schema)().unwrap_or_default();
    let setting = |(key, schema): (&String, &serde_json::Value)| {
        let about = first_sentence(&keys::description(schema)).to_owned();
        vec![format!("  {key}"), keys::default_of(schema).unwrap_or_else(|| "none".to_owned()), about]
    };
    let settings = Vec::from_iter(schema["properties"].as_object().into_iter().flatten().map(setting));

    let mut lines = vec![entry.about.to_owned(), format!("source: {}", entry.source)];
    if entry.read_script.is_some() {
        lines.extend(
            ["operations: the script's `requests`", "keys of `config`: the script's `settings`"].map(String::from),
        );
    } else {
        lines.push(format!("nodes: {} by default", entry.sizes[0]));
        lines.push(format!("operations: {}", entry.family.operations.join(", ")));
        lines.extend((!settings.is_empty()).then(|| "keys of `config`, with their defaults:".to_owned()));
        lines.extend(left_aligned(&settings));
    }
    Article { name: entry.name.to_owned(), what: format!("a protocol of the family {}", entry.family.name), lines }
}

fn family(entry: &Entry) -> Vec<Article> {
    let family = &entry.family;
    let mut articles: Vec<Article> = family.checks().map(|invariant| check(invariant, family.name)).collect();
    articles.extend(family.facts.iter().map(|fact| Article {
        name: fact.name.to_owned(),
        what: format!("a fact of the family {}", family.name),
        lines: vec![
            fact.about.trim().to_owned(),
            format!("fields: {}", fact.fields.join(", ")),
            format!("in a scenario: \"reaches\": [\"{} x2\"], or as the trigger of a fault (`when`)", fact.name),
        ],
    }));
    articles.push(Article {
        name: family.name.to_owned(),
        what: "a family of protocols that solve one problem".to_owned(),
        lines: vec![family.about.to_owned(), format!("operations: {}", family.operations.join(", "))],
    });
    articles.extend(family.measures.iter().map(|measure| Article {
        name: measure.name.to_owned(),
        what: format!("a metric for charts, of the family {}", family.name),
        lines: vec![measure.about.to_owned()],
    }));
    articles
}

fn check(invariant: &Invariant, family: &str) -> Article {
    Article {
        name: invariant.name.to_owned(),
        what: format!("a check of {family}"),
        lines: vec![invariant.meaning.to_owned(), format!("source: {}", invariant.source)],
    }
}

fn faults() -> Vec<Article> {
    let article = |name: &str, what: &str, about: &str| Article {
        name: name.to_owned(),
        what: what.to_owned(),
        lines: vec![about.trim().to_owned()],
    };
    let mut articles = Vec::new();
    articles.extend(OTHER_VERBS.iter().map(|verb| Article {
        name: verb.word.to_owned(),
        what: "a verb of faults".to_owned(),
        lines: vec![verb.about.to_owned(), format!("example: \"faults\": [\"{}\"]", verb.example)],
    }));
    articles.extend(Target::words().map(|(word, about)| article(word, "a target of faults on nodes", about)));
    articles.extend(Shape::words().iter().map(|(word, about)| article(word, "a shape of faults on links", about)));
    articles.extend(plans().iter().map(|plan| Article {
        name: plan.name.to_owned(),
        what: "a plan: a ready-made set of faults".to_owned(),
        lines: vec![plan.about.clone(), format!("source: {}", plan.source)],
    }));
    articles
}

/// Returns the exit codes, by number and by name.
fn exit_codes() -> impl Iterator<Item = Article> {
    let codes = [
        ("0", "pass", "the run ended as the scenario expects"),
        ("1", "violated", "a check failed, or an expectation was not met"),
        ("2", "bad", "the command or the scenario has an error, so nothing ran"),
        (
            "2",
            "unplayable",
            "a line of a schedule is impossible, usually because the protocol or its settings have changed; \
             `run --lenient` skips such lines",
        ),
        (
            "3",
            "stalled",
            "the cluster did not recover in time after the faults; the report says what each node is waiting for",
        ),
        ("4", "undecided", "the run or a check was stopped before it reached a result"),
        ("5", "vacuous", "the run proves nothing: an expected fact did not occur, or a fault had no effect"),
        (
            "6",
            "nondeterministic",
            "two runs from one seed differ, so a node uses something that does not depend on the seed",
        ),
        ("70", "internal", "splitbrain itself failed; please report this"),
        ("130", "interrupted", "the user interrupted the command; the report covers what ran until then"),
    ];
    codes.into_iter().flat_map(|(code, word, about)| {
        [code, word].map(|name| Article {
            name: name.to_owned(),
            what: format!("exit code {code}"),
            lines: vec![about.to_owned()],
        })
    })
}
