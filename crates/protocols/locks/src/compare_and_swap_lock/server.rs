//! The lock servers: replicas of the registers.

use crate::compare_and_swap_lock::{Bug, Command, CompareAndSwap, Message, Swap};
use crate::families::mutual_exclusion::{Fence, Lock, LockFact, Owner};
use crate::parts::critical_section::{Cx, Locking};
use splitbrain_consensus::hosted::{Log, LogMessage, Next, Replica};
use splitbrain_consensus::raft::Timer;
use splitbrain_core::node::{NodeId, SortedMap};

/// The content of a register.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Register {
    /// The number of changes so far.
    pub version: u64,
    /// The holder of the lock.
    pub holder: Option<Owner>,
}

/// The registers, which the log determines.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Registers(SortedMap<Lock, Register>);

/// A node's replica of the registers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    replica: Replica,
    registers: Registers,
    /// The swaps that this leader has appended, and not executed yet.
    proposed: Vec<Swap>,
}

impl Registers {
    /// Returns the register of a lock.
    pub fn register(&self, lock: Lock) -> Register {
        self.0.get(&lock).copied().unwrap_or_default()
    }

    /// Iterates over the locks that are held.
    pub fn held(&self) -> impl Iterator<Item = String> {
        self.0.iter().filter_map(|(lock, register)| register.holder.map(|holder| format!("{lock} to {holder}")))
    }

    /// Changes a register and emits what this means for the lock.
    fn change(&mut self, swap: &Swap, emit: &mut impl FnMut(LockFact)) {
        let Swap { lock, expected, by, holder, outdated } = *swap;
        emit(LockFact::Swapped { lock, by, expected, holder });

        let register = self.0.entry(lock).or_default();
        register.version += 1;
        let fence = Fence(register.version);
        let before = std::mem::replace(&mut register.holder, holder);

        match (before, holder) {
            (Some(owner), None) => emit(LockFact::Released { lock, owner, by }),
            (Some(owner), Some(new)) if owner != new && outdated => emit(LockFact::Expired { lock, owner }),
            (Some(_) | None, _) => {}
        }
        if let Some(owner) = holder.filter(|_| before != holder) {
            emit(LockFact::Granted { lock, owner, fence, expires: true });
        }
    }
}

impl Server {
    pub(super) fn start(cx: Cx<'_, '_, CompareAndSwap>) -> Self {
        Server { replica: Replica::start((), cx), registers: Registers::default(), proposed: Vec::new() }
    }

    pub(super) fn registers(&self) -> &Registers {
        &self.registers
    }

    pub(super) fn on_log(&mut self, from: NodeId, message: LogMessage<Command>, cx: Cx<'_, '_, CompareAndSwap>) {
        self.replica.on_message((), from, message, cx);
        self.execute(cx);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: Cx<'_, '_, CompareAndSwap>) {
        self.replica.on_timer((), timer, cx);
        self.execute(cx);
    }

    pub(super) fn on_synced(&mut self, durable: &Log<Command>, cx: Cx<'_, '_, CompareAndSwap>) {
        self.replica.on_synced((), durable, cx);
        self.execute(cx);
    }

    /// Handles a message of a client. A server that does not lead passes it on to the leader.
    pub(super) fn on_request(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, CompareAndSwap>) {
        if !self.replica.leads_up_to_date() {
            if let Some(leader) = self.replica.passes_on(from, cx) {
                CompareAndSwap::tell(leader, message, cx);
            }
            return;
        }
        match message {
            // The leader may be a former one, and its register old. Then the swap that follows will fail.
            Message::Read { lock, owner } => self.answer(lock, owner, cx),
            // While the log commits nothing, repetitions would pile up, and take long to work off.
            Message::Swap(swap) if self.proposed.contains(&swap) => {}
            Message::Swap(swap) => {
                self.proposed.push(swap.clone());
                let life = cx.stable().life;
                self.replica.append((), life, Command::Swap(swap), cx);
                self.execute(cx);
            }
            Message::Log(_) | Message::Register { .. } => {}
        }
    }

    /// Executes the committed swaps. The leader answers their clients.
    fn execute(&mut self, cx: Cx<'_, '_, CompareAndSwap>) {
        if !self.replica.leads() {
            self.proposed.clear();
        }
        while let Some(next) = self.replica.next((), cx) {
            let Next::Execute(command) = next else { continue };
            match &*command {
                Command::Swap(swap) => self.swap(swap, cx),
                Command::Restore(registers) => self.registers.clone_from(registers),
            }
        }
        self.replica.compact((), cx, || Command::Restore(self.registers.clone()));
    }

    fn swap(&mut self, swap: &Swap, cx: Cx<'_, '_, CompareAndSwap>) {
        self.proposed.retain(|proposed| proposed != swap);
        let version = self.registers.register(swap.lock).version;
        if version == swap.expected || cx.config().bugs.makes(Bug::VersionNotChecked) {
            self.registers.change(swap, &mut |fact| cx.fact(fact));
        }
        if self.replica.leads() {
            self.answer(swap.lock, swap.by, cx);
        }
    }

    fn answer(&self, lock: Lock, owner: Owner, cx: Cx<'_, '_, CompareAndSwap>) {
        let Register { version, holder } = self.registers.register(lock);
        CompareAndSwap::tell(owner.node, Message::Register { lock, owner, version, holder }, cx);
    }
}
