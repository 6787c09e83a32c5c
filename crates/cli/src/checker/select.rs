//! Selects the checker for a history, and rejects options that it would ignore.

use super::guesses::{self, Unwritten};
use super::load::{Content, Loaded, in_file};
use super::{CheckOptions, CheckedFile, Consistency, DataType, fields, hints};
use serde_json::json;
use splitbrain_consistency::format::{Format, only_lists};
use splitbrain_consistency::history::{BadLine, History, Value};
use splitbrain_consistency::linearizable::translate::Model;
use splitbrain_consistency::linearizable::turns::{Limits, Verdict, judge_history};
use splitbrain_consistency::order::Budget;
use splitbrain_consistency::transactions::{self, Builder, is_transactional, judge_models};
use splitbrain_consistency::workloads::{Options, Workload, finals};
use splitbrain_consistency::{answers, weak};
use splitbrain_families::atomic_commit::recorded::RecordedTransactions;
use splitbrain_families::store::recorded::regular_history;
use splitbrain_report::history::linearizability::{Checked, linearizable};
use splitbrain_scenario::VerdictKind;
use std::collections::BTreeSet;

const STRICT: transactions::Model = transactions::Model::StrictSerializable;
const BANK: DataType = DataType::Workload(Workload::Bank);

/// Up to this number of transactions, all models are decided even if the user asks for one.
const FEW_TRANSACTIONS: usize = 30;

/// The approximate memory for one visited state of the search for linearizability.
const STATE_BYTES: u64 = 80;

/// The maximum number of names of operations in an error.
const NAMES_MAX: usize = 20;

struct Check<'c> {
    options: &'c CheckOptions,
    name: &'c str,
    format: Format,
    model: Option<DataType>,
    consistency: Option<Consistency>,
    /// The memory that is left for a search.
    bytes: Option<u64>,
    /// The total that the history of a bank declares, as in `bank=800`.
    total: Option<i64>,
    /// The anomalies of transactions for Graphviz, once they are drawn.
    graph: Option<String>,
}

pub(super) fn check(loaded: &mut Loaded, options: &CheckOptions) -> Result<CheckedFile, String> {
    // If the user chose no model, use the one that the history names.
    let promised = loaded.notes.promised.as_deref().filter(|_| options.model.is_none()).unwrap_or_default();
    let total = loaded.notes.promised.as_deref().and_then(|promised| promised.strip_prefix("bank=")?.parse().ok());
    let promised = if total.is_some() { "bank" } else { promised };
    let mut check = Check {
        options,
        total,
        name: &loaded.name,
        format: loaded.format,
        model: options
            .model
            .or(promised.parse().ok().filter(|_| options.consistency.is_none() || promised != "convergent")),
        consistency: options.consistency.or(promised.parse().ok()),
        bytes: options.memory.map(|limit| limit.saturating_sub(loaded.bytes)),
        graph: None,
    };

    let report = match &mut loaded.content {
        Content::Operations(history) => check.with_final_reads(history)?,
        Content::Transactions(builder) => check.transactions(std::mem::take(builder))?,
        Content::TooLarge => {
            let why = "the history does not fit into --memory";
            let json = json!({ "verdict": VerdictKind::Undecided, "doubts": [why] });
            Checked { kind: VerdictKind::Undecided, lines: vec![format!("undecided: {why}")], json }
        }
    };
    Ok(CheckedFile { report, graph: check.graph, page: None })
}

/// Returns whether a check depends on when operations began.
fn needs_times(model: Option<DataType>, consistency: Option<Consistency>) -> bool {
    use weak::Model::{BoundedStaleness, Eventual, Linearizable};
    match (model, consistency) {
        (None, _) => false,
        (Some(DataType::Workload(Workload::Bank | Workload::UniqueIds | Workload::TotalQueue)), _) => false,
        (_, Some(Consistency::Weak(model))) => matches!(model, Linearizable | BoundedStaleness(_) | Eventual(_)),
        _ => true,
    }
}

/// Turns a pass into a vacuous result if no operation has observed anything.
fn unless_vacuous(mut checked: Checked, observes: bool) -> Checked {
    if checked.kind == VerdictKind::Pass && !observes {
        checked.kind = VerdictKind::Vacuous;
        checked.json["verdict"] = json!(checked.kind);
        let why = "vacuous: every model holds, because no operation that ended returned anything that could be wrong";
        checked.lines.push(why.to_owned());
    }
    checked
}

fn are_registers(history: &History) -> bool {
    history.operations.iter().all(|one| matches!(one.f.as_str(), "read" | "get" | "write" | "put" | "set" | "cas"))
}

impl Check<'_> {
    fn at<T>(&self, result: Result<T, BadLine>) -> Result<T, String> {
        result.map_err(|bad| in_file(self.name, &bad))
    }

    fn require(&self, holds: bool, why: &str) -> Result<(), String> {
        if holds { Ok(()) } else { Err(format!("{}: {why}", self.name)) }
    }

    /// Checks the operations, and then whether the final reads of the nodes agree.
    fn with_final_reads(&mut self, history: &mut History) -> Result<Checked, String> {
        // The final read of a watch is the rest of its stream, so those of two nodes need not agree.
        let model = || self.model.or_else(|| Workload::of(history).map(DataType::Workload));
        if !finals::are_in(history) || model() == Some(DataType::Workload(Workload::Watch)) {
            return self.operations(history);
        }

        let checked = self.operations(&mut finals::resolved(history))?;
        let compared = finals::check(history);
        if checked.kind == VerdictKind::Violated || compared.findings.is_empty() {
            return Ok(checked);
        }
        Ok(splitbrain_report::history::linearizability::findings(history, "final reads", &compared))
    }

    fn operations(&mut self, history: &mut History) -> Result<Checked, String> {
        let options = self.options;
        if self.consistency.is_some() && self.model.is_none() && Workload::of(history) == Some(Workload::Convergent) {
            // A final read looks into a replica. It is not an operation that a consistency model could order.
            let events = std::mem::take(&mut history.events).into_iter().filter(|event| event.f != "final-read");
            *history = self.at(History::of_events(events.collect()))?;
        }

        let model = self.model.or_else(|| self.detect(history));
        self.reject_unused_options(model)?;

        let checked = match model {
            Some(DataType::Workload(workload)) => self.workload(history, workload)?,
            Some(DataType::Transactions(_)) => match RecordedTransactions::of(history) {
                Some(recorded) => self.accounts(history, &recorded)?,
                None => return self.transactions(self.builder(history)?),
            },
            Some(DataType::Object(model)) => self.objects(history, model)?,
            None => {
                let answers =
                    self.at(answers::answers(history).and_then(|found| found.ok_or_else(|| no_model(history))))?;
                let why =
                    format!("the {} workload has only its own check: omit --consistency and --initial", answers.family);
                self.require(options.consistency.is_none() && options.initial.is_none(), &why)?;
                splitbrain_report::history::consistency::answers(&answers)
            }
        };

        // A workload counts its results itself.
        let mut checked = unless_vacuous(checked, history.observes() || matches!(model, Some(DataType::Workload(_))));
        if let (Some(model), None) = (model, self.model) {
            guesses::of_model(&mut checked, model);
        }
        if history.lacks_calls {
            guesses::of_calls(&mut checked, needs_times(model, self.consistency));
        }
        if model == Some(BANK) && options.initial.is_none() && self.total.is_none() {
            guesses::of_total(&mut checked);
        }
        if checked.kind == VerdictKind::Violated && matches!(model, Some(DataType::Object(_))) && are_registers(history)
        {
            hints::of_registers(&mut checked, history, options.initial.as_ref());
        }
        Ok(checked)
    }

    /// Infers the type of the data from the names and values of the operations.
    fn detect(&self, history: &History) -> Option<DataType> {
        if let Some(workload) = Workload::of(history) {
            return Some(DataType::Workload(workload));
        }
        if matches!(self.consistency, Some(Consistency::Transactions(_))) || is_transactional(history) {
            return Some(DataType::Transactions(None));
        }
        Model::of(history).map(DataType::Object)
    }

    /// An option without an effect would let the user believe that it was checked.
    fn reject_unused_options(&self, model: Option<DataType>) -> Result<(), String> {
        let CheckOptions { negative_balances, draws_graph, assume, unknown_initial, .. } = *self.options;
        self.require(model == Some(BANK) || !negative_balances, "--negative-balances needs the history of a bank")?;
        if matches!(model, Some(DataType::Transactions(_))) {
            return Ok(());
        }

        let why = "--dot, --sequential-keys, --linearizable-keys and --unknown-initial need a history of transactions";
        self.require(!(draws_graph || assume.sequential_keys || assume.linearizable_keys || unknown_initial), why)?;
        self.require(!self.options.writes_follow_reads, "--wfr-keys needs a history of transactions")
    }

    fn workload(&self, history: &History, workload: Workload) -> Result<Checked, String> {
        let is_set = matches!(workload, Workload::Set | Workload::SetFull);
        let linearizable = is_set && self.consistency == Some(Consistency::Linearizable);
        let why = format!("the {} workload does not support this model: omit --consistency", workload.word());
        self.require(self.consistency.is_none() || linearizable, &why)?;

        let has_total = matches!(workload, Workload::Bank | Workload::Counter | Workload::EventualCounter);
        let initial = self.options.initial.as_ref().and_then(Value::int).filter(|_| has_total);
        let why = "--initial needs registers, or an integer for a bank or a counter";
        self.require(initial.is_some() == self.options.initial.is_some(), why)?;

        let options = Options {
            initial: initial.or(self.total),
            negative_balances: self.options.negative_balances,
            linearizable,
        };
        Ok(splitbrain_report::history::linearizability::workload(
            history,
            workload,
            &self.at(workload.check(history, options))?,
        ))
    }

    fn objects(&self, history: &mut History, model: Model) -> Result<Checked, String> {
        let initial = self.options.initial.clone().unwrap_or(Value::Nil);
        let why = "--initial needs registers: only reads, writes and cas";
        self.require(are_registers(history) || initial == Value::Nil, why)?;
        self.at(fields::require_no_key_in_values(history))?;
        if !self.options.keeps_events {
            history.events = Vec::new();
        }

        let size = self.bytes.map_or(Limits::PATIENT.size, |bytes| (bytes / STATE_BYTES) as usize);
        let limits = Limits { steps: self.options.steps.unwrap_or(Limits::PATIENT.steps), size };
        let mut budget = weak::Budget::default();
        budget.frontiers = self.options.steps.map_or(budget.frontiers, |steps| steps as usize);
        budget.frontier_words = self.bytes.map_or(budget.frontier_words, |bytes| bytes as usize / size_of::<u64>());

        history.exchange_with_nil(&initial);
        let checked = match self.consistency.unwrap_or(Consistency::Linearizable) {
            Consistency::Linearizable => {
                let (objects, judged) = self.at(judge_history(history, model, limits))?;
                history.exchange_with_nil(&initial);
                return Ok(linearizable(history, model.word(), objects, &judged));
            }
            Consistency::Transactions(asked) => {
                return Err(format!("{asked} is a model of transactions, but --model is {}", model.word()));
            }
            Consistency::Regular => {
                splitbrain_report::history::consistency::regular(self.at(regular_history(history))?)
            }
            Consistency::Weak(model) => {
                let verdict = weak::registers(history).map(|all| weak::check(model, &all, &budget));
                splitbrain_report::history::consistency::one(model, verdict.unwrap_or_else(weak::Verdict::Undecided))
            }
            Consistency::All => {
                let known = known_linearizable(history, self.at(judge_history(history, model, limits))?.1.verdict);
                let registers = weak::registers(history);
                let registers = registers.as_ref().map_err(String::as_str);
                splitbrain_report::history::consistency::all(&weak::survey(registers, known.as_slice(), &budget))
            }
        };
        history.exchange_with_nil(&initial);
        Ok(checked)
    }

    /// Checks transactions that use accounts or rings. If some of them use lists too, the lists are checked first,
    /// because that check shows which transactions conflict.
    fn accounts(&mut self, history: &History, recorded: &RecordedTransactions) -> Result<Checked, String> {
        let is_strict = matches!(self.consistency, None | Some(Consistency::Transactions(STRICT) | Consistency::All));
        self.require(is_strict, "transactions on accounts and rings can only be checked for strict-serializable")?;
        self.require(self.options.initial.is_none(), "--initial does not apply to transactions on accounts and rings")?;

        let lists = only_lists(&history.events);
        if lists != history.events {
            let lists = self.builder(&self.at(History::of_events(lists))?)?;
            // The lists must satisfy the strongest model, even with `--consistency all`.
            self.consistency = None;
            let checked = self.transactions(lists)?;
            if checked.kind == VerdictKind::Violated {
                return Ok(checked);
            }
        }
        Ok(splitbrain_report::history::consistency::strict_serializable(recorded.count() as u64, recorded.check()))
    }

    fn builder(&self, history: &History) -> Result<Builder, String> {
        let mut builder = Builder::default();
        builder.lacks_real_time = history.lacks_calls;
        self.at(history.operations.iter().try_for_each(|operation| builder.add_operation(operation)))?;
        Ok(builder)
    }

    fn transactions(&mut self, mut builder: Builder) -> Result<Checked, String> {
        let options = self.options;
        let usual = (self.format == Format::Plume && !options.unknown_initial).then_some(&Value::Int(0));
        builder.has_unknown_initial = options.unknown_initial;
        builder.writes_follow_reads = options.writes_follow_reads;
        builder.initial = options.initial.as_ref().or(usual).map(Value::to_string);
        let history = builder.finish();

        let all = splitbrain_report::history::transactions::applicable(&history);
        let asked = match (self.consistency, self.model) {
            (None, Some(DataType::Transactions(Some(model)))) | (Some(Consistency::Transactions(model)), _) => {
                Some(model)
            }
            (None, _) => all.last().copied(),
            (Some(Consistency::All), _) => None,
            (Some(Consistency::Linearizable), _) => Some(STRICT),
            (Some(Consistency::Weak(model)), _) => Some(self.namesake(model.name())?),
            (Some(Consistency::Regular), _) => Some(self.namesake("regular")?),
        };

        let others = all.into_iter().filter(|_| asked.is_none() || history.len() <= FEW_TRANSACTIONS);
        let default = Budget::default();
        let budget =
            Budget { steps: options.steps.unwrap_or(default.steps), bytes: self.bytes.unwrap_or(default.bytes) };
        let judged = judge_models(&history, options.assume, &others.chain(asked).collect::<Vec<_>>(), budget);
        if options.draws_graph {
            self.graph = Some(splitbrain_report::history::transactions::dot(&history, &judged, asked));
        }

        let mut checked = unless_vacuous(
            splitbrain_report::history::transactions::checked(&history, &judged, asked),
            history.observes(),
        );
        let is_violated = checked.kind == VerdictKind::Violated;
        let is_default = self.consistency.is_none() && self.model != Some(DataType::Transactions(asked));
        let may_lack_initial = is_violated && options.initial.is_none() && !options.unknown_initial;
        if may_lack_initial && let Some(value) = history.unwritten_value() {
            guesses::of_initial(&mut checked, value, Unwritten::ByTransactions);
        } else if let (Some(model), true) = (asked, is_violated && is_default) {
            guesses::of_consistency(&mut checked, model.name());
        }
        Ok(checked)
    }

    /// Returns the model of transactions that has the same name as a model of single operations.
    fn namesake(&self, name: &str) -> Result<transactions::Model, String> {
        transactions::Model::named(name).ok_or_else(|| {
            let why = "is a model of single operations, and this is a history of transactions: see `check --models`";
            format!("{}: {name} {why}", self.name)
        })
    }
}

/// Converts the verdict on linearizability. That check supports types of objects that the weaker models do not, and if
/// a history is linearizable, all of them hold too.
fn known_linearizable(history: &History, verdict: Verdict) -> Option<weak::Judgement> {
    let verdict = match verdict {
        Verdict::Holds => weak::Verdict::Holds,
        Verdict::Undecided(_) => return None,
        Verdict::Violated(evidence) => {
            let lines = evidence.conflicting.iter().map(|place| history.operations[*place as usize].line).collect();
            let story = vec!["no order of all operations agrees with their calls and returns".to_owned()];
            weak::Verdict::Violated(weak::Violation { pattern: weak::Pattern::NoOrder, story, lines })
        }
    };
    Some(weak::Judgement { model: weak::Model::Linearizable, verdict, follows_from: None })
}

/// Describes a history that fits no model. The line is that of the first unknown operation, if there is one.
fn no_model(history: &History) -> BadLine {
    let objects = Model::ALL.iter().map(|(word, model)| (word, model.operations()));
    let models = objects.chain(Workload::ALL.iter().map(|(word, workload)| (word, workload.operations())));
    let unknown =
        history.operations.iter().find(|one| models.clone().all(|(_, known)| !known.contains(&one.f.as_str())));
    let what = unknown.map_or("all operations of this history".to_owned(), |one| format!("an operation `{}`", one.f));
    let found: BTreeSet<&str> = history.operations.iter().map(|operation| operation.f.as_str()).collect();
    let found = found.into_iter().take(NAMES_MAX).collect::<Vec<_>>().join(", ");
    let models: Vec<String> = models.map(|(word, known)| format!("{word} ({})", known.join(", "))).collect();
    let message = format!("no model has {what}: found {found}; expected transactions, or one of {}", models.join(", "));
    BadLine { line: unknown.unwrap_or(&history.operations[0]).line, message }
}
