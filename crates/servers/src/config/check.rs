//! Finds the mistakes in a configuration, and the options that it does not use.

use super::placeholders::RESERVED;
use super::{Config, Invalid, Plan, Prefix, Workload};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::places::check_pattern;
use splitbrain_core::text::names::unknown;
use splitbrain_families::store::OPERATIONS;
use splitbrain_host::config::{NODES_MAX, check_machine, require, require_positive};
use splitbrain_host::history::isolation_level;

impl Config {
    /// Checks the configuration. This reads files, and starts nothing.
    pub fn check(&self, nodes: u32) -> Result<(), Invalid> {
        require(nodes <= NODES_MAX, "command", &format!("can run on at most {NODES_MAX} nodes, found {nodes}"))?;
        require_positive("timeout", self.timeout.0)?;
        require_positive("recovery", self.recovery.0)?;
        check_machine(self.processors, self.patience, self.sector, self.write_back)?;
        self.host.check()?;
        if let Some(why) = self.safe_files.iter().find_map(|pattern| check_pattern(pattern).err()) {
            require(false, "safe_files", &why)?;
        }

        for name in &self.operations {
            require(OPERATIONS.contains(&name.as_str()), "operations", &unknown("operation", name, OPERATIONS))?;
        }
        let has = |name: &str| self.operations.iter().any(|other| other == name);
        let is_enough = has("get") && (has("put") || has("append"));
        require(is_enough, "operations", "expected at least `get`, and `put` or `append`")?;

        for (name, role) in &self.roles {
            let is_free = !RESERVED.contains(&name.as_str()) && name.parse::<NodeId>().is_err();
            require(is_free, "roles", &format!("`{name}` is the name of a placeholder: expected another one"))?;
            for node in &role.nodes {
                require(
                    node.index() < nodes as usize,
                    "roles",
                    &format!("`{name}` has {node}, expected n1 to n{nodes}"),
                )?;
                let first = self.role(*node).map_or(name, |(first, _)| first);
                require(first == name, "roles", &format!("{node} is in `{first}` and `{name}`: expected one role"))?;
            }
        }

        // A scenario can be valid on a host that lacks its programs. The harness lists those.
        let plans =
            NodeId::all(nodes).map(|node| Plan::resolve(self, nodes, node, false)).collect::<Result<Vec<_>, _>>()?;
        let facts = self.fact_names();
        require(facts.contains("stored") || !facts.contains("committed"), "facts", "`committed` needs `stored` too")?;
        self.check_workload(&plans)
    }

    fn check_workload(&self, plans: &[Plan]) -> Result<(), Invalid> {
        let workload = self.workload();
        let why = "needs transactions: expected `list-append` or `rw-register` in `config.workload`";
        require(self.isolation.is_none() || workload.has_transactions(), "isolation", why)?;
        if workload.has_transactions() {
            let why = "needs `config.isolation`, the level that the system promises, such as `serializable`";
            let level = self.isolation.as_ref().ok_or(("workload", why.to_owned()))?;
            isolation_level(level).map_err(|why| ("isolation", why))?;
        }
        let is_whole = self.ttl > Nanos::ZERO && self.ttl.0.is_multiple_of(1_000_000);
        require(is_whole, "ttl", &format!("must be whole milliseconds, found {}", self.ttl))?;

        if self.is_unattended() {
            return require(!self.has_clients(), "driver", "is missing: a role of clients needs it, or `tests`");
        }

        let has_driver = plans.iter().any(|plan| plan.driver.is_some());
        if workload != Workload::Tests {
            require(!self.has_tests(), "workload", "cannot be combined with `tests`, which are the workload")?;
            let why =
                "is missing: expected `tests`, or a program that calls the server, such as `splitbrain driver etcd`";
            return require(has_driver, "driver", why);
        }

        let commands = || plans.iter().flat_map(|plan| &plan.tests).map(|test| &test.command);
        require(commands().next().is_some(), self.key_of_tests(), "is missing: expected a folder of test commands")?;
        require(!has_driver, "driver", "cannot be combined with `tests`: use one scenario for each")?;
        for command in commands() {
            let judges = commands().any(|other| other.template == command.template && other.prefix != Prefix::First);
            let expected = "parallel_driver_, serial_driver_, singleton_driver_, anytime_, eventually_ or finally_";
            let why = format!("the template of `{}` needs a command with {expected}", command.name);
            require(judges, self.key_of_tests(), &why)?;
        }
        Ok(())
    }

    fn key_of_tests(&self) -> &'static str {
        if self.tests.is_none() && self.has_tests() { "roles" } else { "tests" }
    }

    pub fn unused_options(&self) -> Vec<(&'static str, &'static str)> {
        const OWN_FILE: &str = "splitbrain sets it, so that it sees the assertions";
        let mut unused = vec![
            ("environment.ANTITHESIS_SDK_LOCAL_OUTPUT", OWN_FILE),
            ("environment.ANTITHESIS_OUTPUT_DIR", OWN_FILE),
            ("environment.ANTITHESIS_STOP_FAULTS", "splitbrain sets it"),
        ];
        if self.workload() != Workload::KeyValue {
            unused.extend(["operations", "may_lose"].map(|key| (key, "the workload is not `key-value`")));
        }
        unused.extend((self.workload() != Workload::Lock).then_some(("ttl", "the workload is not `lock`")));
        unused
    }
}
