//! What a fault asks of a node or its machine, and the text of that in traces and schedules.

use crate::compact::interned::intern;
use crate::node::NodeId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// A request to a node or its machine. It declines one that it cannot carry out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Order {
    /// Asks the server to end.
    Stop(StopSignal),
    /// Runs the action with this name.
    Act(&'static str),
    /// Damages one of the files that match a pattern. The random number selects the file, and the place in it.
    Damage {
        /// The pattern of the files.
        files: &'static str,
        /// What happens to the file.
        how: Harm,
        /// The random number.
        draw: u32,
    },
    /// Asks the leader to hand its role over to this node.
    Transfer(NodeId),
}

/// A signal with which servers are asked to end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum StopSignal {
    /// The usual one.
    #[default]
    #[serde(rename = "SIGTERM", alias = "TERM")]
    Term,
    /// Ctrl-C; the fast shutdown of PostgreSQL.
    #[serde(rename = "SIGINT", alias = "INT")]
    Int,
    /// The immediate shutdown of PostgreSQL, and the graceful one of nginx.
    #[serde(rename = "SIGQUIT", alias = "QUIT")]
    Quit,
    /// The terminal has gone.
    #[serde(rename = "SIGHUP", alias = "HUP")]
    Hup,
    /// The soft stop of HAProxy.
    #[serde(rename = "SIGUSR1", alias = "USR1")]
    Usr1,
    /// The lame-duck mode of NATS.
    #[serde(rename = "SIGUSR2", alias = "USR2")]
    Usr2,
    /// The graceful stop of Apache's HTTP server.
    #[serde(rename = "SIGWINCH", alias = "WINCH")]
    Winch,
}

impl StopSignal {
    /// Returns whether it is the default, SIGTERM.
    pub fn is_usual(&self) -> bool {
        *self == StopSignal::Term
    }

    /// Returns its number on Linux.
    pub fn number(self) -> i32 {
        match self {
            StopSignal::Hup => 1,
            StopSignal::Int => 2,
            StopSignal::Quit => 3,
            StopSignal::Usr1 => 10,
            StopSignal::Usr2 => 12,
            StopSignal::Term => 15,
            StopSignal::Winch => 28,
        }
    }
}

impl fmt::Display for StopSignal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SIG{}", format!("{self:?}").to_uppercase())
    }
}

/// What happens to a damaged file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Harm {
    /// One bit of its data flips.
    #[default]
    #[serde(alias = "flip-bit", alias = "bit-flip")]
    Flip,
    /// It loses all bytes from a random one on.
    Truncate,
    /// It disappears.
    Delete,
}

impl Harm {
    /// Returns its name in a scenario.
    pub fn word(self) -> &'static str {
        match self {
            Harm::Flip => "flip",
            Harm::Truncate => "truncate",
            Harm::Delete => "delete",
        }
    }
}

/// The pattern is a JSON string, because it can contain spaces.
impl fmt::Display for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Order::Stop(StopSignal::Term) => f.write_str("stop"),
            Order::Stop(signal) => write!(f, "stop {signal}"),
            Order::Act(name) => write!(f, "action {name}"),
            Order::Transfer(successor) => write!(f, "transfer to {successor}"),
            Order::Damage { files, how, draw } => write!(f, "{} {draw} {}", how.word(), serde_json::Value::from(files)),
        }
    }
}

impl FromStr for Order {
    type Err = String;

    fn from_str(text: &str) -> Result<Order, String> {
        let wrong = || {
            format!(
                "`{text}` is not an order: expected `stop`, `stop SIGINT`, `action NAME`, `transfer to n2`, or \
                 `flip`, `truncate` or `delete` with a number and a pattern, such as `flip 7 \"wal/*.log\"`"
            )
        };

        let (verb, rest) = text.split_once(' ').unwrap_or((text, ""));
        match (verb, rest.trim()) {
            ("stop", "") => Ok(Order::Stop(StopSignal::Term)),
            ("stop", signal) => serde_json::from_value(signal.into()).map(Order::Stop).map_err(|_| wrong()),
            ("action", name) if !name.is_empty() => Ok(Order::Act(intern(name))),
            ("transfer", rest) => Ok(Order::Transfer(rest.strip_prefix("to ").ok_or_else(wrong)?.parse()?)),
            (_, rest) => {
                let (draw, files) = rest.split_once(' ').ok_or_else(wrong)?;
                let how = serde_json::from_value(verb.into()).map_err(|_| wrong())?;
                let files: String = serde_json::from_str(files).map_err(|_| wrong())?;
                Ok(Order::Damage { files: intern(&files), how, draw: draw.parse().map_err(|_| wrong())? })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_keeps_every_order() {
        let damage = Order::Damage { files: "$G/ä  \"b:(100%)/*.BLK", how: Harm::Truncate, draw: 7 };
        for order in [Order::Stop(StopSignal::Term), Order::Stop(StopSignal::Usr1), Order::Act("fail-over"), damage] {
            assert_eq!(order.to_string().parse(), Ok(order));
        }
        assert_eq!("transfer to n2".parse(), Ok(Order::Transfer(NodeId::new(1))));
        for wrong in ["", "stop now", "action", "transfer", "flip 7", "flip 7 wal", "flip x \"wal\"", "melt 7 \"wal\""]
        {
            assert!(wrong.parse::<Order>().is_err(), "{wrong}");
        }
    }
}
