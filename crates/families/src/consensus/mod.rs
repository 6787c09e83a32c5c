//! Consensus: the nodes agree on one value for each decree and never change it.
//!
//! A *decree* is an instance of the problem. Decrees are independent of each other and have no order. A run contains
//! many of them, so faults hit every phase of the protocol many times.
//!
//! **Sources.** Leslie Lamport, *Paxos Made Simple* (2001), section 2.1 (agreement, validity) and P1 and P2 in section
//! 2.2; his `Voting.tla` and `Paxos.tla` (`OneVote`, `OneValuePerBallot`, `ShowsSafeAt`); Cachin, Guerraoui &
//! Rodrigues, *Introduction to Reliable and Secure Distributed Programming* (2011), section 5.1 (integrity,
//! termination). The two phases may have different quorums: Howard, Malkhi & Spiegelman, *Flexible Paxos* (2016).
//!
//! **Checks.** The oracle reads the roles of the nodes and the sizes of the quorums from the scenario. It collects
//! promises and votes from the records on disk, so it knows which values are chosen without asking a node. It compares
//! every vote with all earlier promises and votes. *votes-safe* therefore reports the first vote that could lead to two
//! chosen values, long before two are chosen.

mod configured;
mod decree;
mod facts;
mod in_words;
mod load;
mod losses;
mod oracle;
mod picture;
mod story;
mod words;

pub(crate) use decree::Progress;
pub use facts::{Consensus, ConsensusFact};
pub use load::Proposals;
pub use oracle::ConsensusOracle;
pub(crate) use oracle::Rules;
pub use words::{Ballot, Decided, Decree, Op, Value, Vote};
