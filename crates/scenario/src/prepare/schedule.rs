//! Reads the lines of a schedule.

use crate::file::scenario_file::ScenarioFile;
use crate::load::resolve::config::panicked;
use crate::protocol::erased::ProtocolType;
use crate::text::problem::Problem;
use splitbrain_core::node::Harness;
use splitbrain_core::node::order::Order;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::AnyOp;
use splitbrain_engine::run::schedule::{self, Line, ScheduleStep};

/// Parses a schedule and returns its valid lines.
pub(crate) fn parse_lines(
    protocol: &ProtocolType,
    file: &ScenarioFile,
    lines: &[String],
    harness: &Harness,
    found: &mut Vec<Problem>,
) -> Vec<Line<AnyOp>> {
    let takes_orders = protocol.kind_in(harness).takes_orders;
    let (mut parsed, mut wrong) = (Vec::new(), Vec::new());
    for (place, line) in lines.iter().enumerate() {
        let key = format!("schedule[{place}]");
        match catch_panic(|| schedule::parse_with(line, file.nodes, protocol.parse_op)) {
            Ok(Ok(Line { what: ScheduleStep::Order(_, order), .. }))
                if takes_orders && let Err(why) = crate::prepare::abilities::check_order(order, harness) =>
            {
                wrong.push(Problem::at(key, why));
            }
            Ok(Ok(line)) => parsed.push(line),
            Ok(Err(why)) => wrong.push(Problem::at(key, why)),
            Err(panic) => wrong.push(panicked(file, key, "reads this line", panic)),
        }
    }
    found.append(&mut wrong);

    // Another protocol may have a timer with such a name.
    if takes_orders {
        convert_orders(&mut parsed);
    }
    parsed
}

/// Converts the orders in a schedule of servers from cb24a9e2, which wrote them as timers: `fire n1 order(stop)`.
fn convert_orders(lines: &mut [Line<AnyOp>]) {
    for line in lines {
        if let ScheduleStep::Fire(node, timer) = &line.what
            && let Some(order) = order_in_timer(timer)
        {
            line.what = ScheduleStep::Order(*node, order);
        }
    }
}

fn order_in_timer(name: &str) -> Option<Order> {
    let mut words: Vec<String> = name.strip_prefix("order(")?.strip_suffix(')')?.split(':').map(Into::into).collect();
    if let [_, _, files] = &mut words[..] {
        *files = serde_json::Value::from(percent_decoded(files)?).to_string();
    }
    words.join(" ").parse().ok()
}

fn percent_decoded(text: &str) -> Option<String> {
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
    use splitbrain_core::node::order::Harm;

    #[test]
    fn orders_that_were_timers_are_read() {
        let damage = Order::Damage { files: "Aä :/*.log", how: Harm::Truncate, draw: 7 };
        assert_eq!(order_in_timer("order(truncate:7:%41%c3%a4%20%3a/*.log)"), Some(damage));
        assert_eq!(order_in_timer("order(action:fail-over)"), Some(Order::Act("fail-over")));
        assert_eq!(order_in_timer("order(stop)"), Some(Order::Stop(Default::default())));
        assert_eq!(order_in_timer("wake"), None);
    }
}
