//! A WebAssembly module with WASI preview 1 as its operating system.
//!
//! The module asks the host for every clock reading, random byte, read and write. A call that must wait suspends the
//! module, and is repeated when the node wakes it. Sockets, symbolic links and threads are not supported. Files have no
//! permissions, and their timestamps never change.
//!
//! Only `runtime` knows wasmtime. `system` dispatches the calls to `clocks`, `descriptors` and `paths`.

mod abi;
mod clocks;
mod descriptors;
mod paths;
mod runtime;
mod system;

pub use runtime::Wasmtime;
