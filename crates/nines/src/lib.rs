//! The availability and durability of a cluster over years, from short runs of its incidents.
//!
//! Failures and repairs need no protocol: the probability of each set of failed parts can be computed. The protocol
//! supplies what such a state costs. The unavailability is the sum of probability times cost.
//!
//! | module | content |
//! |---|---|
//! | `process`, `causes` | the failures and repairs; their states, in groups with exact probabilities |
//! | `layouts` | the scenarios with the rates and the load of the options |
//! | `cluster`, `healthy` | the runs of a scenario; those without failures |
//! | `incident`, `stratum`, `survey` | the cost of one state, of one group, and of all |
//! | `recovery` | the check that an incident leaves the cluster as good as new |
//! | `direct` | plain runs, for frequent failures |
//! | `copies`, `textbook` | the loss of all copies of a key; the time without a quorum |
//!
//! Times are in seconds, and rates per second. Floats only choose the scenarios to run. They use basic operations and
//! `libm`, which give the same bits on every platform.

mod causes;
mod cluster;
mod copies;
mod direct;
mod draws;
mod estimate;
mod healthy;
mod incident;
mod layouts;
mod measure;
mod process;
mod recovery;
mod results;
mod stratum;
mod survey;
mod textbook;

pub use cluster::{Cluster, Stop};
pub use estimate::Interval;
pub use layouts::{CommonLoad, GivenRates};
pub use measure::{Method, Options, Progress, measure};
pub use results::{Copies, Durability, Nines, Row, YEAR, ZoneLatency};
