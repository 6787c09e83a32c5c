//! Chooses the requests of a search: those that the user has listed, or the first ones of a workload.

use crate::Options;
use splitbrain_core::node::{ClientId, Harness, NodeId, Op, Protocol, Purpose, RequestId, Stream};
use splitbrain_core::spec::family::{FamilySpec, Generator};
use splitbrain_core::text::names::unknown;
use splitbrain_engine::run::schedule::{ScheduleStep, parse_with};

/// The clients of a search. Each makes one request.
pub struct Clients<'a, N: Protocol> {
    /// The configuration of the protocol.
    pub config: &'a N::Config,
    /// The size of the cluster.
    pub nodes: u32,
    /// The number of keys for transactions, unless a history is checked.
    pub keys: u32,
    /// The number of requests to draw if the options list none.
    pub count: u32,
    /// The options of the search.
    pub options: &'a Options,
}

/// A request before its operation exists.
struct Wanted<'t> {
    op: WantedOp<'t>,
    at: Vec<NodeId>,
}

enum WantedOp<'t> {
    /// The generator draws an operation of the kind with this index.
    Drawn(usize),
    Written(&'t str),
}

impl<N: Protocol<Family: FamilySpec>> Clients<'_, N> {
    /// Returns each request once for each node at which it may arrive.
    ///
    /// # Errors
    /// If a listed request is invalid.
    pub fn requests(&self) -> Result<Vec<(NodeId, RequestId, Op<N>)>, String> {
        self.requests_after(&[])
    }

    /// Returns them for other clients, and with other values, than those of the `earlier` requests.
    pub(crate) fn requests_after(
        &self,
        earlier: &[(NodeId, RequestId, Op<N>)],
    ) -> Result<Vec<(NodeId, RequestId, Op<N>)>, String> {
        let harness = N::harness(self.config, self.nodes);
        let kinds = harness.abilities.operations.map_or(N::Family::OPERATIONS, |chosen| chosen.mixed);

        // A few requests meet only if they use the same key. But a transaction on one key has only one site.
        let keys = if N::Family::HAS_DOUBTS && !self.options.histories { self.keys } else { 1 };
        let mut generator = <N::Family as FamilySpec>::Generator::new(keys);
        if let Some(config) = N::configuration(self.config).filter(|_| harness.abilities.operations.is_some()) {
            generator.configured(&config);
        }

        let first = earlier.iter().map(|(_, request, _)| request.client.index() as u32 + 1).max().unwrap_or(0);
        let is_new = |op: &Op<N>| N::Family::reads_only(op) || earlier.iter().all(|(_, _, other)| other != op);
        let mut all = Vec::new();
        for (Wanted { op, at }, number) in
            wanted(self.count, self.nodes, kinds, &harness, self.options)?.iter().zip(first..)
        {
            let client = ClientId::new(number);
            let op = match op {
                WantedOp::Drawn(kind) => {
                    let mut draws = Stream::new(0, Purpose::Client, number.into());
                    let mut draw = || generator.draw(*kind, client, &mut draws);
                    (0..earlier.len()).map(|_| draw()).find(is_new).unwrap_or_else(draw)
                }
                WantedOp::Written(text) => N::Family::parse_op(text)?,
            };
            all.extend(at.iter().map(|node| (*node, RequestId { client, sequence: 1 }, op.clone())));
        }
        Ok(all)
    }
}

fn wanted<'o>(
    count: u32,
    nodes: u32,
    kinds: &[&str],
    harness: &Harness,
    options: &'o Options,
) -> Result<Vec<Wanted<'o>>, String> {
    if harness.has_no_clients && harness.design.is_some() && (count > 0 || !options.requests.is_empty()) {
        return Err("these nodes take no requests of clients".to_owned());
    }
    let asked = [&options.requests_at, &harness.abilities.entry_nodes].into_iter().find(|nodes| !nodes.is_empty());
    let usual: Vec<NodeId> = NodeId::all(nodes).filter(|node| asked.is_none_or(|asked| asked.contains(node))).collect();

    if options.requests.is_empty() {
        let drawn = |number| WantedOp::Drawn(kind_of_request(number, kinds.len(), options));
        return Ok((0..count as usize).map(|number| Wanted { op: drawn(number), at: usual.clone() }).collect());
    }

    let listed = |text: &'o String| {
        let (op, at) = match text.trim().rsplit_once(" at ") {
            Some((op, node)) => (op.trim(), vec![node.trim().parse::<NodeId>()?]),
            None => (text.trim(), usual.clone()),
        };
        at.iter().try_for_each(|node| node.in_cluster(nodes).map(drop))?;

        let name = op.split(' ').next().unwrap_or_default();
        match kinds.iter().position(|kind| *kind == name) {
            Some(kind) if name == op => Ok(Wanted { op: WantedOp::Drawn(kind), at }),
            None if name == op || harness.design.is_some() => Err(unknown("operation", name, kinds)),
            Some(_) | None => Ok(Wanted { op: WantedOp::Written(op), at }),
        }
    };
    options.requests.iter().map(listed).collect()
}

/// Returns the index of a request's type. Writes come first, because a store without writes shows little. In a history,
/// every other request is of the first type, which reads.
fn kind_of_request(number: usize, kinds: usize, options: &Options) -> usize {
    if !options.histories || kinds == 1 {
        return (number + 1) % kinds;
    }
    if number % 2 == 1 { 0 } else { 1 + number / 2 % (kinds - 1) }
}

/// A request of a schedule, with its node and the text of its operation.
type WrittenRequest = (NodeId, RequestId, String);

/// Reads a schedule. Returns its steps, in which each request is its index, and the text of each request.
pub(crate) fn steps_of(
    lines: &[String],
    nodes: u32,
) -> Result<(Vec<ScheduleStep<usize>>, Vec<WrittenRequest>), String> {
    let (mut steps, mut requests) = (Vec::new(), Vec::new());
    for line in lines {
        steps.push(match parse_with(line, nodes, |op| Ok(op.to_owned()))?.what {
            ScheduleStep::Request(node, request, op) => {
                requests.push((node, request, op));
                ScheduleStep::Request(node, request, requests.len() - 1)
            }
            _ => parse_with(line, nodes, |_| Ok(0))?.what,
        });
    }
    Ok((steps, requests))
}
