//! What a node writes for an inspection, and the command that it runs for one.

use crate::disk::{Disk, FileSystem};
use splitbrain_core::node::{NodeId, Purpose, Stream};
use splitbrain_core::programs::inspection::Inspection;
use splitbrain_kernel::files::{JournalKind, Tree, losses};
use splitbrain_supervisor::{Channel, Exit, GuestId, Machine, Output, Status, WORKING_DIRECTORY};
use std::path::Path;
use std::rc::Rc;
use std::{fs, io};

/// The folders of a node: what its programs see, and what a power failure cannot take.
const FILES: &str = "files";
const DISK: &str = "disk";

/// Writes both states of a data folder, and notes where they differ.
pub fn write_disk(inspection: &Inspection, node: NodeId, disk: &Disk) {
    // This choice keeps nothing that is pending, so no draw matters.
    let only = (disk.file_system == Some(FileSystem::Xfs)).then_some(JournalKind::Xfs).or(Some(JournalKind::Ext4));
    let remains = disk.files.draw_remains(Some(0), only, &mut Stream::new(0, Purpose::Disk, 0), 1);
    let durable = remains.as_ref().map_or(&disk.files.cached, |remains| &remains.tree);

    let unsynced = losses(&disk.files.cached, durable).into_iter().map(|loss| (node, loss.what));
    inspection.findings.borrow_mut().unsynced.extend(unsynced);

    let tree =
        |tree: &Tree, folder: &Path| fs::create_dir_all(folder).and(splitbrain_supervisor::write_files(folder, tree));
    write(inspection, node, FILES, |folder| tree(&disk.files.cached, folder));
    write(inspection, node, DISK, |folder| tree(durable, folder));
}

/// Writes the working directory of a machine without a page cache, which loses nothing.
pub fn copy_folder(inspection: &Inspection, node: NodeId, machine: &Machine) {
    for name in [FILES, DISK] {
        write(inspection, node, name, |folder| copy(&machine.path(WORKING_DIRECTORY), folder));
    }
}

fn write(inspection: &Inspection, node: NodeId, name: &str, fill: impl FnOnce(&Path) -> io::Result<()>) {
    if let Err(error) = fill(&inspection.folder_of(node).join(name)) {
        inspection.findings.borrow_mut().errors.push(format!("{node}/{name} cannot be written: {error}"));
    }
}

fn copy(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in from.read_dir()? {
        let entry = entry?;
        let (kind, source, place) = (entry.file_type()?, entry.path(), to.join(entry.file_name()));
        if kind.is_dir() {
            copy(&source, &place)?;
        } else if kind.is_symlink() {
            std::os::unix::fs::symlink(source.read_link()?, place)?;
        } else if kind.is_file() {
            fs::copy(source, place)?;
        }
    }
    Ok(())
}

/// Passes the output and the end of the user's command on to the user.
pub struct Tap {
    pub inspection: Rc<Inspection>,
    /// `None` if the command is the first process.
    pub guest: Option<GuestId>,
}

impl Tap {
    /// Removes what belongs to the command from the results of a supervisor.
    pub fn divert(&self, outputs: &mut Vec<Output>, status: &Status) {
        outputs.retain(|output| {
            match output {
                Output::Written(Channel::Report, _) => return true,
                Output::Written(channel, bytes) if self.guest.is_none() => self.print(*channel, bytes),
                Output::GuestWrote(guest, channel, bytes) if self.guest == Some(*guest) => self.print(*channel, bytes),
                Output::GuestEnded(guest, exit) if self.guest == Some(*guest) => self.end(*exit),
                _ => return true,
            }
            false
        });

        match status {
            Status::Waits(_) | Status::NeedsSpace => {}
            Status::Ended(exit) if self.guest.is_none() => self.end(*exit),
            Status::Ended(exit) => self.inspection.end_errand(Err(format!("has ended with the server, which {exit}"))),
            Status::Floods => self.inspection.end_errand(Err("writes more than 16 MiB without waiting".to_owned())),
            Status::Unsupported(why) => self.inspection.end_errand(Err(why.clone())),
        }
    }

    fn print(&self, channel: Channel, bytes: &[u8]) {
        if let Some(errand) = &self.inspection.command {
            if channel == Channel::Out { (errand.print)(bytes) } else { (errand.print_error)(bytes) }
        }
    }

    /// The code is that of a shell.
    fn end(&self, exit: Exit) {
        self.inspection.end_errand(Ok(match exit {
            Exit::Code(code) => code as u8,
            Exit::Signal(signal) => 128 + signal as u8,
        }));
    }
}
