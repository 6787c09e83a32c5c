//! The workload of a store, limited to the operations that the driver supports.

use super::Servers;
use splitbrain_core::node::{ClientId, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_core::spec::oracle::read_setting;
use splitbrain_families::store::{Load, OPERATIONS, Op, Reply};

pub struct SupportedLoad {
    load: Load,
    supported: Vec<String>,
}

impl Generator<Servers> for SupportedLoad {
    fn new(keys: u32) -> Self {
        SupportedLoad { load: Load::on(keys), supported: Vec::new() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.supported = read_setting(config, "operations");
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Op {
        let is_supported = |name: &&str| self.supported.iter().any(|other| other == name);
        let name = [OPERATIONS[kind], "put"].into_iter().find(is_supported).unwrap_or("append");
        self.load.next(name, draws)
    }

    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Op>> {
        self.load.take_written().into_iter().map(|key| ReadBack::anywhere(Op::Get(key))).collect()
    }

    fn learn(&mut self, op: &Op, reply: Option<&Reply>) {
        self.load.ended(op, reply);
    }
}
