//! The command line. `dispatch` parses the `args` and calls one of the `commands`.

#![cfg_attr(not(feature = "charts"), expect(dead_code, reason = "some shared code serves only the commands that draw"))]

mod args;
mod bundle;
pub mod checker;
mod commands;
mod dispatch;
mod shared;

pub use bundle::{Bundle, Extension, Next};
pub use dispatch::{claim_new_folder, main_with_bundle, write_scenario};
