//! General terms of distributed systems, for `explain`.

/// A term with its other names, its explanation and its source.
pub(crate) struct Term {
    /// The names, in lower case and with spaces. The first one is the usual one.
    pub names: &'static [&'static str],
    pub text: &'static str,
    pub source: &'static str,
}

const fn term(names: &'static [&'static str], text: &'static str, source: &'static str) -> Term {
    Term { names, text, source }
}

/// All terms, in alphabetical order.
pub(crate) const TERMS: &[Term] = &[
    term(
        &["asynchronous replication", "lazy replication"],
        "The master answers before its replicas have a write. Clients do not wait for the replicas, but if the master \
         fails, its last writes may be lost.",
        "Gray et al. 1996",
    ),
    term(
        &["ballot", "round"],
        "The number of an attempt to decide in Paxos. An acceptor that has promised a ballot ignores all lower ones.",
        "Lamport 2001 (Paxos Made Simple)",
    ),
    term(
        &["branch"],
        "A run that keeps the past of another one, and then has one more intervention or failpoint. `play` makes \
         branches, and so does a hunt for servers.",
        "docs/play.md",
    ),
    term(
        &["byzantine fault", "byzantine"],
        "A node behaves arbitrarily, for example by sending different values to different nodes. Splitbrain simulates \
         nodes that crash, stop or forget, but none that lie.",
        "Lamport, Shostak & Pease 1982",
    ),
    term(
        &["cache aside"],
        "An application first asks a cache and then, if the key is missing, the database. The \
         application puts the value into the cache, so an old value can get there after the key has changed.",
        "Nishtala et al. 2013, section 3.2.1",
    ),
    term(
        &["cap", "cap theorem"],
        "While the network is partitioned, a linearizable store cannot answer every request at every node. It has to \
         give up consistency or availability. Without a partition it can have both.",
        "Gilbert & Lynch 2002",
    ),
    term(
        &["clock drift", "clock skew"],
        "Skew is the difference between the readings of two clocks. Drift is the difference between their speeds.",
        "Liskov 1993",
    ),
    term(
        &["consensus"],
        "Nodes agree on one value that one of them has proposed, and never on two.",
        "Fischer, Lynch & Paterson 1985",
    ),
    term(
        &["consistent hashing"],
        "Nodes and keys have places on a ring, and a key belongs to the next node on it. If a node joins n others, \
         only about one key in n + 1 moves.",
        "Karger et al. 1997",
    ),
    term(
        &["decree"],
        "One decision of Paxos. Each decree has its own ballots and ends with one chosen value.",
        "Lamport 1998 (The Part-Time Parliament)",
    ),
    term(
        &["digest"],
        "A number computed from everything that happens in a run. Two runs with the same digest are the same.",
        "this program",
    ),
    term(
        &["empty disk"],
        "A node restarts without anything that it has stored, as after its disk was replaced. In a scenario, this is a \
         `crash` with `\"disk\": \"empty\"`.",
        "this program",
    ),
    term(
        &["episode"],
        "Up to three faults of a hunt that belong together, such as a stalled disk and then a power failure.",
        "docs/failpoints.md",
    ),
    term(
        &["eventual consistency"],
        "If nobody writes any more, all copies become equal at some time. Until then, reads may return old values.",
        "Vogels 2009",
    ),
    term(
        &["fact"],
        "Something that a node reports to the checks, such as `Elected`. Facts do not change a run.",
        "this program",
    ),
    term(&["failover"], "Another server takes over the role of one that has failed.", "Bhide, Elnozahy & Morgan 1991"),
    term(
        &["family", "protocol family"],
        "Protocols that solve the same problem, such as consensus. They share the operations of clients, the facts and \
         the checks.",
        "this program",
    ),
    term(
        &["feature"],
        "An optional part of a protocol, such as snapshots. A hunt switches features on at random.",
        "this program",
    ),
    term(
        &["flp", "flp result"],
        "If messages may take any time and one node may crash, no deterministic protocol can guarantee that consensus \
         is ever reached. Real protocols are always safe, and make progress while messages are fast enough.",
        "Fischer, Lynch & Paterson 1985",
    ),
    term(
        &["forever", "half working"],
        "A fault with `\"for\": \"forever\"` stays when the others end. The nodes on links that stay faulty are half \
         working: they need not catch up, but the cluster must serve its clients in spite of them.",
        "this program",
    ),
    term(
        &["hunt"],
        "A search for a failure. Each seed gets other faults and settings, and the first run that fails is shrunk \
         to what its failure needs.",
        "docs/find-failures.md",
    ),
    term(
        &["in doubt"],
        "A site has voted to commit and does not know the decision. Until it learns the decision, it must keep its \
         locks.",
        "Bernstein, Hadzilacos & Goodman 1987, chapter 7",
    ),
    term(
        &["in sync set", "in sync", "isr"],
        "The servers that have everything the primary has. The primary waits for all of them, and only one of them can \
         replace it.",
        "Lin et al. 2008 (PacificA), section 2; Apache Kafka",
    ),
    term(
        &["invariant", "check"],
        "A property that must hold after every step. Splitbrain ends a run at the first violation.",
        "Lamport 1977",
    ),
    term(
        &["joint consensus"],
        "While Raft changes its members, decisions need a majority of the old members and a majority of the new ones.",
        "Ongaro & Ousterhout 2014, section 6",
    ),
    term(
        &["law"],
        "A formula from theory that predicts the points of a chart. The measurement has to agree with it, or to refute \
         it if it is a common mistake.",
        "this program",
    ),
    term(
        &["lease"],
        "A promise that ends after a certain time. While a leader holds a lease, nobody else can be elected, so it \
         may answer reads without asking other nodes. This is correct only if all clocks run at almost the same \
         speed.",
        "Gray & Cheriton 1989",
    ),
    term(
        &["linearizability"],
        "Each operation seems to take effect at one moment between its call and its return.",
        "Herlihy & Wing 1990",
    ),
    term(
        &["log"],
        "A numbered list of commands. If all nodes apply the same commands in the same order, they reach the same \
         state.",
        "Schneider 1990",
    ),
    term(
        &["majority"],
        "More than half of the nodes: floor(n/2) + 1 of n. Any two majorities share a node. A cluster that needs a \
         majority therefore tolerates floor((n-1)/2) crashed nodes.",
        "Thomas 1979",
    ),
    term(
        &["network partition"],
        "Some nodes cannot reach others, although all of them are running. The fault is called `partition`.",
        "Gilbert & Lynch 2002",
    ),
    term(
        &["open load"],
        "Requests arrive at a fixed rate, whether or not earlier ones have been answered. So a slow cluster cannot \
         lower its own load, as it does with clients that wait.",
        "Schroeder, Wierman & Harchol-Balter 2006",
    ),
    term(
        &["oracle"],
        "The code that watches the facts of the nodes and the replies to clients, and runs the checks of a family.",
        "this program",
    ),
    term(
        &["others"],
        "In the `groups` and `links` of a fault: all nodes that the fault does not name. `clients` means the same for \
         clients.",
        "this program",
    ),
    term(
        &["planted bug"],
        "A known mistake in a built-in protocol, which `--bug` switches on. A trace shows each step in which it \
         takes effect.",
        "this program",
    ),
    term(
        &["quorum"],
        "A set of nodes that is large enough to decide. Quorums overlap: two conflicting decisions would both need the \
         vote of the same node, and it votes for only one of them. The usual quorum is a majority.",
        "Gifford 1979; Howard, Malkhi & Spiegelman 2016",
    ),
    term(
        &["reached"],
        "The line of a report that counts the facts of a run. `expect.reaches` names those that must occur.",
        "this program",
    ),
    term(
        &["seed"],
        "The number from which all random choices of a run are derived. The same scenario, seed and version give the \
         same run.",
        "this program",
    ),
    term(
        &["sentinel"],
        "A process that watches the servers of Redis. If enough sentinels hear nothing from the master, they promote a \
         replica.",
        "Redis documentation, High availability with Redis Sentinel",
    ),
    term(
        &["sequential consistency"],
        "There is one order of all operations in which each client's operations keep their order. It need not respect \
         real time.",
        "Lamport 1979",
    ),
    term(
        &["serializability"],
        "Transactions have the same results as if they had run one after another in some order. The order need not \
         respect real time.",
        "Papadimitriou 1979",
    ),
    term(
        &["site"],
        "One of the participants of a distributed transaction. Each site stores a part of the data and votes on the \
         transaction.",
        "Gray 1978",
    ),
    term(
        &["slot"],
        "A position in a log whose entries are decided independently, as in Multi-Paxos.",
        "Lamport 2001 (Paxos Made Simple)",
    ),
    term(
        &["snapshot"],
        "The state after the first entries of a log. It replaces these entries, so that the log does not grow \
         forever.",
        "Ongaro & Ousterhout 2014, section 7",
    ),
    term(
        &["split brain"],
        "Two parts of a cluster both act as if they were in charge, usually during a partition, and contradict each \
         other.",
        "Davidson, Garcia-Molina & Skeen 1985",
    ),
    term(
        &["step"],
        "One call of a node: it starts, receives a message or a request, or one of its timers fires. Nothing else \
         happens at the same time.",
        "this program",
    ),
    term(
        &["story"],
        "The main events of a run in a few lines of its report, such as faults and changes of the leader.",
        "this program",
    ),
    term(
        &["strict serializability"],
        "Transactions have the same results as if they had run one after another, in an order that respects real \
         time.",
        "Herlihy & Wing 1990, section 3.3",
    ),
    term(
        &["strike"],
        "The moment at which a program makes the system call that a failpoint waits for, so that its fault \
         happens.",
        "docs/failpoints.md",
    ),
    term(
        &["sync", "fsync"],
        "Makes written data survive a crash. Records that are not synced may be lost or half written.",
        "POSIX, fsync",
    ),
    term(
        &["term", "epoch"],
        "A number that grows with each election. There is at most one leader in a term, and a node that sees a higher \
         term follows it.",
        "Ongaro & Ousterhout 2014, section 5.1",
    ),
    term(
        &["three phase commit", "3pc"],
        "Two-phase commit with another phase before the decision, so that the other sites can finish when the \
         coordinator crashes. It relies on correct failure detection, so a partition can make it unsafe.",
        "Skeen 1981",
    ),
    term(
        &["two phase commit", "2pc"],
        "A coordinator asks all sites to vote, and then tells them the decision. If it crashes in between, sites that \
         have voted to commit must wait for it.",
        "Gray 1978",
    ),
    term(
        &["untested"],
        "A check, a feature or a fault that had no effect in any run of a search. A pass says nothing about it.",
        "this program",
    ),
    term(
        &["verdict"],
        "The result of a run, such as pass, violated or stalled. It decides the exit code.",
        "docs/concepts.md",
    ),
    term(
        &["view", "view service"],
        "A numbered list of the servers in use, one of which is the primary. A view service decides on the next view.",
        "Liskov & Cowling 2012; Budhiraja et al. 1993",
    ),
];

#[cfg(test)]
mod tests {
    use super::TERMS;

    #[test]
    fn terms_are_sorted_and_explained() {
        assert!(TERMS.is_sorted_by_key(|term| term.names[0]));
        for term in TERMS {
            assert!(term.text.ends_with('.') && term.text.len() > 40, "{}", term.names[0]);
            assert!(term.names.iter().all(|name| name.to_lowercase() == *name && !name.contains(['-', '_'])));
        }
    }
}
