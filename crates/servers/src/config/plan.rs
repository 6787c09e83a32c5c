//! What one node runs: the configuration with its role applied, its placeholders filled and its programs found.

use super::file::{Config, Ready, Restart, Role};
use super::placeholders::{Placeholders, RESERVED, address};
use super::text::{Content, Scalar, Words};
use regex_lite::Regex;
use splitbrain_core::node::dry_run;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::names::unknown;
use splitbrain_families::store::OPERATIONS;
use splitbrain_host::machine::{self, Environment, PROCESSES_PER_NODE, find};
use splitbrain_supervisor::{Command, Options, WORKING_DIRECTORY};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The key of `config` that is wrong, and why.
pub type Invalid = (&'static str, String);

/// Each node has several processes and namespaces.
const NODES_MAX: u32 = 200;
/// The variables that programs inherit, because they say where software is. All others would make a run depend on the
/// terminal.
const INHERITED: [&str; 9] =
    ["PATH", "HOME", "LANG", "LD_LIBRARY_PATH", "JAVA_HOME", "PYTHONPATH", "VIRTUAL_ENV", "NODE_PATH", "PYENV_VERSION"];

const SHELL_OPERATORS: [&str; 10] = [">", ">>", "2>", "2>&1", "<", "|", "||", "&", "&&", ";"];

#[derive(Default)]
pub struct Plan {
    /// The command of the first start, and that of later ones.
    pub server: [Command; 2],
    pub driver: Option<Command>,
    pub setup: Option<Command>,
    pub cluster_setup: Option<Command>,
    pub files: BTreeMap<String, Vec<u8>>,
    /// The files of the host of which `files` has copies.
    pub originals: Vec<PathBuf>,
    pub ready_port: Option<u16>,
    pub ready_line: Option<Regex>,
    pub facts: Vec<(String, Regex)>,
}

/// Returns the entries of `config`, with those of the role in their place.
fn merged<'a, T>(
    own: &'a BTreeMap<String, T>,
    of_role: Option<&'a BTreeMap<String, T>>,
) -> BTreeMap<&'a String, &'a T> {
    own.iter().chain(of_role.into_iter().flatten()).collect()
}

impl Plan {
    pub fn of(config: &Config, nodes: u32, node: NodeId) -> Result<Plan, Invalid> {
        let here = std::env::current_dir().unwrap_or_default();
        let names = Placeholders { config, nodes, node, here: &here.to_string_lossy() };
        let plan = Plan::with(names, config.role(node).map(|(_, role)| role));
        plan.map_err(|(key, why)| match config.role(node).filter(|(_, role)| role.sets(key)) {
            Some((name, _)) => ("roles", format!("`{key}` of `{name}`: {why}")),
            None => (key, why),
        })
    }

    fn with(names: Placeholders, role: Option<&Role>) -> Result<Plan, Invalid> {
        let config = names.config;
        let at = |key: &'static str| move |why: String| (key, why);

        let (mut files, mut originals) = (BTreeMap::new(), Vec::new());
        for (path, content) in merged(&config.files, role.map(|role| &role.files)) {
            let (path, bytes) = file(names, path, content).map_err(|why| ("files", format!("`{path}`: {why}")))?;
            files.insert(path, bytes);
            if let Content::Copy { from } = content {
                originals.extend(names.fill(from).map(PathBuf::from));
            }
        }
        if let Some(path) = files.keys().find(|path| files.keys().any(|other| other.starts_with(&format!("{path}/")))) {
            return Err(("files", format!("`{path}` is both a file and a folder")));
        }

        let mut variables = merged(&config.environment, role.map(|role| &role.environment));
        let first = environment(names, &variables).map_err(at("environment"))?;
        let no_restart = Restart::default();
        let restart = role.and_then(|role| role.restart.as_ref()).or(config.restart.as_ref()).unwrap_or(&no_restart);
        variables.extend(&restart.environment);
        let later = environment(names, &variables).map_err(at("restart"))?;

        let words = role.and_then(|role| role.command.as_ref()).or(config.command.as_ref());
        let words =
            words.ok_or_else(|| ("command", format!("is missing for {}: see `splitbrain new servers`", names.node)))?;
        let server = [
            command(names, words, &first, &files).map_err(at("command"))?,
            command(names, restart.command.as_ref().unwrap_or(words), &later, &files).map_err(at("restart"))?,
        ];
        let driver = role.and_then(|role| role.driver.as_ref()).or(config.driver.as_ref());
        let optional = |key, words: Option<&Words>| {
            words.map(|words| command(names, words, &first, &files)).transpose().map_err(at(key))
        };
        let driver = optional("driver", driver)?;
        let setup = optional("setup", role.and_then(|role| role.setup.as_ref()).or(config.setup.as_ref()))?;
        let cluster_setup =
            optional("cluster_setup", config.cluster_setup.as_ref().filter(|_| names.node.index() == 0))?;

        let Ready { port, log } = role.and_then(|role| role.ready.clone()).or(config.ready.clone()).unwrap_or_default();
        let ready_line = log.map(|text| pattern(names, &text)).transpose().map_err(at("ready"))?;
        let mut facts = Vec::new();
        for (name, text) in merged(&config.facts, role.map(|role| &role.facts)) {
            let pattern = pattern(names, text).map_err(at("facts"))?;
            if matches!(name.as_str(), "stored" | "committed") && pattern.captures_len() < 2 {
                return Err(("facts", format!("`{name}` has no group: expected parentheses around the entry's ID")));
            }
            facts.push((name.clone(), pattern));
        }
        Ok(Plan { server, driver, setup, cluster_setup, files, originals, ready_port: port, ready_line, facts })
    }

    fn commands(&self) -> impl Iterator<Item = &Command> {
        self.server.iter().chain(&self.driver).chain(&self.setup).chain(&self.cluster_setup)
    }

    /// Explains where files are looked for, if a log says that an argument does not exist.
    pub fn hint(&self, log: &str) -> String {
        let arguments = self.commands().flat_map(|command| &command.arguments);
        let words = arguments.filter_map(|word| word.to_str()).filter(|word| log.contains(word));
        for word in words.filter(|_| log.to_lowercase().contains("no such file")) {
            if word.starts_with("./") || word.starts_with("../") {
                return format!("; `{word}` is not in the folder in which you run splitbrain");
            }
            if Path::new(word).is_relative() && Path::new(word).is_file() {
                return format!("; programs start in their data folder: write `./{word}` for your own file");
            }
        }
        String::new()
    }

    /// Returns the files of the host that contain its code: the programs, the arguments that name a file, and the
    /// files that are copied.
    pub fn executables(&self) -> impl Iterator<Item = PathBuf> {
        let words = self
            .commands()
            .flat_map(|command| command.arguments.iter().map(PathBuf::from).chain([command.program.clone()]));
        let own = std::env::current_exe().unwrap_or_default();
        words.filter(move |path| path.is_absolute() && path.is_file() && *path != own).chain(self.originals.clone())
    }
}

fn pattern(names: Placeholders, text: &str) -> Result<Regex, String> {
    Regex::new(&names.fill(text)?).map_err(|error| format!("`{text}` is not a regular expression: {error}"))
}

fn file(names: Placeholders, path: &str, content: &Content) -> Result<(String, Vec<u8>), String> {
    let path = names.fill(path)?;
    let inside = path.strip_prefix(&format!("{WORKING_DIRECTORY}/")).unwrap_or(&path).trim_start_matches("./");
    if inside.split('/').any(|name| ["", ".", ".."].contains(&name) || name.contains('\0') || name.len() > 255) {
        return Err("expected the path of a file within the data folder, such as `conf/server.conf`".to_owned());
    }

    let bytes = match content {
        Content::Text(text) => names.fill(text)?.into(),
        Content::Lines(lines) => names.fill(&lines.iter().map(|line| format!("{line}\n")).collect::<String>())?.into(),
        Content::Copy { from } => {
            let from = names.fill(from)?;
            if !Path::new(&from).is_file() {
                return Err(format!("`{from}` does not exist, or is not a file"));
            }
            std::fs::read(&from).map_err(|error| format!("`{from}` cannot be read: {error}"))?
        }
    };
    Ok((inside.to_owned(), bytes))
}

fn environment(names: Placeholders, given: &BTreeMap<&String, &Scalar>) -> Result<Environment, String> {
    let mut variables = machine::environment(|name| INHERITED.contains(&name), names.config.processors);
    variables.insert("PYTHONUNBUFFERED".into(), "1".into());

    for (name, Scalar(value)) in given {
        if name.is_empty() || name.contains(['=', '\0']) || value.contains('\0') {
            return Err(format!("{name:?}: expected a name without `=`, and no null character"));
        }
        variables.insert(name.into(), names.fill(value)?.into());
    }
    Ok(variables)
}

fn command(
    names: Placeholders,
    words: &Words,
    environment: &Environment,
    files: &BTreeMap<String, Vec<u8>>,
) -> Result<Command, String> {
    let words: Vec<String> = match words {
        Words::List(words) => words.iter().map(|word| names.fill(word)).collect::<Result<_, _>>()?,
        Words::Line(line) => {
            // A list may give several words, but a path with spaces or quotes stays one.
            const HERE: &str = "\u{fffc}";
            let words = shlex::split(&Placeholders { here: HERE, ..names }.fill(line)?);
            let words = words.ok_or_else(|| format!("`{line}` has an open quote"))?;
            if let Some(word) = words.iter().find(|word| SHELL_OPERATORS.contains(&word.as_str())) {
                return Err(format!("has `{word}`, but no shell runs: expected `sh -c '…'` or a list of words"));
            }
            words.iter().map(|word| word.replace(HERE, names.here)).collect()
        }
    };
    if words.iter().any(|word| word.contains('\0')) {
        return Err("contains a null character, which no program can receive".to_owned());
    }
    let (program, arguments) = words.split_first().ok_or("is empty: expected a program")?;

    // The program runs in the data folder, but `./server.py` means the user's file unless `files` has one.
    let is_own = |word: &str| files.contains_key(word.trim_start_matches("./"));
    let argument = |word: &String| {
        let is_users =
            (word.starts_with("./") || word.starts_with("../")) && !is_own(word) && Path::new(word).is_file();
        if is_users { Path::new(names.here).join(word.trim_start_matches("./")).into() } else { word.into() }
    };
    let program = match program.strip_prefix(&format!("{WORKING_DIRECTORY}/")).unwrap_or(program) {
        name if is_own(name) && program.contains('/') => Path::new(WORKING_DIRECTORY).join(name),
        _ => find(program, environment).or_else(|why| dry_run::excuse(why).map(|()| program.into()))?,
    };
    Ok(Command { program, arguments: arguments.iter().map(argument).collect(), environment: environment.clone() })
}

impl Config {
    /// Checks the configuration. This reads files, and starts nothing.
    pub fn check(&self, nodes: u32) -> Result<(), Invalid> {
        let require = |holds: bool, key, why: String| if holds { Ok(()) } else { Err((key, why)) };
        require(nodes <= NODES_MAX, "command", format!("can run on at most {NODES_MAX} nodes, found {nodes}"))?;
        let amounts = [
            ("timeout", self.timeout.0),
            ("recovery", self.recovery.0),
            ("patience", self.patience.0),
            ("sector", self.sector.into()),
        ];
        amounts
            .into_iter()
            .try_for_each(|(key, amount)| require(amount > 0, key, "must be more than 0, found 0".into()))?;
        require(
            self.write_back >= Nanos::from_millis(10),
            "write_back",
            format!("must be at least 10ms, found {}", self.write_back),
        )?;
        let processors = self.processors.unwrap_or(1);
        require((1..=64).contains(&processors), "processors", format!("must be between 1 and 64, found {processors}"))?;

        for name in &self.operations {
            require(OPERATIONS.contains(&name.as_str()), "operations", unknown("operation", name, OPERATIONS))?;
        }
        let has = |name: &str| self.operations.iter().any(|other| other == name);
        let is_enough = has("get") && (has("put") || has("append"));
        require(is_enough, "operations", "expected at least `get`, and `put` or `append`".into())?;

        for (name, role) in &self.roles {
            let is_free = !RESERVED.contains(&name.as_str()) && name.parse::<NodeId>().is_err();
            require(is_free, "roles", format!("`{name}` is the name of a placeholder: expected another one"))?;
            for node in &role.nodes {
                require(
                    node.index() < nodes as usize,
                    "roles",
                    format!("`{name}` has {node}, expected n1 to n{nodes}"),
                )?;
                let first = self.role(*node).map_or(name, |(first, _)| first);
                require(first == name, "roles", format!("{node} is in `{first}` and `{name}`: expected one role"))?;
            }
        }

        let plans = NodeId::all(nodes).map(|node| Plan::of(self, nodes, node)).collect::<Result<Vec<_>, _>>()?;
        let facts = self.fact_names();
        require(
            facts.contains("stored") || !facts.contains("committed"),
            "facts",
            "`committed` needs `stored` too".into(),
        )?;
        let why = "is missing: expected a program that calls the server, such as `splitbrain driver etcd`";
        require(plans.iter().any(|plan| plan.driver.is_some()), "driver", why.into())
    }

    /// Describes a machine of a node for the supervisor. The server has the number 0, and drivers the following ones.
    pub fn machine(&self, commands: &[Command], (node, nodes): (NodeId, u32), number: u32) -> Options {
        let alone = machine::options(commands.to_vec(), node, &node.to_string(), self.processors, self.patience);
        Options {
            hosts: NodeId::all(nodes).map(|node| (node.to_string(), address(node))).collect(),
            first_process: alone.first_process + number % PROCESSES_PER_NODE,
            ..alone
        }
    }
}
