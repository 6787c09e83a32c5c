//! The oracle: it passes each event to the checks of the file system, of the tasks, or of the output.

use super::attempts::Attempts;
use super::checkpoints::Checkpoints;
use super::checks::Check;
use super::names::as_input;
use super::outputs::Job;
use super::reference::Input;
use super::rules::Rules;
use super::tasks::{Tasks, Work};
use super::{BatchJobs, JobFact, Program};
use crate::families::chunked_files::{FileFact, FileOracle, Op, Reply, check_silence};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, read_config};

/// The number of heartbeats that a worker may miss.
const PATIENCE: u64 = 5;

/// The number of jobs whose tasks are treated as progress after the faults. A client waits for one job of each program,
/// and starts again if its deadline passes.
const JOBS_OF_PROGRESS: u32 = 16;

/// The memory of the checks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct JobOracle {
    pub(super) nodes: u32,
    pub(super) rules: Rules,
    pub(super) files: FileOracle,
    pub(super) asked: Lookup<RequestId, Program>,
    seeds: SortedMap<u32, u64>,
    pub(super) jobs: SortedMap<u32, Job>,
    /// The number of the latest job.
    pub(super) job: u32,
    pub(super) tasks: Tasks,
    pub(super) work: Work,
    attempts: SortedMap<NodeId, Attempts>,
    checkpoints: Checkpoints,
    /// How often the map function has crashed, by job and record.
    pub(super) failures: SortedMap<(u32, u32), u32>,
    /// The most tasks that have been complete together in each job.
    progress: SortedMap<u32, usize>,
    /// The latest job at the end of the faults.
    settling_from: Option<u32>,
    counts: SortedMap<&'static str, u64>,
}

impl JobOracle {
    pub(super) fn count(&mut self, name: &'static str, happened: bool) {
        *self.counts.entry(name).or_default() += u64::from(happened);
    }

    /// Returns whether these nodes can serve every request: the master, the file system, and all workers but one.
    pub(super) fn can_serve(&self, nodes: &[bool]) -> bool {
        match nodes.iter().filter(|works| !**works).count() {
            0 => true,
            1 => nodes[0] && nodes.len() > 2 && self.rules.file_system.is_some() && self.files.can_serve(nodes),
            _ => false,
        }
    }

    fn attempts(&mut self, node: NodeId) -> &mut Attempts {
        self.attempts.entry(node).or_default()
    }

    fn began(&mut self, number: u32, program: Program, resumed: bool, results: &mut CheckResults) {
        // The names of the files contain the number, so two jobs with the same one would mix their output.
        let seed = self.seeds.get(&number).copied().unwrap_or(0);
        let is_same = |job: &Job| number == self.job && job.program == program && job.input.seed == seed;
        let is_right = if resumed { self.jobs.get(&number).is_none_or(is_same) } else { number > self.job };
        results.require(Check::TaskStates as usize, is_right, || {
            evidence!("number-reused", "job {number} ({program}) began, but an earlier job has had this number")
        });

        if number != self.job {
            // A job that has drawn no input reads that of the job before.
            self.work.begin_job(self.seeds.contains_key(&number));
        }
        self.job = number;
        self.tasks = Tasks::new(&self.rules);

        let input = Input { seed, lines: self.rules.maps * self.rules.records_per_map };
        self.jobs.entry(number).or_insert_with(|| Job::new(program, input, &self.rules.bad_records)).is_finished =
            false;
    }

    /// Passes a fact to the checks of the file system, and looks at the changes of names that it causes.
    fn in_files(&mut self, node: NodeId, fact: &FileFact, results: &mut CheckResults) {
        let FileFact::Executed { request, .. } = *fact else {
            return self.files.observe(&Observed::Fact(node, fact), results);
        };

        // Every master applies the request, and does so again after a restart.
        let is_new = matches!(self.files.request(request), Some((_, None)));
        self.files.observe(&Observed::Fact(node, fact), results);
        if is_new && let Some((op, Some(Reply::Done))) = self.files.request(request) {
            self.changed(&op.clone(), results);
        }
    }

    fn returned(&mut self, node: NodeId, request: RequestId, reply: &Reply, results: &mut CheckResults) {
        self.files.answered(node, request, reply, results);
        let Some((op, _)) = self.files.request(request) else { return };
        self.attempts.entry(node).or_default().returned(op, reply);
        let Reply::Written(extents) = reply else { return };

        if let (Op::Write(path, ..), Some(extent)) = (op, extents.first())
            && let Some((_, file)) = as_input(*path).filter(|(job, _)| *job == self.job)
        {
            self.work.loaded(file, &extent.replicas);
        }
        self.changed(&op.clone(), results);
    }

    fn fact(&mut self, node: NodeId, fact: &JobFact, results: &mut CheckResults) {
        match *fact {
            JobFact::Drew { job, seed } => drop(self.seeds.insert(job, seed)),
            JobFact::Began { job, program, resumed } => self.began(job, program, resumed, results),
            JobFact::Finished { took } => {
                self.counts.entry("milliseconds of the first job").or_insert(took.0 / 1_000_000);
                if let Some(job) = self.jobs.get_mut(&self.job) {
                    job.is_finished = true;
                }
            }
            JobFact::Checkpointed { .. } => self.checkpoints.taken(node),

            JobFact::Started { task, worker, backup, local } => self.started(task, worker, backup, local, results),
            JobFact::Idle { worker } => self.idle(worker, results),
            JobFact::Stopped { task, worker } => self.stopped(task, worker),
            JobFact::Reopened { task } => self.reopened(task, results),
            JobFact::Completed { task } => {
                self.completed(task);
                let most = self.progress.entry(self.job).or_default();
                *most = self.tasks.completed.len().max(*most);
            }
            JobFact::Missed { worker, heartbeats } => check_silence(node, worker, heartbeats, PATIENCE + 1, results),

            JobFact::Registered { worker, life } => self.attempts(node).registered(worker, life, results),
            JobFact::Accepted { task, epoch, number, meant, life } => {
                self.attempts(node).accepted(node, task, (epoch, number), (meant, life), results);
            }
            JobFact::Reduced { file } => self.attempts(node).reduced(node, file, results),

            JobFact::Failed { job, line } => *self.failures.entry((job, line)).or_default() += 1,
            JobFact::Mapped { job, task, pairs } => self.mapped(node, (job, task), pairs, results),
            JobFact::Skipped { line } => {
                results.require(Check::MapOutput as usize, self.rules.bad_records.contains(&line), || {
                    evidence!("good-record-skipped", "the master skips record {line}, which is not bad")
                });
            }
            JobFact::Committed { job, task, ref maps, ref output } => {
                self.committed((job, task), maps, output, results)
            }

            JobFact::Files { ref fact } => self.in_files(node, fact, results),
            JobFact::Called { request, ref op, at } => {
                self.files.asked(request, op, results.time().and(Some(at)), results)
            }
            JobFact::Returned { request, ref reply } => self.returned(node, request, reply, results),
        }
    }
}

impl Oracle<BatchJobs> for JobOracle {
    fn new(nodes: u32) -> Self {
        JobOracle {
            nodes,
            rules: Rules::default(),
            files: FileOracle::new(nodes),
            asked: Lookup::new(),
            seeds: SortedMap::new(),
            jobs: SortedMap::new(),
            job: 0,
            tasks: Tasks::default(),
            work: Work::default(),
            attempts: SortedMap::new(),
            checkpoints: Checkpoints::default(),
            failures: SortedMap::new(),
            progress: SortedMap::new(),
            settling_from: None,
            counts: SortedMap::new(),
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = read_config(config);
        if self.rules.file_system.is_some() {
            self.files.configured(&config["file_system"]);
        }
    }

    fn observe(&mut self, seen: &Observed<BatchJobs>, results: &mut CheckResults) {
        if let Some(time) = results.time() {
            self.checkpoints.now = time.now;
        }

        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, program) => drop(self.asked.insert(request, *program)),
            Observed::Answered(_, request, Outcome::Done(output)) => self.answered(request, output, results),
            Observed::Crashed(node) => {
                self.attempts.remove(&node);
                self.checkpoints.crashed(node);
                self.files.observe(&Observed::Crashed(node), results);
            }
            Observed::Lost(node) => self.files.observe(&Observed::Lost(node), results),
            Observed::Holds(node, JobFact::Files { fact }) => self.files.observe(&Observed::Holds(node, fact), results),
            Observed::Answered(..) | Observed::Restarted(_) | Observed::Holds(..) => {}
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        // Clients that want the same program share a job.
        let program = self.asked.get(&request)?;
        let is_unique = self.asked.sorted_where(|_, other| other == program).len() == 1;
        (is_unique && self.jobs.values().any(|job| job.program == *program)).then_some(Check::Reference as usize)
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        if let Some(period) = self.rules.checkpoint {
            self.checkpoints.at_end(period, results);
        }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.counts.clone().into_iter().collect()
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.files.is_quiescent(survivors)
    }

    fn begin_bound(&mut self) {
        self.settling_from.get_or_insert(self.job);
        self.checkpoints.begin_bound();
        self.files.begin_bound();
    }

    fn known(&self, survivors: &[bool]) -> u64 {
        let first = self.settling_from.unwrap_or(self.job);
        let tasks: usize = self.progress.range(first..first + JOBS_OF_PROGRESS).map(|(_, most)| most).sum();
        tasks as u64 + self.files.known(survivors)
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        self.files.backlog(survivors)
    }
}
