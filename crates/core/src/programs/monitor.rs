//! What the caller of a run shares with the nodes and supervisors of external programs.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::node::{Context, Nanos, Node, NodeId};
use crate::programs::host::{Access, Inputs};
use crate::programs::inspection::Inspection;
use std::cell::{Cell, RefCell};
use std::path::PathBuf;
use std::rc::Rc;

/// The names all go into one sentence, so more would not help its reader.
const HOST_INPUTS_MAX: usize = 16;

/// Shows a line about the work of a node to a waiting user.
pub type Progress = fn(&str);

/// Carries options down to the programs of a run, and their findings back up.
#[derive(Default)]
pub struct Monitor {
    /// The turns that threads have had, and further ones for the code that they have read. Unlike the real time, this
    /// measure of a cost is the same in every run of a seed.
    pub work: Cell<u64>,
    /// Whether nodes log every detail, such as each system call. Only logs may depend on this.
    pub logs_details: bool,
    /// Whether snapshots may replace the starts of programs. Nothing but the real time may depend on this.
    pub uses_snapshots: bool,
    pub has_used_snapshot: Cell<bool>,
    /// Sentences about the slow starts that no snapshot can replace.
    pub cold_starts: RefCell<Vec<String>>,
    /// Whether the scenario allows servers to exit. They are then restarted from their first start on.
    pub allows_exits: bool,
    pub progress: Option<Progress>,
    /// The first obstacle. Later ones are mostly its consequences.
    pub obstacle: RefCell<Option<Obstacle>>,
    /// What programs have read although it is not simulated. These are the suspects if two runs differ.
    pub host_inputs: RefCell<Vec<String>>,
    pub yield_points: RefCell<Vec<YieldPoint>>,
    /// What programs have taken from the host. `None` if nobody asks.
    pub inputs: RefCell<Option<Inputs>>,
    /// The same for their packets.
    pub packets: RefCell<Option<Vec<Captured>>>,
    pub inspection: Option<Rc<Inspection>>,
}

/// An IP packet at the interface of a node.
#[derive(Clone, Debug)]
pub struct Captured {
    pub time: Nanos,
    pub node: NodeId,
    /// Whether it has come from another node. Otherwise this one has sent it.
    pub is_incoming: bool,
    pub bytes: Vec<u8>,
}

/// Why a scenario cannot test its programs as it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// A program does not start. The text is a sentence for the user.
    NoStart(String),
    /// It calls a service of Maelstrom.
    NeedsServices,
    /// It reports the facts of a replicated log.
    NeedsLog,
}

/// An instruction at which a spinning thread lets the others run. It applies to all processes of an executable, because
/// their addresses are not random.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct YieldPoint {
    pub executable: PathBuf,
    pub address: u64,
}

impl Monitor {
    /// Returns the monitor of a node's run. Outside the engine, nobody reads it.
    pub fn of<N: Node>(cx: &Context<N>) -> Rc<Monitor> {
        cx.surroundings().map(|surroundings| surroundings.monitor.clone()).unwrap_or_default()
    }

    pub fn report(&self, obstacle: Obstacle) {
        self.obstacle.borrow_mut().get_or_insert(obstacle);
    }

    pub fn note_cold_start(&self, who: &str, why: std::io::Error) {
        self.cold_starts.borrow_mut().push(format!("{who} start cold: {why}"));
    }

    pub fn note_host_input(&self, name: String) {
        let mut names = self.host_inputs.borrow_mut();
        if names.len() < HOST_INPUTS_MAX && !names.contains(&name) {
            names.push(name);
        }
    }

    pub fn records_inputs(&self) -> bool {
        self.inputs.borrow().is_some()
    }

    pub fn note_path(&self, path: PathBuf, access: Access) {
        if let Some(inputs) = &mut *self.inputs.borrow_mut() {
            inputs.note(path, access);
        }
    }

    /// Returns the inspection if it is about this node.
    pub fn inspection_of(&self, node: NodeId) -> Option<Rc<Inspection>> {
        self.inspection.clone().filter(|inspection| inspection.nodes.contains(&node))
    }

    /// Adds a yield point. The caller must then end the run.
    pub fn add_yield_point(&self, point: YieldPoint) {
        let mut points = self.yield_points.borrow_mut();
        if !points.contains(&point) {
            points.push(point);
        }
    }

    /// Repeats a run until it finds no new yield point.
    ///
    /// Only the real time shows that a thread spins. If its loop changes something, the run is spoilt by then, and
    /// starts again with a point in that loop.
    pub fn settle<T>(&self, mut run: impl FnMut() -> T) -> T {
        // A set-up runs within the first seed that needs it. Neither may depend on the points of the other.
        let outer = self.yield_points.take();
        loop {
            let known = self.yield_points.borrow().len();
            let result = run();
            if self.yield_points.borrow().len() == known {
                self.yield_points.replace(outer);
                return result;
            }
        }
    }
}
