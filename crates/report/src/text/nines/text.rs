//! The report for people.

use super::amounts::{amount, chance, downtime, nines_in_words, time};
use super::{Layout, command};
use crate::text::experiment::amounts::percent;
use crate::text::table::{columns, count, number};
use splitbrain_core::text::sheet::{Sheet, sentence};
use splitbrain_engine::observe::requests::Measurement;
use splitbrain_nines::{Durability, Interval, Method, YEAR, ZoneLatency};
use std::path::PathBuf;

/// Further causes share one row.
const ROWS_MAX: usize = 10;
const LOSSES_MAX: usize = 4;
/// The columns of causes before those about the method.
const PLAIN_COLUMNS: usize = 5;

/// Says how long each layout is down and why, or compares them if there are several. `verbose` adds the intervals,
/// the conditions and the method.
pub fn text(layouts: &[Layout], written: &[PathBuf], verbose: bool) -> String {
    let mut sheet = Sheet::new(verbose);
    sheet.block([sentence(&answer(layouts))]);
    for layout in layouts {
        sheet.gap();
        if verbose {
            sheet.block(headline(layout));
        }
        let name = if layouts.len() > 1 { format!("{}: ", layout.name) } else { String::new() };
        layout.all_warnings().iter().for_each(|warning| sheet.add("warning", [format!("{name}{warning}")]));
        for table in [causes(layout, verbose), losses(layout)].into_iter().filter(|_| verbose || layouts.len() == 1) {
            sheet.gap();
            sheet.block(table);
        }
        sheet.gap();
        sheet.block(if verbose { conditions(layout) } else { Vec::new() });
    }
    sheet.gap();
    sheet.block(if layouts.len() > 1 { comparison(layouts) } else { Vec::new() });

    sheet.gap();
    let assumptions = layouts.iter().map(Layout::assumptions).max_by_key(Vec::len).unwrap_or_default();
    sheet.detail("assumes", assumptions.into_iter().map(str::to_owned));
    written.iter().for_each(|path| sheet.add("written", [path.display().to_string()]));
    sheet.text()
}

fn answer(layouts: &[Layout]) -> String {
    let down = |layout: &Layout| match layout.nines.unavailability {
        Interval { value, .. } if value > 0.0 => {
            format!("about {} a year ({} nines)", downtime(value), nines_in_words(value))
        }
        Interval { high, .. } => format!("at most {} a year", downtime(high)),
    };
    let by_downtime =
        |one: &&Layout, other: &&Layout| one.nines.unavailability.value.total_cmp(&other.nines.unavailability.value);
    let Some((best, worst)) = layouts.iter().min_by(by_downtime).zip(layouts.iter().max_by(by_downtime)) else {
        return String::new();
    };
    if layouts.len() > 1 {
        return format!(
            "The downtime ranges from {} for {} to {} for {}",
            down(best),
            best.name,
            down(worst),
            worst.name
        );
    }

    let loses = |found: &&Durability| found.without_failures > 0.0 || found.loss_rate.value > 0.0;
    let loss = best.nines.durability.as_ref().filter(loses).map(|found| match found.without_failures > 0.0 {
        true => ", and it loses acknowledged writes even without failures".to_owned(),
        false => {
            let yearly = chance(Durability::in_a_year(found.loss_rate.value));
            format!(", and it loses an acknowledged write with a probability of {yearly} a year")
        }
    });
    format!("The cluster is down for {}{}", down(best), loss.unwrap_or_default())
}

fn headed(heading: &str, lines: impl IntoIterator<Item = String>) -> Vec<String> {
    let headings = std::iter::once(heading).chain(std::iter::repeat(""));
    headings.zip(lines).map(|(heading, line)| Sheet::line(heading, line)).collect()
}

fn headline(layout: &Layout) -> Vec<String> {
    let (nines, file) = (&layout.nines, &layout.cluster.scenario.file);
    let Interval { value, low, high } = nines.unavailability;
    let [usual, most, least] = [value, low, high].map(nines_in_words);

    let mut lines =
        vec![format!("{}: {}, {}", layout.name, file.protocol, count(file.nodes.into(), "node")), String::new()];
    if value > 0.0 {
        let range = if low > 0.0 { format!("{least} to {most}") } else { format!("at least {least}") };
        lines.push(Sheet::line(
            "available",
            format!("{usual} nines, {} ({range}, with 95 % confidence)", percent(1.0 - value)),
        ));
        lines.push(Sheet::line(
            "downtime",
            format!("{} a year ({} to {})", downtime(value), downtime(low), downtime(high)),
        ));
    } else {
        lines.push(Sheet::line(
            "available",
            format!("at least {least} nines: no request has failed in the states that ran"),
        ));
        lines.push(Sheet::line("downtime", format!("at most {} a year", downtime(high))));
    }

    let (by_formula, down) = (nines_in_words(nines.textbook), downtime(nines.textbook));
    lines.push(Sheet::line("textbook", format!("{by_formula} nines, {down} a year without {}", nines.quorum)));
    lines.extend(nines.durability.as_ref().map(|durability| Sheet::line("data loss", data_loss(layout, durability))));
    lines
}

fn data_loss(layout: &Layout, durability: &Durability) -> String {
    let Interval { value, low, high } = durability.loss_rate.map(Durability::in_a_year);
    if durability.without_failures > 0.0 {
        "certain: it loses acknowledged writes even without failures".to_owned()
    } else if value > 0.0 {
        let [value, low, high] = [value, low, high].map(chance);
        format!("an acknowledged write is lost with a probability of {value} a year ({low} to {high})")
    } else if layout.cluster.has_failing_disks() {
        "none in any run".to_owned()
    } else {
        "none in any run, but no disk fails: see --afr".to_owned()
    }
}

/// Aligns a table, and adds a last column that is aligned to the left.
fn with_commands(rows: Vec<(Vec<String>, String)>) -> Vec<String> {
    let (cells, commands): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
    columns(&cells)
        .iter()
        .zip(commands)
        .map(|(line, command)| format!("{line}  {command}").trim_end().to_owned())
        .collect()
}

fn causes(layout: &Layout, verbose: bool) -> Vec<String> {
    let head = ["cause", "times a year", "lasts", "costs each", "a year", "±", "textbook"];
    let mut table = vec![(head.map(String::from).to_vec(), "typical incident".to_owned())];

    let rows = &layout.nines.rows;
    let (shown, others) = rows.split_at(if rows.len() > ROWS_MAX + 1 { ROWS_MAX } else { rows.len() });
    for row in shown {
        let [lasts, costs] = [row.probability, row.unavailability].map(|share| time(share / row.frequency));
        let [yearly, margin, textbook] = [row.unavailability, row.margin, row.textbook].map(downtime);
        let cells = vec![row.name.clone(), amount(row.frequency * YEAR), lasts, costs, yearly, margin, textbook];
        table.push((cells, command("view", &layout.path_of(row, ""))));
    }
    if !others.is_empty() {
        let mut cells = vec![String::new(); 4];
        cells[0] = count(others.len() as u64, "other cause");
        cells.push(downtime(others.iter().map(|row| row.unavailability).sum()));
        cells.push(String::new());
        cells.push(downtime(others.iter().map(|row| row.textbook).sum()));
        table.push((cells, "--json lists them".to_owned()));
    }
    if !verbose {
        table.iter_mut().for_each(|(cells, _)| cells.truncate(PLAIN_COLUMNS));
    }
    with_commands(table)
}

fn losses(layout: &Layout) -> Vec<String> {
    let mut table =
        vec![(vec!["main causes of data loss".to_owned(), "times a year".to_owned()], "incident".to_owned())];
    for loss in layout.losses().into_iter().take(LOSSES_MAX) {
        table.push((vec![loss.name, amount(loss.rate * YEAR)], command("run", &loss.path)));
    }
    if table.len() > 1 { with_commands(table) } else { Vec::new() }
}

fn latency(Measurement { time: found, is_lower_bound }: Measurement) -> String {
    format!("{}{}", if is_lower_bound { "over " } else { "" }, time(found.0 as f64 / 1e9))
}

fn conditions(layout: &Layout) -> Vec<String> {
    let (nines, cluster) = (&layout.nines, &layout.cluster);
    let of_zone = |ZoneLatency { zone, median, p99 }: &ZoneLatency| {
        let place = zone.as_ref().map(|zone| format!(" in {zone}")).unwrap_or_default();
        format!("latency{place}: p50 {}, p99 {}", latency(*median), latency(*p99))
    };
    let missed =
        format!("{} of {} requests miss the deadline", number(nines.healthy.part), number(nines.healthy.whole));
    let mut lines = headed("healthy", [missed].into_iter().chain(nines.latencies.iter().map(of_zone)));

    let rates =
        layout.rates().into_iter().map(|(parts, noun, times)| format!("{}: each is down {times}", count(parts, noun)));
    lines.extend(headed("failures", rates));
    let timeout = cluster.scenario.file.workload.timeout;
    lines.push(Sheet::line("load", format!("{}, timeout {timeout}: {}", layout.load(), cluster.operations.join(", "))));

    let runs = count(cluster.runs(), "run");
    if nines.method == Method::Direct {
        lines.push(Sheet::line(
            "method",
            format!("direct: {runs} with all failures and repairs, so no state is left out"),
        ));
        return lines;
    }
    lines.push(Sheet::line("method", format!("incidents: {runs}")));
    let loss =
        nines.durability.as_ref().filter(|durability| durability.loss_rate.value > 0.0 || cluster.has_failing_disks());
    let loss = loss.map(|found| format!(", and {} to the data loss", chance(Durability::in_a_year(found.left_out))));
    lines.push(match nines.left_out > 0.0 {
        true => Sheet::line(
            "left out",
            format!("rarer states add {} a year{} at most", downtime(nines.left_out), loss.unwrap_or_default()),
        ),
        false => Sheet::line("left out", "no state"),
    });
    lines
}

fn comparison(layouts: &[Layout]) -> Vec<String> {
    let head = ["layout", "nines", "downtime a year", "95 % interval", "textbook", "data loss a year"];
    let mut table = vec![(head.map(String::from).to_vec(), "median latency".to_owned())];
    for Layout { name, nines, .. } in layouts {
        let Interval { value, low, high } = nines.unavailability;
        let found = if value > 0.0 { nines_in_words(value) } else { format!("at least {}", nines_in_words(high)) };
        let interval = format!("{} to {}", downtime(low), downtime(high));
        let loss = match &nines.durability {
            Some(found) if found.loss_rate.value > 0.0 => chance(Durability::in_a_year(found.loss_rate.value)),
            Some(_) => "none seen".to_owned(),
            None => "-".to_owned(),
        };

        let of_zone =
            |found: &ZoneLatency| format!("{} {}", found.zone.as_deref().unwrap_or("all"), latency(found.median));
        let latencies = nines.latencies.iter().map(of_zone).collect::<Vec<_>>().join(", ");
        table.push((vec![name.clone(), found, downtime(value), interval, downtime(nines.textbook), loss], latencies));
    }
    with_commands(table)
}
