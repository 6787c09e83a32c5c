//! The lines of a report about what the clients got, and about the leaders.

use super::outages::{Outages, is_noticed};
use crate::text::requests;
use crate::text::table::{count, number};
use splitbrain_core::node::Nanos;
use splitbrain_engine::observe::requests::Outcome;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_scenario::{Finished, Scenario};

/// Says in one line what the clients got, and in another one if no fault is to blame for what they lacked.
pub(super) fn served(scenario: &Scenario, Finished { summary, observations, .. }: &Finished) -> Vec<String> {
    let (clients, table, good) = (&summary.clients, &observations.requests, observations.requests.availability());
    let end = table.window.end;
    // A request is done even if its answer is of no use.
    let useless = table.rows.iter().filter(|request| request.outcome == Outcome::Failed).count();
    let succeeded = clients.done.saturating_sub(useless as u64);
    let mut line = match table.is_open && good.whole > 0 {
        true => format!(
            "{} of {} succeeded within {}",
            requests::percent(good),
            count(good.whole, "request"),
            table.deadline
        ),
        false if clients.begun == 0 => return Vec::new(),
        false => format!("{} of {} succeeded", number(succeeded), count(clients.begun, "request")),
    };
    if !table.is_open
        && succeeded > 0
        && end > Nanos::ZERO
        && !table.rows.iter().any(|it| it.outcome.is_success() && it.end <= end)
    {
        line += &format!(", but only after {}", end.rounded());
    }
    if let Some(median) = table.latencies().percentile(50).filter(|it| !it.is_lower_bound && it.time > Nanos::ZERO) {
        line += &format!("; the median took {}", median.time.rounded());
        // Clients that wait through an outage lose no request.
        let slowest = table.measured().filter_map(|request| request.latency()).max().unwrap_or_default();
        if is_noticed(slowest, median.time) {
            let which = if succeeded < clients.begun { "the slowest success" } else { "the slowest" };
            line += &format!(", and {which} {}", slowest.rounded());
        }
    }

    let network = &scenario.file.network;
    let has_loss = !network.loss.is_never() || network.overrides.iter().any(|links| links.network.loss.is_some());
    let is_healthy = clients.first_fault.is_none() && summary.traffic.lost + summary.traffic.corrupted == 0;
    let is_slow = table.is_open && good.part < good.whole && is_healthy && !has_loss;
    let remark = is_slow.then(|| "nothing has failed, so the cluster is slow or overloaded, not down".to_owned());
    [line].into_iter().chain(remark).collect()
}

pub(super) fn clients(scenario: &Scenario, finished: &Finished) -> Vec<String> {
    let (summary, table) = (&finished.summary, &finished.observations.requests);
    let clients = &summary.clients;
    if clients.begun == 0 {
        return vec![];
    }
    let open = clients.begun.saturating_sub(clients.done + clients.refused + clients.unknown);
    let ends = [
        (clients.done, "done"),
        (clients.refused, "refused"),
        (clients.unknown, "with an unknown result"),
        (open, "still open"),
    ];
    let ends = ends.iter().filter(|(times, _)| *times > 0);
    let ends: Vec<String> = ends.map(|(times, what)| format!("{} {what}", number(*times))).collect();
    let ends = match &ends[..] {
        _ if open == clients.begun => ", none done".to_owned(),
        _ if clients.done == clients.begun => ", all done".to_owned(),
        ends => format!(": {}", ends.join(", ")),
    };
    let retries =
        if clients.retries == 1 { "1 retry".to_owned() } else { format!("{} retries", number(clients.retries)) };
    let redirects = count(clients.redirects, "redirect");
    let mut lines = vec![format!("{}{ends}; {retries}, {redirects}", count(clients.begun, "operation"))];
    if clients.dropped > 0 {
        lines.push(format!("{} dropped, because all clients were busy", count(clients.dropped, "arrival")));
    }
    lines.extend(requests::availability_lines(table));
    if summary.settled.is_some() {
        lines.extend(requests::latency_line(table));
        lines.extend(requests::zone_lines(table, &scenario.file.workload.zones));
    }
    if let Some(read_back) = summary.read_back {
        lines.push(format!(
            "then {} of what was written, in {}",
            count(read_back.reads, "read"),
            count(read_back.steps, "more step")
        ));
    }
    let outages = Outages::of(table, summary);
    let longest = outages.longest().map(|outage| (outage.end - outage.start, outage.start));
    let (gap, since) = longest.filter(|(gap, _)| *gap > clients.longest_gap.0).unwrap_or(clients.longest_gap);
    if gap > Nanos::ZERO {
        let end = table.window.end;
        let limit =
            (since + gap == end && end < summary.time).then(|| format!("; this counts until {}", end.rounded()));
        let limit = limit.unwrap_or_default();
        lines.push(format!("longest time without progress {}, {}{limit}", gap.rounded(), starting(since)));
    }
    lines.extend(outages.total());
    if let Some((wait, bound)) = summary.longest_wait_when_stable {
        let (wait, bound) = (wait.rounded(), bound.rounded());
        lines.push(format!("longest wait without active faults {wait}; the limit is {bound}"));
    }
    lines
}

/// Describes the cost of an operation, as Maelstrom's `msgs-per-op` does for servers.
pub(super) fn messages(summary: &Summary) -> Option<String> {
    let hundredths = (summary.traffic.sent * 100).checked_div(summary.clients.begun)?;
    Some(format!("{}.{:02} per operation between servers (msgs-per-op)", hundredths / 100, hundredths % 100))
}

pub(super) fn leaders(summary: &Summary) -> Vec<String> {
    let (Some((long, from)), Some(bumps)) = (summary.leaderless, summary.term_bumps) else { return vec![] };
    let bumps = match bumps {
        0 => String::new(),
        bumps => format!("; the term rose {} after the first election", count(bumps, "time")),
    };
    let (long, from) = (long.rounded(), starting(from));
    vec![format!("longest time without a leader that reaches a majority {long}, {from}{bumps}")]
}

/// Says when a period started.
fn starting(from: Nanos) -> String {
    if from == Nanos::ZERO { "from the start".to_owned() } else { format!("starting at {}", from.rounded()) }
}

pub(super) fn doubts(summary: &Summary) -> Vec<String> {
    let Some(doubts) = &summary.doubts else { return vec![] };
    let time = |time: Option<Nanos>| time.map_or_else(|| "-".to_owned(), Nanos::rounded);
    let (min, median, max) = (time(doubts.shortest()), time(doubts.median()), time(doubts.longest()));
    let times = count(doubts.times.len() as u64, "time");
    let lasting =
        if doubts.lasting > 0 { format!("; {} still at the end", number(doubts.lasting)) } else { String::new() };
    vec![format!("{times}: min {min}, median {median}, max {max}{lasting}")]
}
