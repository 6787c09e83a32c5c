//! The facts and the description of the family.

use super::checks::INVARIANTS;
use super::load::Clients;
use super::oracle::FileOracle;
use super::words::{Block, Chunk, Op, Path, Reply, parse};
use serde::Serialize;
use serde_json::{Map, Value};
use splitbrain_core::node::{Family, Nanos, NodeId, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts};
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::replicated_log::{LogFact, ReplicatedLog};

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum FileFact {
        /// A master has started to act.
        TookOver {
            /// Its position in the log.
            index: u64,
            /// The time on its clock.
            at: Nanos,
        },
        /// A master has applied a change of the namespace from its log.
        Executed {
            /// The position in the log.
            index: u64,
            /// The request.
            request: RequestId,
        },
        /// A master has added a chunk to a file.
        Allocated {
            /// The position in the log.
            index: u64,
            /// The file.
            path: Path,
            /// The index of the chunk in the file.
            position: u32,
            /// The chunk.
            chunk: Chunk,
        },
        /// A master has logged a new version of a chunk.
        Versioned {
            /// The position in the log.
            index: u64,
            /// The chunk.
            chunk: Chunk,
            /// The version.
            version: u32,
            /// The servers that have it.
            replicas: Vec<NodeId>,
        },
        /// A master has granted or extended a lease.
        Granted {
            /// The chunk.
            chunk: Chunk,
            /// Its version.
            version: u32,
            /// The time on the master's clock.
            at: Nanos,
            /// The time on the primary's clock when it asked.
            since: Nanos,
        },
        /// A master considers the lease on a chunk over, and prepares a new version.
        Reclaimed {
            /// The chunk.
            chunk: Chunk,
            /// The time on its clock.
            at: Nanos,
        },
        /// A primary has durably given up its lease.
        Released {
            /// The chunk.
            chunk: Chunk,
            /// Its version.
            version: u32,
        },
        /// A master or a shadow master has told a client where a chunk is.
        Located {
            /// The chunk.
            chunk: Chunk,
            /// Its version.
            version: u32,
            /// The servers.
            replicas: Vec<NodeId>,
            /// Whether the node is a shadow master.
            shadow: bool,
        },
        /// A client has used locations from its cache.
        CacheUsed {
            /// Their age.
            age: Nanos,
        },
        /// A server has copied a chunk from another one.
        Cloned {
            /// The chunk.
            chunk: Chunk,
        },
        /// A server has durably deleted a replica.
        Dropped {
            /// The chunk.
            chunk: Chunk,
            /// Whether its checksum was wrong.
            corrupt: bool,
        },
        /// A server has durably changed a replica.
        Stored {
            /// The chunk.
            chunk: Chunk,
            /// Its version.
            version: u32,
            /// The number of mutations in this version.
            serial: u32,
            /// All blocks, unless only the version has changed.
            blocks: Option<Vec<Block>>,
        },
        /// A primary has durably given a mutation its serial number.
        Ordered {
            /// The chunk.
            chunk: Chunk,
            /// Its version.
            version: u32,
            /// The serial number.
            serial: u32,
            /// The first block to change.
            offset: u32,
            /// The new blocks.
            blocks: Vec<Block>,
            /// The time on the primary's clock.
            at: Nanos,
        },
        /// An event in the log of the masters.
        Logged {
            /// The fact of the replicated log.
            fact: LogFact,
        },
        /// A master or a shadow master has answered a client from its own metadata, without the log.
        Consulted {
            /// The request.
            request: RequestId,
        },
        /// A client has put the location that it received for a request into its cache.
        Cached {
            /// The request.
            request: RequestId,
            /// The time on the client's clock.
            at: Nanos,
        },
        /// A shadow master has copied the metadata of a master.
        Copied {
            /// The position in the log.
            index: u64,
        },
        /// A disk has silently changed a block of a replica.
        Damaged {
            /// The chunk.
            chunk: Chunk,
            /// The place of the block in the chunk.
            block: u32,
        },
        /// A master still relies on a chunk server that has been silent for several heartbeats.
        Missed {
            /// The server.
            server: NodeId,
            /// The number of heartbeats.
            heartbeats: u64,
        },
        /// A report of a chunk server has changed what a master knows about its replicas.
        Heard {
            /// The server.
            server: NodeId,
            /// The number of the server's starts.
            life: u32,
            /// The number of the report since the last start.
            number: u64,
            /// Whether it replaces all earlier reports.
            complete: bool,
        },
        /// A master has begun a clone, while other chunks must wait for theirs.
        Preferred {
            /// The chunk.
            chunk: Chunk,
            /// The number of its replicas that the master knows.
            replicas: u32,
            /// The lowest such number among the chunks that wait.
            fewest: u32,
        },
        /// A primary has turned a client's request into a mutation.
        Admitted {
            /// The chunk.
            chunk: Chunk,
            /// Its version.
            version: u32,
            /// The request.
            request: RequestId,
            /// The index of the chunk in the file.
            position: u32,
        },
        /// A chunk server has sent a heartbeat that asks the master to extend leases.
        Extending {
            /// The number of these leases.
            leases: u32,
        },
    }
}

/// The family of file systems with chunks.
#[derive(Clone, Copy, Debug)]
pub struct ChunkedFiles;

impl Family for ChunkedFiles {
    type Op = Op;
    type Reply = Reply;
    type Fact = FileFact;
}

impl FamilySpec for ChunkedFiles {
    const NAME: &'static str = "chunked-files";
    const ABOUT: &'static str = "a master keeps the names of files, and servers keep replicas of their chunks";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = FileFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["read", "append", "write", "create", "delete", "rename", "snapshot"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles = FactRoles {
        append: Some("Ordered"),
        promise: Some("Granted"),
        lead: Some("TookOver"),
        suspect: Some("Cloned"),
    };
    type Oracle = FileOracle;
    type Generator = Clients;

    fn fact_kind(fact: &FileFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &FileFact) -> bool {
        false
    }

    fn is_annotation(fact: &FileFact) -> bool {
        use FileFact::{Admitted, Cached, Consulted, Copied, Damaged, Extending, Heard, Logged, Missed, Preferred};
        matches!(
            fact,
            Logged { .. }
                | Consulted { .. }
                | Cached { .. }
                | Copied { .. }
                | Damaged { .. }
                | Missed { .. }
                | Heard { .. }
                | Preferred { .. }
                | Admitted { .. }
                | Extending { .. }
        )
    }

    fn suffice(oracle: &FileOracle, nodes: &[bool]) -> bool {
        oracle.can_serve(nodes)
    }

    fn leads(_: &FileFact) -> Option<Leadership> {
        None
    }

    fn fact_in_words(node: NodeId, fact: &FileFact) -> Option<String> {
        let FileFact::Logged { fact } = fact else { return None };
        fact.in_words_of_host(node)
    }

    fn leads_group(fact: &FileFact) -> Option<(u32, Leadership)> {
        let FileFact::Logged { fact } = fact else { return None };
        Some((0, ReplicatedLog::leads(fact)?))
    }

    fn finds_nothing(reply: &Reply) -> bool {
        matches!(reply, Reply::NotFound) || matches!(reply, Reply::Data(.., blocks) if blocks.is_empty())
    }
    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Read(..))
    }

    /// The prefix keeps `check` from treating files as registers.
    fn exported(op: &Op, _: Option<&Reply>) -> Option<Map<String, Value>> {
        Some(Map::from_iter([("op".to_owned(), format!("file-{op}").into())]))
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        const NAMES: &str = "`create f1`, `delete f1`, `rename f1 f2`, `snapshot f1 f2`";
        const DATA: &str = "`write f1 0 a b`, `append f1 a b` or `read f1 0`";
        parse(text).ok_or_else(|| format!("`{text}` is not an operation: expected {NAMES}, {DATA}"))
    }
}
