//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    LostMapsNotRepeated = "lost-maps-not-repeated" {
        about: "the master does not repeat the completed map tasks of a lost worker",
        caught_by: "stalls",
        source: "Dean & Ghemawat 2004, section 3.3",
    }
    OutputAppendedDirectly = "output-appended-directly" {
        about: "a reduce task appends to the output file instead of renaming its own file",
        caught_by: "output-equals-reference",
        source: "Dean & Ghemawat 2004, section 3.3",
    }
    BothAttemptsCommit = "both-attempts-commit" {
        about: "an attempt that finds the output file deletes it as a leftover, and renames its own file again",
        caught_by: "commit-once",
        source: "SPARK-4879",
    }
    StaleReportCounted = "stale-report-counted" {
        about: "a late report from an earlier job completes the reduce task with the same number",
        caught_by: "output-equals-reference",
        source: "Dean & Ghemawat 2004, section 3.3",
    }
    PartitionKeptTwice = "partition-kept-twice" {
        about: "a reduce task that receives a partition twice keeps both copies",
        caught_by: "output-equals-reference",
        source: "Dean & Ghemawat 2004, section 3.3",
    }
    HashDiffersAfterRestart = "hash-differs-after-restart" {
        about: "the partition function depends on the process, so repeated map tasks have different output",
        caught_by: "output-equals-reference",
        source: "Dean & Ghemawat 2004, section 3.3; SPARK-23207",
    }
    SlowWorkerNeverReturns = "slow-worker-never-returns" {
        about: "the master ignores a worker for good after it has missed its heartbeats",
        caught_by: "stalls",
        source: "Dean & Ghemawat 2004, section 3.3",
    }
    ReduceCountsValues = "reduce-counts-values" {
        about: "the reduce function counts its values instead of adding them, which fails after a combiner",
        caught_by: "output-equals-reference",
        source: "Dean & Ghemawat 2004, section 4.3",
    }
}
