//! Consistency models for registers, with their names, meanings, sources and implications.

use splitbrain_core::node::Nanos;
use std::fmt;

/// A limit on the staleness of reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Bound {
    /// The returned value was still current at most this long before the read.
    Time(Nanos),
    /// At most this number of newer versions had been written before the read.
    Versions(u32),
}

/// A consistency model for registers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Model {
    /// All operations have one order, which agrees with real time.
    Linearizable,
    /// All operations have one order, which keeps the order of each session.
    Sequential,
    /// Each process sees all writes in an order of its own, which keeps the causal order (CM).
    CausalMemory,
    /// Causal consistency in which all processes order concurrent writes alike (CCv, causal+).
    CausalConvergence,
    /// Each read is explained by the operations that causally precede it (CC).
    Causal,
    /// Each process sees all writes in an order of its own, which keeps the order of each session.
    Pram,
    /// A session reads its own writes, or something newer.
    ReadYourWrites,
    /// A session never returns to an older state.
    MonotonicReads,
    /// Every reader sees the writes of a session in their order.
    MonotonicWrites,
    /// A reader that sees a write also sees everything that the writing session had read before it.
    WritesFollowReads,
    /// No read is staler than the bound.
    BoundedStaleness(Bound),
    /// This long after the last write, all reads agree.
    Eventual(Nanos),
}

impl Model {
    /// Returns all models, from the strongest to the weakest. Models with a bound get these values.
    pub fn all(delay: Nanos, versions: u32) -> [Model; 13] {
        [
            Model::Linearizable,
            Model::Sequential,
            Model::CausalMemory,
            Model::CausalConvergence,
            Model::Causal,
            Model::Pram,
            Model::ReadYourWrites,
            Model::WritesFollowReads,
            Model::MonotonicWrites,
            Model::MonotonicReads,
            Model::BoundedStaleness(Bound::Time(delay)),
            Model::BoundedStaleness(Bound::Versions(versions)),
            Model::Eventual(delay),
        ]
    }

    /// Returns the name without the bound.
    pub const fn name(self) -> &'static str {
        match self {
            Model::Linearizable => "linearizable",
            Model::Sequential => "sequential",
            Model::CausalMemory => "causal-memory",
            Model::CausalConvergence => "causal-convergence",
            Model::Causal => "causal",
            Model::Pram => "pram",
            Model::ReadYourWrites => "read-your-writes",
            Model::MonotonicReads => "monotonic-reads",
            Model::MonotonicWrites => "monotonic-writes",
            Model::WritesFollowReads => "writes-follow-reads",
            Model::BoundedStaleness(_) => "bounded-staleness",
            Model::Eventual(_) => "eventual",
        }
    }

    /// Returns the meaning in one sentence.
    pub const fn meaning(self) -> &'static str {
        match self {
            Model::Linearizable => "each operation takes effect at one moment between its call and its return",
            Model::Sequential => "all operations have one order, which keeps each session's",
            Model::CausalMemory => "each process sees all writes in one order of its own, which keeps the causal order",
            Model::CausalConvergence => "causal, with one order of concurrent writes (causal+)",
            Model::Causal => {
                "each read is explained by the writes that causally precede it: all four session guarantees"
            }
            Model::Pram => "each process sees all writes in one order of its own, which keeps each session's order",
            Model::ReadYourWrites => "a session reads what it wrote itself, or something newer",
            Model::MonotonicReads => "after seeing a write, a session never reads an older state",
            Model::MonotonicWrites => "after seeing a write, a session sees the writer's earlier writes",
            Model::WritesFollowReads => "after seeing a write, a session sees what the writer had read",
            Model::BoundedStaleness(Bound::Time(_)) => "each read is out of date by at most this time",
            Model::BoundedStaleness(Bound::Versions(_)) => "each read returns one of this many newest versions",
            Model::Eventual(_) => "this long after the last write to a key, all reads of it agree",
        }
    }

    /// Returns the publications that define the model.
    pub const fn source(self) -> &'static str {
        match self {
            Model::Linearizable => "Herlihy & Wing 1990; decided as in Gibbons & Korach 1997",
            Model::Sequential => "Lamport 1979",
            Model::CausalMemory => "Ahamad et al. 1995; bad patterns: Bouajjani et al. 2017",
            Model::CausalConvergence => "Lloyd et al. 2011, Burckhardt 2014; bad patterns: Bouajjani et al. 2017",
            Model::Causal => "Perrin et al. 2016; bad patterns: Bouajjani et al. 2017",
            Model::Pram => "Lipton & Sandberg 1988",
            Model::ReadYourWrites | Model::MonotonicReads | Model::MonotonicWrites | Model::WritesFollowReads => {
                "Terry et al. 1994"
            }
            Model::BoundedStaleness(Bound::Time(_)) => "Golab, Li & Shah 2011 (delta-atomicity)",
            Model::BoundedStaleness(Bound::Versions(_)) => "after Aiyer, Alvisi & Bazzi 2005 (k-atomicity)",
            Model::Eventual(_) => "Terry et al. 1994, Vogels 2009",
        }
    }

    /// Returns whether the model needs an order of each session's operations.
    pub(super) fn needs_sessions(self) -> bool {
        !matches!(self, Model::Linearizable | Model::BoundedStaleness(_) | Model::Eventual(_))
    }

    /// Returns the arrows of the hierarchy that start at this model. In addition, each bound implies all greater ones.
    fn next(self) -> &'static [Next] {
        use Model::*;
        match self {
            Linearizable => &[Next::Plain(Sequential), Next::Fresh, Next::Newest],
            Sequential => &[Next::Plain(CausalMemory), Next::Plain(CausalConvergence)],
            CausalMemory => &[Next::Plain(Causal), Next::Plain(Pram)],
            CausalConvergence => &[Next::Plain(Causal)],
            Causal => &[Next::Plain(ReadYourWrites), Next::Plain(MonotonicWrites), Next::Plain(WritesFollowReads)],
            Pram => &[Next::Plain(ReadYourWrites), Next::Plain(MonotonicWrites)],
            MonotonicWrites | WritesFollowReads => &[Next::Plain(MonotonicReads)],
            BoundedStaleness(Bound::Time(_)) => &[Next::Converges],
            ReadYourWrites | MonotonicReads | BoundedStaleness(Bound::Versions(_)) | Eventual(_) => &[],
        }
    }

    /// Returns whether every history that satisfies this model also satisfies the other one. If the other one is
    /// [`Model::Eventual`], this only means that it is not violated: the history may contain nothing that must
    /// converge.
    ///
    /// Causal convergence and causal memory do not imply each other. Causal convergence does not imply PRAM either,
    /// because it explains each read of a session separately.
    pub fn implies(self, other: Model) -> bool {
        let within = |a: Nanos, b: Nanos| a <= b;
        match (self, other) {
            (Model::BoundedStaleness(Bound::Time(a)), Model::BoundedStaleness(Bound::Time(b))) => return within(a, b),
            (Model::BoundedStaleness(Bound::Versions(a)), Model::BoundedStaleness(Bound::Versions(b))) => {
                return a <= b;
            }
            (Model::Eventual(a), Model::Eventual(b)) => return within(a, b),
            _ => {}
        }
        self == other
            || self.next().iter().any(|next| match (next, self) {
                (Next::Plain(model), _) => model.implies(other),
                (Next::Fresh, _) => Model::BoundedStaleness(Bound::Time(Nanos::ZERO)).implies(other),
                (Next::Newest, _) => Model::BoundedStaleness(Bound::Versions(0)).implies(other),
                (Next::Converges, Model::BoundedStaleness(Bound::Time(delay))) => Model::Eventual(delay).implies(other),
                (Next::Converges, _) => false,
            })
    }

    /// Parses a model in the format of [`fmt::Display`], with the bound after `=`: `bounded-staleness=10ms`,
    /// `bounded-staleness=2`, `eventual=1s`. With `eventual` alone, reads must agree as soon as the writes have ended.
    ///
    /// # Errors
    /// Returns a message with what was found and what is allowed.
    pub fn parse(text: &str) -> Result<Model, String> {
        let (name, bound) = match text.split_once('=') {
            Some((name, bound)) => (name, Some(bound)),
            None => (text, None),
        };
        let time = |bound: &str| bound.parse::<Nanos>();
        match (name, bound) {
            ("bounded-staleness", None) => {
                Err("`bounded-staleness` needs a bound: a time as in `bounded-staleness=10ms`, or a number of \
                     versions as in `bounded-staleness=2`"
                    .to_owned())
            }
            ("bounded-staleness", Some(bound)) => match (bound.parse(), time(bound)) {
                (Ok(versions), _) => Ok(Model::BoundedStaleness(Bound::Versions(versions))),
                (Err(_), Ok(delay)) => Ok(Model::BoundedStaleness(Bound::Time(delay))),
                (Err(_), Err(_)) => Err(format!(
                    "`{bound}` is not a bound: expected a time as in `bounded-staleness=10ms`, or a number of versions \
                     as in `bounded-staleness=2`"
                )),
            },
            ("eventual", None) => Ok(Model::Eventual(Nanos::ZERO)),
            ("eventual", Some(bound)) => time(bound)
                .map(Model::Eventual)
                .map_err(|_| format!("`{bound}` is not a time: expected one as in `eventual=1s`")),
            (_, bound) => {
                let known = Model::all(Nanos::ZERO, 0);
                let model = known.iter().find(|model| model.name() == name);
                match (model, bound) {
                    (Some(model), None) => Ok(*model),
                    (Some(_), Some(_)) => Err(format!("`{name}` has no bound: expected `{name}`")),
                    (None, _) => {
                        let mut names: Vec<&str> = known.iter().map(|model| model.name()).collect();
                        names.dedup();
                        Err(format!("unknown model `{name}`: expected one of {}", names.join(", ")))
                    }
                }
            }
        }
    }
}

/// The end of an arrow in the hierarchy.
#[derive(Clone, Copy)]
enum Next {
    Plain(Model),
    /// Bounded staleness with a time of 0.
    Fresh,
    /// Bounded staleness with 0 versions.
    Newest,
    /// Convergence within the same time.
    Converges,
}

impl fmt::Display for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        match self {
            Model::BoundedStaleness(Bound::Time(delay)) => write!(f, "={delay}"),
            Model::BoundedStaleness(Bound::Versions(versions)) => write!(f, "={versions}"),
            Model::Eventual(Nanos::ZERO) => Ok(()),
            Model::Eventual(within) => write!(f, "={within}"),
            _ => Ok(()),
        }
    }
}
