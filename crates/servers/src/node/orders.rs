//! The faults `stop` and `action`.

use super::Server;
use super::guests::Task;
use super::host::Timer;
use super::service::Phase;
use crate::family::Fact;
use splitbrain_core::node::order::{Order, StopSignal};
use splitbrain_core::node::{Context, Nanos};
use splitbrain_host::log::{Log, short};
use splitbrain_supervisor::Exit;

/// Returns the end of a sentence about the exit of a program.
pub(super) fn last_words(log: &Log) -> String {
    log.last().map(|line| format!(": {}", short(line))).unwrap_or_default()
}

/// Returns the fact about the end of an action.
pub(super) fn acted(action: &'static str, exit: Exit, log: &Log) -> Fact {
    let succeeds = exit == Exit::Code(0);
    Fact::Acted { action, succeeds, failure: (!succeeds).then(|| format!("{exit}{}", last_words(log))) }
}

impl Server {
    /// Lets no program run, because the machine may be paused.
    pub(super) fn on_order(&mut self, order: Order, cx: &mut Context<Self>) {
        let result = match order {
            Order::Stop(signal) => {
                self.is_killed = true;
                self.terminate(signal, cx)
            }
            Order::Act(name) => self.act(name, cx),
            Order::Damage { files, how, draw } => self.damage(files, how, draw, cx),
            Order::Transfer(_) => Err("a server takes no such order".to_owned()),
        };
        if let Some(surroundings) = cx.surroundings() {
            surroundings.refusal.replace(result.err());
        }
    }

    /// Sends a signal. The server still gets requests, which it must finish or refuse.
    pub(super) fn terminate(&mut self, signal: StopSignal, cx: &mut Context<Self>) -> Result<(), String> {
        let service =
            self.service.as_mut().filter(|service| matches!(service.phase, Phase::Serving | Phase::Leaving(_)));
        let service = service.ok_or("the server is not running")?;
        service.program.supervisor.terminate(signal);
        (service.phase, service.program.due) = (Phase::Stopping(signal), Some(Nanos::ZERO));

        cx.fact(Fact::Stopping);
        cx.set_timer(Timer::Grace, cx.config().grace);
        Ok(())
    }

    fn act(&mut self, name: &'static str, cx: &mut Context<Self>) -> Result<(), String> {
        let action = *self.plan.actions.get(name).ok_or("this node does not have the action")?;
        if self.guests().any(|guest| matches!(guest.task, Task::Action(running) if running == name)) {
            return Err("the action is still running".to_owned());
        }
        let service = self.service.as_mut().filter(|service| service.is_ready && service.phase == Phase::Serving);
        let service = service.ok_or("the server is not ready")?;

        if action.rejoin.is_some() {
            (service.phase, self.is_killed) = (Phase::Leaving(name), true);
            self.shared.borrow_mut().removed.insert(cx.id(), name);
        }
        cx.fact(Fact::Acting { action: name });
        let life = self.random.next_word();
        self.start_guest(action.command, self.random.part(life), Task::Action(name), cx);
        Ok(())
    }

    pub(super) fn on_action_ended(&mut self, name: &'static str, exit: Exit, log: &Log, cx: &mut Context<Self>) {
        cx.fact(acted(name, exit, log));
        // Even a command that fails may have removed the member.
        if self.phase() == Some(Phase::Leaving(name)) {
            let _ = self.terminate(StopSignal::Term, cx);
        }
    }
}
