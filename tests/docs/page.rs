//! Reads what a page tells its reader to do.

/// Something that the reader does.
pub enum Step<'t> {
    Save { file: &'t str, content: &'t str },
    Run(Shown<'t>),
}

/// A command, with the output and the exit code that the page shows.
pub struct Shown<'t> {
    pub command: String,
    pub output: Vec<&'t str>,
    pub exit_code: i32,
}

/// Returns the steps of a page in their order.
pub fn steps(text: &str) -> Vec<Step<'_>> {
    let mut steps = Vec::new();
    let mut pieces = text.split("```");

    while let Some(prose) = pieces.next()
        && let Some(block) = pieces.next()
    {
        let (language, content) = block.split_once('\n').expect("a fence has a line of its own");

        if language == "console" {
            steps.extend(commands(content).into_iter().map(Step::Run));
        } else if let Some(file) = file_to_save(prose) {
            steps.push(Step::Save { file, content });
        }
    }
    steps
}

/// Returns the file name that the last paragraph of `prose` gives to the next block.
fn file_to_save(prose: &str) -> Option<&str> {
    let paragraph = prose.trim_end().rsplit("\n\n").next()?;
    paragraph.split("Save this as").nth(1)?.split('`').nth(1)
}

fn commands(block: &str) -> Vec<Shown<'_>> {
    let mut found: Vec<Shown> = Vec::new();
    let mut lines = block.lines();

    while let Some(line) = lines.next() {
        let asks_for_exit_code = line == "$ echo $?";
        if !asks_for_exit_code && let Some(command) = line.strip_prefix("$ ") {
            found.push(Shown { command: command.to_owned(), output: Vec::new(), exit_code: 0 });
            continue;
        }

        let last = found.last_mut().expect("a block of console output begins with a command");
        if asks_for_exit_code {
            last.exit_code = lines.next().and_then(|code| code.parse().ok()).expect("a number follows `echo $?`");
        } else if last.output.is_empty()
            && let Some(more) = line.strip_prefix("> ")
        {
            last.command = format!("{}\n{more}", last.command);
        } else {
            last.output.push(line);
        }
    }
    found
}
