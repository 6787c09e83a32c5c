//! `man`: writes a man page for the program, and one for each command.

use crate::shared::output::{Failure, print};
use crate::shared::write::{NewFile, write_files};
use clap_mangen::Man;
use splitbrain_core::spec::escape::joined;
use std::path::Path;

pub(crate) fn run(program: clap::Command, folder: &Path) -> Result<u8, Failure> {
    // Only a built definition has the global options in each command.
    let mut program = program.disable_help_subcommand(true);
    program.build();

    let source = format!("splitbrain {}", program.get_version().unwrap_or_default());
    let commands = program.get_subcommands().filter(|command| !command.is_hide_set());
    let mut files = Vec::new();
    for command in [&program].into_iter().chain(commands) {
        let page = Man::new(command.clone()).source(&source);
        let mut roff = Vec::new();
        page.render(&mut roff).expect("a vector accepts every write");
        files.push(NewFile::bytes(folder.join(page.get_filename()), &roff));
    }

    write_files(&files)?;
    print(&joined([format!("{} pages written to {}", files.len(), folder.display())]))?;
    Ok(0)
}
