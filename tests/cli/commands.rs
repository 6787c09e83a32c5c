//! Compares `docs/commands.md` with the help of every command. With `SNAPSHOTS=overwrite`, the test writes the
//! generated part of the page anew.

use super::{Ran, program};
use snapbox::{Data, assert_data_eq};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;

const MARKER: &str = "<!-- The rest is generated from --help: see tests/cli/commands.rs. -->\n";

/// The indentation of a description that does not share the line of its option.
const DESCRIPTION_INDENT: &str = "          ";

/// The help of one command.
#[derive(Default)]
struct Help {
    name: String,
    about: String,
    usage: String,
    arguments: Vec<Argument>,
    examples: Vec<String>,
}

/// An option or a positional argument.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Argument {
    syntax: String,
    meaning: String,
}

impl Argument {
    fn row(&self) -> String {
        format!("| `{}` | {} |", self.syntax, self.meaning.replace('|', "\\|"))
    }
}

/// The commands that accept each shared argument.
type Shared<'h> = BTreeMap<&'h Argument, Vec<&'h str>>;

/// Returns the help of a command without wrapped lines.
fn help_text(command: &[&str]) -> String {
    let ran: Ran = program().args(command).arg("--help").env("COLUMNS", "10000").output().unwrap().into();
    assert_eq!(ran.code, 0, "{command:?}: {}", ran.err);
    ran.out
}

fn help(name: &str) -> Help {
    let text = help_text(&[name]);
    let (about, rest) = text.split_once("\n\nUsage: ").expect("the usage follows the description");
    let (usage, rest) = rest.split_once("\n\n").expect("options follow the usage");
    let mut help = Help { name: name.to_owned(), about: about.to_owned(), usage: usage.to_owned(), ..Help::default() };

    let mut heading = "";
    for line in rest.lines().filter(|line| !line.trim().is_empty()) {
        if !line.starts_with(' ') {
            heading = line;
        } else if heading == "Examples:" {
            help.examples.push(line.trim().to_owned());
        } else if line.starts_with(DESCRIPTION_INDENT) {
            continue_meaning(&mut help.arguments.last_mut().unwrap().meaning, line.trim());
        } else {
            let (syntax, meaning) = line.trim().split_once("  ").unwrap_or((line.trim(), ""));
            help.arguments.push(Argument { syntax: syntax.to_owned(), meaning: meaning.trim().to_owned() });
        }
    }

    help.arguments.retain(|argument| !["-h, --help", "-V, --version"].contains(&argument.syntax.as_str()));
    help
}

/// Appends a further line of a description, so that the whole fits into a cell of a table.
fn continue_meaning(meaning: &mut String, line: &str) {
    if let Some((value, about)) = line.strip_prefix("- ").and_then(|item| item.split_once(':')) {
        write!(meaning, "<br>`{value}`: {}", about.trim()).unwrap();
    } else if meaning.is_empty() {
        meaning.push_str(line);
    } else if line != "Possible values:" {
        write!(meaning, " {line}").unwrap();
    }
}

fn shared(commands: &[Help]) -> Shared<'_> {
    let mut shared = Shared::new();
    for command in commands {
        for argument in &command.arguments {
            shared.entry(argument).or_default().push(&command.name);
        }
    }

    shared.retain(|_, names| names.len() > 1);
    shared
}

fn section(command: &Help, shared: &Shared, text: &mut String) {
    // One sentence per line keeps the page within its width.
    let about = command.about.trim_end_matches('.').replace("\n\n", ". ").replace(". ", ".\n");
    writeln!(text, "\n## `{}`\n\n{about}.\n\n```text\n{}", command.name, command.usage).unwrap();
    for example in &command.examples {
        writeln!(text, "{example}").unwrap();
    }
    text.push_str("```\n");

    let own = command.arguments.iter().filter(|argument| !shared.contains_key(argument));
    let rows: Vec<String> = own.map(Argument::row).collect();
    if !rows.is_empty() {
        writeln!(text, "\n| argument | meaning |\n|---|---|\n{}", rows.join("\n")).unwrap();
    }
}

fn all_commands() -> Vec<Help> {
    let overview = help_text(&[]);
    let listed = overview
        .lines()
        .filter_map(|line| line.strip_prefix("  ").or(line.strip_prefix("* "))?.split_whitespace().next());
    listed.filter(|name| !name.starts_with('-')).map(help).collect()
}

/// Returns the command and the syntax of every argument, such as `view` and `-o, --out <FILE>`.
pub fn all_arguments() -> Vec<(String, String)> {
    let of_command = |help: Help| help.arguments.into_iter().map(move |argument| (help.name.clone(), argument.syntax));
    all_commands().into_iter().flat_map(of_command).collect()
}

fn reference() -> String {
    let commands = all_commands();
    let shared = shared(&commands);

    let mut text = "\n## Shared arguments\n\n| argument | meaning | commands |\n|---|---|---|\n".to_owned();
    for (argument, names) in &shared {
        let names = if names.len() == commands.len() { "all".to_owned() } else { names.join(", ") };
        writeln!(text, "{} {names} |", argument.row()).unwrap();
    }

    for command in &commands {
        section(command, &shared, &mut text);
    }
    text
}

#[test]
fn the_reference_of_commands_matches_their_help() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/commands.md");
    let page = std::fs::read_to_string(&path).unwrap();
    let head = &page[..page.find(MARKER).expect("the page marks its generated part")];

    assert_data_eq!(format!("{head}{MARKER}{}", reference()), Data::read_from(&path, None).raw());
}
