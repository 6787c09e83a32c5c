//! What one node runs: the configuration with its role applied, its placeholders filled and its programs found.

use super::Invalid;
use super::file::{Config, Ready, Role};
use super::pattern::LinePattern;
use super::placeholders::{Placeholders, address};
use super::templates::{self, TestCommand};
use super::text::{Content, Details, Scalar, Words};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_host::machine::{self, Environment, PROCESSES_PER_NODE, find};
use splitbrain_scenario::split_command;
use splitbrain_supervisor::{Command, Mount, Options, WORKING_DIRECTORY};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// What runs instead of a server, so that other commands can run next to it. Its input never ends.
const IDLE: &str = "/bin/sh -c 'read line'";
/// The folders that each machine has on its own.
const PRIVATE: [&str; 6] = ["/dev", "/proc", "/run", "/sys", "/tmp", "/var/tmp"];

/// An action, as indexes into [`Plan::programs`].
#[derive(Clone, Copy)]
pub struct Action {
    pub command: u8,
    pub rejoin: Option<u8>,
}

pub struct Test {
    pub command: TestCommand,
    pub program: u8,
}

#[derive(Default)]
pub struct Plan {
    /// What runs on the server's machine: its first start, its later ones, and then the actions and the tests.
    pub programs: Vec<Command>,
    pub has_server: bool,
    /// Whether it is ready only when it listens, unless `ready` says otherwise.
    pub needs_port: bool,
    pub actions: SortedMap<String, Action>,
    pub tests: Vec<Test>,
    /// The executables among the tests that never run.
    pub strays: Vec<PathBuf>,
    /// The folder of the tests.
    pub test_folder: Option<PathBuf>,
    pub mounts: Vec<Mount>,
    pub driver: Option<Command>,
    pub setup: Option<Command>,
    pub cluster_setup: Option<Command>,
    pub files: SortedMap<String, Vec<u8>>,
    /// The files of the host of which `files` has copies.
    pub originals: Vec<PathBuf>,
    pub ready_port: Option<u16>,
    pub ready_line: Option<LinePattern>,
    pub facts: Vec<(String, LinePattern)>,
}

/// Returns the entries of `config`, with those of the role in their place.
fn merged<'a, T>(
    own: &'a BTreeMap<String, T>,
    of_role: Option<&'a BTreeMap<String, T>>,
) -> SortedMap<&'a String, &'a T> {
    own.iter().chain(of_role.into_iter().flatten()).collect()
}

impl Plan {
    pub fn of(config: &Config, nodes: u32, node: NodeId) -> Result<Plan, Invalid> {
        Plan::resolve(config, nodes, node, true)
    }

    /// Without `finds_programs`, programs keep their names, and this host need not have them.
    pub fn resolve(config: &Config, nodes: u32, node: NodeId, finds_programs: bool) -> Result<Plan, Invalid> {
        let here = std::env::current_dir().unwrap_or_default();
        let names = Placeholders { config, nodes, node, here: &here.to_string_lossy(), finds_programs };
        let plan = Plan::with(names, config.role(node).map(|(_, role)| role));
        plan.map_err(|(key, why)| match config.role(node).filter(|(_, role)| role.sets(key)) {
            Some((name, _)) => ("roles", format!("`{key}` of `{name}`: {why}")),
            None => (key, why),
        })
    }

    fn with(names: Placeholders, role: Option<&Role>) -> Result<Plan, Invalid> {
        let (config, common) = (names.config, names.config.for_server(names.node));
        let mut plan = Plan::default();
        plan.add_files(names, role).map_err(at("files"))?;
        plan.mounts = mounts(names, &merged(&config.mounts, role.map(|role| &role.mounts))).map_err(at("mounts"))?;

        let mut variables = merged(&config.environment, role.map(|role| &role.environment));
        let first = environment(names, &variables).map_err(at("environment"))?;
        let restart =
            role.and_then(|role| role.restart.clone()).or_else(|| common?.restart.clone()).unwrap_or_default();
        variables.extend(&restart.environment);
        let later = environment(names, &variables).map_err(at("restart"))?;

        let server = role.and_then(|role| role.command.clone()).or_else(|| common?.command.clone());
        plan.has_server = server.is_some();
        plan.needs_port = plan.has_server && common.is_some();
        if !plan.has_server && common.is_some() && config.tests_of(names.node).is_none() {
            return Err(("command", format!("is missing for {}: see `splitbrain new servers`", names.node)));
        }
        let words = server.unwrap_or(Words::Line(IDLE.to_owned()));
        plan.add_program(names, &words, &first).map_err(at("command"))?;
        plan.add_program(names, restart.command.as_ref().unwrap_or(&words), &later).map_err(at("restart"))?;
        plan.add_actions(names, &first).map_err(at("actions"))?;
        plan.add_tests(names, &first).map_err(at("tests"))?;

        let optional = |key, words: Option<&Words>| {
            words.map(|words| command(names, words, &first, &plan.files)).transpose().map_err(at(key))
        };
        plan.driver = optional("driver", config.driver_of(names.node))?;
        plan.setup = optional("setup", role.and_then(|role| role.setup.as_ref()).or_else(|| common?.setup.as_ref()))?;
        plan.cluster_setup =
            optional("cluster_setup", config.cluster_setup.as_ref().filter(|_| names.node.index() == 0))?;

        let Ready { port, log } =
            role.and_then(|role| role.ready.clone()).or_else(|| common?.ready.clone()).unwrap_or_default();
        plan.ready_port = port;
        plan.ready_line = log.map(|text| pattern(names, &text)).transpose().map_err(at("ready"))?;
        for (name, text) in merged(&config.facts, role.map(|role| &role.facts)) {
            let pattern = pattern(names, text).map_err(at("facts"))?;
            if matches!(name.as_str(), "stored" | "committed") && !pattern.has_group() {
                return Err(("facts", format!("`{name}` has no group: expected parentheses around the entry's ID")));
            }
            plan.facts.push((name.clone(), pattern));
        }
        Ok(plan)
    }

    fn add_files(&mut self, names: Placeholders, role: Option<&Role>) -> Result<(), String> {
        for (path, content) in merged(&names.config.files, role.map(|role| &role.files)) {
            let (path, bytes) = file(names, path, content).map_err(|why| format!("`{path}`: {why}"))?;
            self.files.insert(path, bytes);
            if let Content::Copy { from } = content {
                self.originals.extend(names.fill(from).map(PathBuf::from));
            }
        }
        let is_folder = |path: &&String| self.files.keys().any(|other| other.starts_with(&format!("{path}/")));
        self.files.keys().find(is_folder).map_or(Ok(()), |path| Err(format!("`{path}` is both a file and a folder")))
    }

    fn add_program(&mut self, names: Placeholders, words: &Words, environment: &Environment) -> Result<u8, String> {
        let index = u8::try_from(self.programs.len()).map_err(|_| "a node can have at most 254 actions and tests")?;
        self.programs.push(command(names, words, environment, &self.files)?);
        Ok(index)
    }

    fn add_actions(&mut self, names: Placeholders, environment: &Environment) -> Result<(), String> {
        for (name, action) in names.config.actions_of(names.node) {
            if name.is_empty() || !name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_')) {
                return Err(format!("found `{name}`, expected a name of small letters, digits, `-` and `_`"));
            }
            let mut add =
                |words| self.add_program(names, &words, environment).map_err(|why| format!("`{name}`: {why}"));
            let Details { command, rejoin, .. } = action.details();
            let action = Action { command: add(command)?, rejoin: rejoin.map(add).transpose()? };
            self.actions.insert(name.clone(), action);
        }
        Ok(())
    }

    fn add_tests(&mut self, names: Placeholders, environment: &Environment) -> Result<(), String> {
        let Some(folder) = names.config.tests_of(names.node) else { return Ok(()) };
        let folder = PathBuf::from(names.fill(folder)?);
        let found = templates::read(&folder, names.node)?;
        for command in found.commands {
            let path = folder.join(&command.name).to_string_lossy().replace("${", "$${");
            let program = self.add_program(names, &Words::List(vec![path]), environment)?;
            self.tests.push(Test { command, program });
        }
        self.strays = found.strays;
        self.test_folder = Some(folder);
        Ok(())
    }

    /// Returns a command of the user. It has no placeholders, and gets the variables of the server.
    pub fn errand(&self, config: &Config, (node, nodes): (NodeId, u32), words: &[String]) -> Result<Command, String> {
        let here = std::env::current_dir().unwrap_or_default();
        let names = Placeholders { config, nodes, node, here: &here.to_string_lossy(), finds_programs: true };
        let words = Words::List(words.iter().map(|word| word.replace("${", "$${")).collect());
        let server = self.programs.first().ok_or("the node has no programs")?;
        command(names, &words, &server.environment, &self.files)
    }

    fn commands(&self) -> impl Iterator<Item = &Command> {
        self.programs.iter().chain(&self.driver).chain(&self.setup).chain(&self.cluster_setup)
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

fn at(key: &'static str) -> impl Fn(String) -> Invalid {
    move |why| (key, why)
}

fn mounts(names: Placeholders, given: &SortedMap<&String, &String>) -> Result<Vec<Mount>, String> {
    let mut mounts: Vec<Mount> = Vec::new();
    for (text, source) in given {
        let place: PathBuf = Path::new(text).components().collect();
        let top: PathBuf = place.components().take(2).collect();
        let is_plain = place.is_absolute() && !text.contains('\0') && !place.iter().any(|name| name == "..");
        let overlaps = |other: &Path| place.starts_with(other) || other.starts_with(&place);
        if !is_plain || !top.is_dir() || PRIVATE.iter().any(|own| overlaps(Path::new(own))) {
            let own = PRIVATE.join(", ");
            return Err(format!(
                "found `{text}`, expected a path within a folder of the host, such as /opt, but not {own}"
            ));
        }
        if mounts.iter().any(|mount| overlaps(&mount.place)) {
            return Err(format!("`{text}` overlaps with another mount"));
        }
        let source = std::fs::canonicalize(names.fill(source)?).map_err(|error| format!("`{source}`: {error}"))?;
        mounts.push(Mount { place, source });
    }
    Ok(mounts)
}

fn pattern(names: Placeholders, text: &str) -> Result<LinePattern, String> {
    LinePattern::new(&names.fill(text)?).map_err(|error| format!("`{text}` is not a regular expression: {error}"))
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

fn environment(names: Placeholders, given: &SortedMap<&String, &Scalar>) -> Result<Environment, String> {
    let mut variables = machine::environment(&names.config.host, names.config.processors);
    variables.insert("PYTHONUNBUFFERED".into(), "1".into());
    variables.extend(machine::OF_SDKS.map(|[name, path]| (name.into(), path.into())));

    for (name, Scalar(value)) in given {
        if name.is_empty() || name.contains(['=', '\0']) || value.contains('\0') {
            return Err(format!("{name:?}: expected a name without `=`, and no null character"));
        }
        // Assertions that went to another file would pass without a word.
        if machine::OF_SDKS.iter().any(|[own, _]| own == name) {
            continue;
        }
        variables.insert(name.into(), names.fill(value)?.into());
    }
    Ok(variables)
}

fn command(
    names: Placeholders,
    words: &Words,
    environment: &Environment,
    files: &SortedMap<String, Vec<u8>>,
) -> Result<Command, String> {
    let words: Vec<String> = match words {
        Words::List(words) => words.iter().map(|word| names.fill(word)).collect::<Result<_, _>>()?,
        Words::Line(line) => {
            // A list may give several words, but a path with spaces or quotes stays one.
            const HERE: &str = "\u{fffc}";
            let words = split_command(&Placeholders { here: HERE, ..names }.fill(line)?)?;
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
        "splitbrain" if let Some(path) = &names.config.host.splitbrain => path.into(),
        _ if names.finds_programs => find(program, environment)?,
        _ => program.into(),
    };
    Ok(Command { program, arguments: arguments.iter().map(argument).collect(), environment: environment.clone() })
}

impl Config {
    /// Describes a machine of a node for the supervisor. The server has the number 0, and drivers the following ones.
    pub fn machine(&self, commands: &[Command], plan: &Plan, (node, nodes): (NodeId, u32), number: u32) -> Options {
        let alone = machine::options(commands.to_vec(), node, &node.to_string(), self.processors, self.patience);
        let mut hosts: Vec<_> = NodeId::all(nodes).map(|node| (node.to_string(), address(node))).collect();
        let is_host_name =
            |name: &str| name.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.".contains(letter));
        for (name, role) in self.roles.iter().filter(|(name, _)| is_host_name(name) && *name != "localhost") {
            hosts.extend(role.nodes.iter().map(|node| (name.clone(), address(*node))));
        }
        let first_process = alone.first_process + number % PROCESSES_PER_NODE;
        machine::on_host(Options { hosts, mounts: plan.mounts.clone(), first_process, ..alone }, &self.host)
    }
}
