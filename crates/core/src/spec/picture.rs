//! The picture of a family on the pages of `view` and `play`.
//!
//! An [`Illustrator`] follows a recorded run and edits a [`Picture`]: a table, a ring, and the roles of the nodes. The
//! page shows the edits up to the selected step. A picture never decides a verdict.
//!
//! ```
//! # use splitbrain_core::spec::{echo::Echo, oracle::Observed};
//! # use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture};
//! struct Crashes(u64);
//!
//! impl Illustrator<Echo> for Crashes {
//!     fn observe(&mut self, seen: &Observed<Echo>, picture: &mut Picture) {
//!         if let Observed::Crashed(node) = seen {
//!             self.0 += 1;
//!             picture.row(node.index(), node);
//!             picture.cell(node.index(), self.0, Cell::new("crashed", Look::Cancelled));
//!         }
//!     }
//! }
//! ```

use crate::node::{Family, Nanos, NodeId};
use crate::spec::oracle::Observed;
use serde::Serialize;
use std::fmt::Display;
use std::ops::Range;

/// Follows a run, and draws it in the terms of a family.
pub trait Illustrator<F: Family> {
    /// Draws what is known before the first step.
    fn begin(&mut self, picture: &mut Picture) {
        let _ = picture;
    }

    /// Receives everything that the oracle receives.
    fn observe(&mut self, seen: &Observed<F>, picture: &mut Picture);
}

/// The frame of a cell. Looks differ in shape, not only in colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Look {
    /// No frame.
    Plain,
    /// Dashed: it can still change.
    Tentative,
    /// Solid: it is final.
    Settled,
    /// Double: it holds something up. The page keeps its column in sight.
    Waiting,
    /// Dotted and faint: it has come to nothing.
    Cancelled,
}

/// A cell of the table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Cell {
    text: String,
    look: Look,
    #[serde(skip_serializing_if = "Option::is_none")]
    shade: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    detail: Option<String>,
}

impl Cell {
    /// Creates a cell. Its text can have several lines.
    pub fn new(text: impl Display, look: Look) -> Self {
        Cell { text: text.to_string(), look, shade: None, detail: None }
    }

    /// Gives the cell the same colour as others with this number, such as a term. The text should name it too.
    #[must_use]
    pub fn shade(self, number: u64) -> Self {
        Cell { shade: Some(number), ..self }
    }

    /// Adds a text that shows while the pointer rests on the cell.
    #[must_use]
    pub fn detail(self, text: impl Display) -> Self {
        Cell { detail: Some(text.to_string()), ..self }
    }
}

/// `Edit` in the page's `types.d.ts` is the same type.
#[derive(Serialize)]
#[serde(tag = "edit", rename_all = "kebab-case")]
enum Edit<'e> {
    Caption { text: String },
    Role { node: NodeId, text: String },
    Row { row: usize, text: String },
    Column { column: u64, text: String },
    Cell { row: usize, column: u64, cell: Cell },
    Erase { row: usize, start: u64, end: u64 },
    Mark { row: usize, column: u64 },
    Tokens { node: NodeId, positions: &'e [u32] },
    Member { node: NodeId, is_in: bool },
    Key { name: String, position: u32, holders: &'e [NodeId] },
    Health { node: NodeId, health: &'e Health },
    Timer { node: NodeId, number: u32, name: Option<String>, now: u64, due: Option<u64> },
    Votes { node: NodeId, votes: Option<Votes> },
    Answer { from: NodeId, to: NodeId, name: String, is_yes: bool },
}

/// The votes that a node has received, of those that it has asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Votes {
    /// The number of votes that it has.
    pub granted: u32,
    /// The number of nodes that it has asked.
    pub asked: u32,
}

/// The faults of a node that is up. The engine adds them to every picture.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Health {
    /// Whether the node is paused.
    pub is_paused: bool,
    /// Whether its process has ended while its machine runs.
    pub is_killed: bool,
    /// Its other faults, in a word or two each.
    pub words: Vec<&'static str>,
}

/// The edits to a picture so far.
///
/// Rows and columns appear in the order of their numbers. If not all columns fit, the page prefers the last ones.
#[derive(Clone, Debug, Default)]
pub struct Picture {
    /// The elements of a JSON array, one on each line, because a long run has very many.
    edits: Vec<u8>,
    line: usize,
}

impl Picture {
    /// Says in a sentence or two how to read the picture.
    pub fn caption(&mut self, text: impl Display) {
        self.add(&Edit::Caption { text: text.to_string() });
    }

    /// Names the role of a node, instead of the field `role` of its view. Each role gets a colour, so use few.
    pub fn role(&mut self, node: NodeId, text: impl Display) {
        self.add(&Edit::Role { node, text: text.to_string() });
    }

    /// Sets the heading of a row.
    pub fn row(&mut self, row: usize, heading: impl Display) {
        self.add(&Edit::Row { row, text: heading.to_string() });
    }

    /// Sets the heading of a column. By default, it is the column's number.
    pub fn column(&mut self, column: u64, heading: impl Display) {
        self.add(&Edit::Column { column, text: heading.to_string() });
    }

    /// Adds or replaces a cell.
    pub fn cell(&mut self, row: usize, column: u64, cell: Cell) {
        self.add(&Edit::Cell { row, column, cell });
    }

    /// Removes cells of a row.
    pub fn erase(&mut self, row: usize, columns: Range<u64>) {
        self.add(&Edit::Erase { row, start: columns.start, end: columns.end });
    }

    /// Moves the mark of a row, such as a commit index. The tentative cells up to it look settled.
    pub fn mark(&mut self, row: usize, column: u64) {
        self.add(&Edit::Mark { row, column });
    }

    /// Gives a node a track of the ring. As a member, it owns the arcs that end at its tokens. A full turn is 2³².
    pub fn tokens(&mut self, node: NodeId, positions: &[u32]) {
        self.add(&Edit::Tokens { node, positions });
    }

    /// Says whether the tokens of a node count. At first they do.
    pub fn member(&mut self, node: NodeId, is_in: bool) {
        self.add(&Edit::Member { node, is_in });
    }

    /// Puts a key on the ring, or moves it to other nodes. The first holder is its owner.
    pub fn key(&mut self, name: impl Display, position: u32, holders: &[NodeId]) {
        self.add(&Edit::Key { name: name.to_string(), position, holders });
    }

    fn add(&mut self, edit: &Edit) {
        if !self.edits.is_empty() {
            self.edits.extend(b",\n");
        }
        serde_json::to_writer(&mut self.edits, &(self.line, edit)).expect("an edit is plain data");
    }
}

impl Picture {
    /// Shows the faults of a node. The engine calls this.
    pub fn health(&mut self, node: NodeId, health: &Health) {
        self.add(&Edit::Health { node, health });
    }

    /// Says when a timer expires; `None` if it is cancelled. It has a name if it is set now, and none if it only moves.
    pub fn timer(&mut self, node: NodeId, number: u32, name: Option<String>, now: Nanos, due: Option<Nanos>) {
        self.add(&Edit::Timer { node, number, name, now: now.0, due: due.map(|due| due.0) });
    }

    /// Shows the votes that a node collects, or none. The engine calls this.
    pub fn votes(&mut self, node: NodeId, votes: Option<Votes>) {
        self.add(&Edit::Votes { node, votes });
    }

    /// Marks a message as a yes or a no. The engine calls this.
    pub fn answer(&mut self, from: NodeId, to: NodeId, name: impl Display, is_yes: bool) {
        self.add(&Edit::Answer { from, to, name: name.to_string(), is_yes });
    }

    /// Says how many lines of the trace precede the next edits.
    pub fn after_lines(&mut self, count: usize) -> &mut Self {
        self.line = count;
        self
    }

    /// Returns a JSON array without its brackets. Each element has the number of earlier lines, and an edit.
    pub fn edits(&self) -> &[u8] {
        &self.edits
    }
}
