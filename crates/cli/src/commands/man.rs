//! `man`: writes a man page for the program, and one for each command.

use crate::shared::output::{Failure, print};
use crate::shared::write::{Format, Kind, claim, write_files};
use clap_mangen::Man;
use splitbrain_core::text::escape::joined;
use std::path::Path;

pub(crate) fn run(program: clap::Command, folder: &Path) -> Result<u8, Failure> {
    // Only a built definition has the global options in each command.
    let mut program = program.disable_help_subcommand(true);
    program.build();

    let source = format!("splitbrain {}", program.get_version().unwrap_or_default());
    let commands = program.get_subcommands().filter(|command| !command.is_hide_set());
    claim(folder, Kind::Folder)?;
    let mut pages = Vec::new();
    for command in [&program].into_iter().chain(commands) {
        let page = Man::new(command.clone()).source(&source);
        let mut roff = Vec::new();
        page.render(&mut roff).expect("a vector accepts every write");
        pages.push((claim(folder.join(page.get_filename()), Format::ManPage)?, roff));
    }

    let files = Vec::from_iter(pages.iter().map(|(file, roff)| file.bytes(roff)));
    write_files(&files)?;
    print(&joined([format!("{} pages written to {}", files.len(), folder.display())]))?;
    Ok(0)
}
