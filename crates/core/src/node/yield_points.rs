//! The instructions at which a spinning thread of an external program lets the others run.
//!
//! Only the real time shows that a thread spins. If its loop changes something, the run is spoilt by then, and starts
//! again with a point in that loop. Each run finds its own points, so none depends on an earlier one.

use std::cell::RefCell;
use std::path::PathBuf;

/// An instruction in all processes of an executable. Their addresses are not random.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct YieldPoint {
    pub executable: PathBuf,
    pub address: u64,
}

thread_local! {
    static POINTS: RefCell<Option<Vec<YieldPoint>>> = const { RefCell::new(None) };
}

/// Repeats a run until it finds no new point.
pub fn settle<T>(mut run: impl FnMut() -> T) -> T {
    let outer = POINTS.replace(Some(Vec::new()));
    loop {
        let (before, result) = (known().len(), run());
        if known().len() == before {
            POINTS.set(outer);
            return result;
        }
    }
}

/// Returns the points of the current run.
pub fn known() -> Vec<YieldPoint> {
    POINTS.with_borrow(|points| points.clone().unwrap_or_default())
}

/// Adds a point. The caller must then end the run.
pub fn add(point: YieldPoint) {
    POINTS.with_borrow_mut(|points| {
        if let Some(points) = points.as_mut().filter(|points| !points.contains(&point)) {
            points.push(point);
        }
    });
}
