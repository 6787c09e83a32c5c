//! Unmodified servers as nodes of splitbrain: the protocol `servers`.
//!
//! Each node is a machine under the supervisor. Its packets are the engine's messages, and the changes of its data
//! folder are the engine's records. A *driver* next to the server turns the operations of clients into real calls.
//! Test commands in the form of Antithesis can take its place.
//!
//! | module | content |
//! |---|---|
//! | `config` | what a scenario says, its placeholders, and the result for one node |
//! | `node` | connects the processes of a node to the simulated network, disk and clients |
//! | `family` | facts, workloads and checks |
//! | `drivers` | the command `driver`, with the drivers for etcd and Redis |

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod config;
mod drivers;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod family;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod node;

pub use drivers::Driver;

/// Returns the protocol `servers` on Linux on x86-64, and nothing elsewhere.
pub fn entries() -> Vec<splitbrain_registry::Entry> {
    vec![
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        splitbrain_registry::entry::<node::Server>("servers"),
    ]
}
