//! Draws the charts of experiments, each as SVG, PNG and CSV.
//!
//! `compose.rs`, `bars.rs`, `heat.rs`, `distribution.rs`, `timeline.rs` and `profile.rs` describe a picture as data.
//! `layout.rs` finds room for its texts, and `paint.rs` draws it with plotters and built-in fonts. `csv.rs` writes the
//! numbers. The same numbers always give the same CSV. The pictures are also identical on the same platform.

mod bars;
mod canvas;
mod compose;
mod csv;
mod distribution;
mod files;
mod gallery;
mod heat;
mod labels;
mod layout;
mod nines;
mod paint;
mod picture;
mod profile;
mod scale;
mod series;
mod timeline;

pub use canvas::Style;
pub use files::{Files, of_results, of_run};
pub use gallery::Gallery;
pub use nines::of_layouts;
pub use profile::profile_files;
