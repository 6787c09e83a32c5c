//! Draws the charts of experiments, each as SVG, PNG and CSV.
//!
//! `compose.rs`, `distribution.rs` and `timeline.rs` describe a picture as data. `paint.rs` draws it with plotters and
//! built-in fonts. `csv.rs` writes the numbers. The same numbers always give the same CSV. The pictures are also
//! identical on the same platform.

mod canvas;
mod caption;
mod compose;
mod csv;
mod distribution;
mod files;
mod gallery;
mod paint;
mod picture;
mod scale;
mod timeline;

pub use canvas::Style;
pub use files::{Files, of_measured, of_run};
pub use gallery::Gallery;
