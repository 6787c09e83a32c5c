//! Writes long histories in Jepsen's EDN. Ten clients overlap, and each operation takes effect at one moment.

use splitbrain::node::Stream;
use splitbrain_core::node::Purpose;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

const CLIENTS: u64 = 10;
/// The number of keys in use, and the number of writes after which a key is replaced. These are Elle's defaults.
const KEYS: u64 = 10;
const WRITES_PER_KEY: u64 = 32;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Workload {
    /// Reads and writes of one register.
    Register,
    /// Transactions that read lists and append to them.
    ListAppend,
    /// Transactions that read and write registers.
    RegisterTransactions,
}

/// A read, or a write of a value.
#[derive(Clone, Copy)]
struct Step {
    key: u64,
    written: Option<u64>,
}

enum Client {
    Idle,
    Waiting(Vec<Step>),
    /// The operation has taken effect, with this result.
    Served(&'static str, String),
}

struct Store {
    workload: Workload,
    draws: Stream,
    /// The keys in use, each with the number of its writes.
    active: Vec<(u64, u64)>,
    /// The values that were written to each key.
    values: Vec<Vec<u64>>,
    /// Whether the next read that can miss writes does so.
    is_stale: bool,
}

impl Store {
    fn draw_step(&mut self) -> Step {
        let is_single = self.workload == Workload::Register;
        let (key, writes) = &mut self.active[if is_single { 0 } else { self.draws.below(KEYS) as usize }];
        if self.draws.below(2) == 0 {
            return Step { key: *key, written: None };
        }

        if *writes == WRITES_PER_KEY && !is_single {
            (*key, *writes) = (self.values.len() as u64, 0);
            self.values.push(Vec::new());
        }
        *writes += 1;
        Step { key: *key, written: Some(*writes) }
    }

    fn execute(&mut self, Step { key, written }: Step) -> String {
        let values = &mut self.values[key as usize];
        if let Some(value) = written {
            values.push(value);
            return value.to_string();
        }

        let missed = if values.len() > 20 && std::mem::take(&mut self.is_stale) { 20 } else { 0 };
        let seen = &values[..values.len() - missed];
        match (self.workload, seen.last()) {
            (_, None) => "nil".to_owned(),
            (Workload::ListAppend, _) => format!("{seen:?}").replace(',', ""),
            (_, Some(last)) => last.to_string(),
        }
    }

    /// Returns the name and the value of an operation, which it executes if asked to.
    fn describe(&mut self, steps: &[Step], executes: bool) -> (&'static str, String) {
        let mut text = String::new();
        for step in steps {
            let asked = || step.written.map_or("nil".to_owned(), |value| value.to_string());
            let value = if executes { self.execute(*step) } else { asked() };
            let name = match (self.workload, step.written) {
                (Workload::Register, None) => return ("read", value),
                (Workload::Register, Some(_)) => return ("write", value),
                (_, None) => "r",
                (Workload::ListAppend, Some(_)) => "append",
                (Workload::RegisterTransactions, Some(_)) => "w",
            };
            write!(text, " [:{name} {} {value}]", step.key).expect("a string has room");
        }
        ("txn", format!("[{}]", text.trim_start()))
    }
}

/// Writes a history of `count` operations. If `has_wrong_read` is set, one read in the middle misses twenty writes.
pub fn write(path: &Path, workload: Workload, count: u64, has_wrong_read: bool) {
    let mut file = BufWriter::new(File::create(path).expect("the history can be written"));
    let mut store = Store {
        workload,
        draws: Stream::new(1, Purpose::Client, 0),
        active: (0..KEYS).map(|key| (key, 0)).collect(),
        values: vec![Vec::new(); KEYS as usize],
        is_stale: false,
    };
    let mut clients: Vec<Client> = (0..CLIENTS).map(|_| Client::Idle).collect();

    let (mut begun, mut index) = (0, 0);
    while index < 2 * count {
        let process = store.draws.below(CLIENTS);
        let client = &mut clients[process as usize];
        let (kind, (name, value)) = match std::mem::replace(client, Client::Idle) {
            Client::Idle if begun == count => continue,
            Client::Idle => {
                begun += 1;
                store.is_stale |= has_wrong_read && begun == count / 2;
                let length = if workload == Workload::Register { 1 } else { 1 + store.draws.below(4) };
                let steps: Vec<Step> = (0..length).map(|_| store.draw_step()).collect();
                let asked = store.describe(&steps, false);
                *client = Client::Waiting(steps);
                ("invoke", asked)
            }
            Client::Waiting(steps) => {
                let (name, result) = store.describe(&steps, true);
                *client = Client::Served(name, result);
                continue;
            }
            Client::Served(name, result) => ("ok", (name, result)),
        };

        let time = index * 1000;
        writeln!(
            file,
            "{{:index {index}, :time {time}, :type :{kind}, :process {process}, :f :{name}, :value {value}}}"
        )
        .expect("the history can be written");
        index += 1;
    }
    file.flush().expect("the history can be written");
}
