//! Saves a program with its machine as plain data, and rebuilds both, as often as needed and on any thread.
//!
//! The program must be one process, all of whose threads wait in calls. Saving changes nothing that it can see. Each
//! part refuses the states that it cannot hold, and compares what it has rebuilt with what it had saved.
//!
//! | module | content |
//! |---|---|
//! | `allowed` | the calls that may precede it |
//! | `model` | what the supervisor knows |
//! | `process` | what the kernel knows about the process and its threads |
//! | `regions`, `descriptors`, `trees` | its memory, its open files, and the machine's own file systems |
//! | `store` | the bytes of the memory and the files |

mod allowed;
mod descriptors;
mod model;
mod process;
mod regions;
mod store;
mod trees;

pub(crate) use allowed::note_call;

use crate::machine::{Command, Identity, Machine, Options, SavedMachine};
use crate::program::Program;
use descriptors::OpenFiles;
use model::Model;
use process::ProcessState;
use regions::Regions;
use std::io;
use store::Store;
use trees::Tree;

/// A program and its machine at one moment. It has no random numbers, and no network.
pub struct Snapshot {
    /// The last command is the executable of the process, which may have followed a script.
    pub(crate) options: Options,
    machine: SavedMachine,
    model: Model,
    process: ProcessState,
    regions: Regions,
    open_files: OpenFiles,
    trees: Vec<Tree>,
    store: Store,
}

/// Returns an error with this text unless the condition holds.
pub fn require(condition: bool, otherwise: &str) -> io::Result<()> {
    condition.then_some(()).ok_or_else(|| unsupported(otherwise))
}

pub fn unsupported(what: &str) -> io::Error {
    io::Error::new(io::ErrorKind::Unsupported, format!("a snapshot cannot hold {what}"))
}

impl Snapshot {
    pub(crate) fn of(program: &Program) -> io::Result<Snapshot> {
        // The parts that are quick to refuse come first.
        let model = Model::of(program)?;
        let open_files = OpenFiles::of(program)?;
        let process = ProcessState::of(&program.tasks)?;

        let mut store = Store::new()?;
        let regions = Regions::of(program.first_process, &mut store)?;
        let trees = Tree::all(&program.machine, &mut store)?;

        let mut options = program.machine.options.clone();
        let executable = std::fs::read_link(format!("/proc/{}/exe", program.first_process))?;
        options.commands.push(Command { program: executable, ..Command::default() });
        Ok(Snapshot { options, machine: program.machine.save(), model, process, regions, open_files, trees, store })
    }

    /// Returns the number of bytes of its memory and its files.
    pub fn size(&self) -> usize {
        self.store.size()
    }

    /// Rebuilds the program from one that has executed the last command, and has stopped before its call in the vDSO.
    /// That instruction makes all calls here, because it stays when the rest of the memory is replaced.
    pub(crate) fn rebuild(&self, program: &mut Program) -> io::Result<()> {
        let (machine, first): (&Machine, _) = (&program.machine.clone(), program.tasks.threads[0].at_call());
        self.trees.iter().try_for_each(|tree| tree.rebuild(machine, &self.store))?;
        machine.load(&self.machine)?;

        // Closing any descriptor of a file releases its locks, so the mappings come first.
        self.regions.rebuild(first, &self.store)?;
        self.open_files.create(first)?;
        self.model.rebuild_descriptors(program)?;
        let identities = self.open_files.complete(first, program)?;

        self.process.rebuild(program)?;
        let moved = |file: Identity| identities.get(&file).copied().unwrap_or(machine.moved(file, &self.machine));
        self.model.rebuild(program, moved);
        Ok(())
    }
}
