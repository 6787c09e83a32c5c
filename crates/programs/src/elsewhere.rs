//! Stands in for `native` and `supervised` on platforms that lack them.

use crate::config::Config;
use crate::process::Process;
use splitbrain_core::node::{Nanos, NodeId, Stream};
use std::path::Path;
use std::sync::Arc;

#[cfg(not(target_os = "linux"))]
pub mod native {
    use super::{Config, Path, Process};

    pub fn check(_: &Path, _: &Config) -> Result<(), String> {
        Err("native programs need Linux; compile it to WASI".to_owned())
    }

    pub fn spawn(_: &Path, _: &Config, _: &Path) -> std::io::Result<Box<dyn Process>> {
        Err(std::io::ErrorKind::Unsupported.into())
    }
}

pub mod supervised {
    use super::{Arc, Config, Nanos, NodeId, Path, Process, Stream};
    use splitbrain_core::programs::monitor::Monitor;
    use std::rc::Rc;

    const WHY: &str = "the supervisor needs Linux on x86-64";

    pub enum Machine {}

    impl Machine {
        pub fn restore(&self, _: &crate::files::Tree) -> Result<(), &'static str> {
            match *self {}
        }

        pub fn dirty_pages(&self, _: Nanos) -> Vec<crate::files::Request> {
            match *self {}
        }
    }

    pub fn check(_: &Path, _: &Config) -> Result<(), String> {
        Err(format!("{WHY}. {}", crate::program::WITHOUT_SUPERVISOR))
    }

    pub fn machine(_: &Path, _: &Config, _: NodeId, _: &str, _: &Monitor) -> Result<Arc<Machine>, &'static str> {
        Err(WHY)
    }

    pub fn start(
        machine: Arc<Machine>,
        _: (&Config, NodeId),
        _: Stream,
        _: Nanos,
        _: Rc<Monitor>,
    ) -> Result<Box<dyn Process>, &'static str> {
        match *machine {}
    }
}
