//! What a fault asks of a machine, and the text of that in traces and schedules.

use crate::interned::intern;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A request to a machine. It declines one that it cannot carry out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Order {
    /// Asks the server to end.
    Stop,
    /// Runs the action with this name.
    Act(&'static str),
    /// Damages one of the files that match a pattern. The random number selects the file, and the place in it.
    Damage { files: &'static str, how: Harm, draw: u32 },
}

/// What happens to a damaged file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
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
    pub fn word(self) -> &'static str {
        match self {
            Harm::Flip => "flip",
            Harm::Truncate => "truncate",
            Harm::Delete => "delete",
        }
    }
}

/// A schedule ignores case and spaces in the name of a timer, so a pattern is encoded as in a URL.
impl fmt::Debug for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Order::Stop => f.write_str("stop"),
            Order::Act(name) => write!(f, "action:{name}"),
            Order::Damage { files, how, draw } => {
                write!(f, "{}:{draw}:", how.word())?;
                files.bytes().try_for_each(|byte| match byte {
                    b'a'..=b'z' | b'0'..=b'9' | b'*' | b'.' | b'/' | b'-' | b'_' => write!(f, "{}", char::from(byte)),
                    _ => write!(f, "%{byte:02x}"),
                })
            }
        }
    }
}

impl Order {
    /// Reads the order in the name of a timer, such as `order(stop)`.
    pub fn in_timer(name: &str) -> Option<Order> {
        match name.split_once('(')?.1.strip_suffix(')')?.split(':').collect::<Vec<_>>()[..] {
            ["stop"] => Some(Order::Stop),
            ["action", name] => Some(Order::Act(intern(name))),
            [word, draw, files] => {
                let how = [Harm::Flip, Harm::Truncate, Harm::Delete].into_iter().find(|how| how.word() == word)?;
                Some(Order::Damage { files: intern(&decoded(files)?), how, draw: draw.parse().ok()? })
            }
            _ => None,
        }
    }
}

fn decoded(text: &str) -> Option<String> {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next()?);
    for part in parts {
        let (digits, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_keeps_every_order() {
        let damage = Order::Damage { files: "$G/ä b:(100%)/*.BLK", how: Harm::Truncate, draw: 7 };
        for order in [Order::Stop, Order::Act("fail-over"), damage] {
            assert_eq!(Order::in_timer(&format!("Order({order:?})").to_lowercase().replace(' ', "")), Some(order));
        }
    }
}
