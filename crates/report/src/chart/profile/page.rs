//! The web page of a profile. It needs no other file, no network and no script.

use super::{amount, anchor, dot, points, shown};
use crate::chart::files::Files;
use crate::files::markup::escaped;
use crate::text::profiled::{Limit, limits, method, repeat};
use crate::text::table::count;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use splitbrain_core::node::Nanos;
use splitbrain_experiment::Sample;
use splitbrain_experiment::profile::{Gauge, Profile, ProfilePoint, Stress};

const HEAD: &str = r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<style>
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
body { max-width: 960px; margin: auto; padding: 1em; }
section { margin-top: 3em; }
svg { width: 100%; height: auto; }
svg a:hover circle, svg a:focus circle { stroke: currentColor; stroke-width: 2; }
.wide { overflow-x: auto; }
table { border-collapse: collapse; width: 100%; }
th, td { padding: .25em .6em; text-align: left; vertical-align: top; border-bottom: 1px solid #8884; }
details td { white-space: nowrap; font-size: 14px; }
details td:last-child { white-space: normal; }
code { user-select: all; overflow-wrap: anywhere; }
summary { cursor: pointer; }
tr:target { background: #fc04; }
.unsafe, .unsafe a { color: light-dark(#c8001e, #ff6e6e); }
</style>
"#;

const LIMITS: &str = r#"<h2>Limits</h2>
<p>A cluster stops serving if it is available for less than half of the time. It stops being safe if a run violates a
check or loses an acknowledged write. The true limit lies between the stated level and the one before it. Rare failures
need more seeds, or a hunt.</p>
<div class="wide"><table id="limits">
<tr><th>protocol<th>fault<th>stops serving<th>stops being safe</tr>
"#;

/// Returns the page. The first picture is the overview, and one for each stress follows.
pub(super) fn html(profile: &Profile, pictures: &[(&str, Files)], csv: &str) -> String {
    let names: Vec<&str> = profile.subjects.iter().map(|subject| subject.name.as_str()).collect();
    let names = escaped(&names.join(", "));
    let mut page = format!("{HEAD}<title>Profile of {names}</title>\n<body>\n<h1>Profile of {names}</h1>\n");
    page += &format!(
        "<p>{}. Each scenario keeps its network and disks, but not its faults, and its clients stay busy. Click a \
         point for the command that repeats its worst run. The report of that command covers the whole run and only \
         completed operations: it shows the same downtime, but another share and other percentiles. All numbers: \
         {}.</p>\n",
        method(profile).join("; "),
        download("profile.csv", "text/csv", csv.as_bytes())
    );
    page += &figure(&pictures[0]);
    page += &format!(
        "<p>A latency near {} means that clients waited until the faults ended. Recovery time runs from the end of \
         the faults until every client has completed a new operation and all replicas have caught up. Lost writes are \
         those of the worst run. A run that violates a check does not count in the times or the availability.</p>\n",
        profile.length - profile.from
    );
    page += &table_of_limits(profile);

    for (stress, picture) in Stress::ALL.into_iter().zip(&pictures[1..]) {
        page += &format!("<section id=\"{}\">\n{}", stress.name(), figure(picture));
        page += &format!("<p>{}</p>\n", escaped(stress.about()));
        page += "<details>\n<summary>The worst run of each point</summary>\n<div class=\"wide\"><table>\n";
        page += &format!("<tr><th>protocol<th>{}<th>metric<th>all runs<th>worst run<th>command</tr>\n", stress.title());
        for point in points(profile, stress) {
            page.extend(Gauge::ALL.into_iter().filter_map(|gauge| row(profile, point, gauge)));
        }
        page += "</table></div>\n</details>\n</section>\n";
    }
    page + "</body>\n</html>\n"
}

fn download(name: &str, kind: &str, bytes: &[u8]) -> String {
    format!("<a download=\"{name}\" href=\"data:{kind};base64,{}\">{name}</a>", BASE64_STANDARD.encode(bytes))
}

fn figure((name, files): &(&str, Files)) -> String {
    let svg = download(&format!("{name}.svg"), "image/svg+xml", files.svg.as_bytes());
    format!("{}\n<p>{svg} · {}</p>\n", files.svg, download(&format!("{name}.png"), "image/png", &files.png))
}

fn table_of_limits(profile: &Profile) -> String {
    let mut table = LIMITS.to_owned();
    for (subject, each) in profile.subjects.iter().enumerate() {
        let stresses = profile.stresses(subject);
        for &stress in &stresses {
            table += "<tr>";
            if stress == Stress::ALL[0] {
                let (name, nodes) = (escaped(&each.name), count(each.scenario.file.nodes.into(), "node"));
                table += &format!("<th rowspan=\"{}\">{name}<br><small>{nodes}</small>", stresses.len());
            }
            table += &format!("<td><a href=\"#{}\">{}</a>", stress.name(), stress.title());
            table.extend(limits(profile, subject, stress).iter().map(cell));
            table += "</tr>\n";
        }
    }
    table + "</table></div>\n"
}

fn cell(Limit { text, at }: &Limit<'_>) -> String {
    let Some((point, gauge)) = at else { return format!("<td>{}", escaped(text)) };
    let class = if *gauge == Gauge::Availability { "" } else { " class=\"unsafe\"" };
    format!("<td{class}><a href=\"#{}\">{}</a>", anchor(point, *gauge), escaped(text))
}

fn row(profile: &Profile, point: &ProfilePoint, gauge: Gauge) -> Option<String> {
    let (dot, (run, worst)) = dot(point, gauge).zip(point.worst(gauge))?;
    let bounded =
        |is_lower_bound: bool, value| format!("{}{}", if is_lower_bound { "≥ " } else { "" }, amount(gauge, value));
    let worst = match gauge {
        Gauge::Violations => run.violates.unwrap_or("safe").to_owned(),
        Gauge::Availability if worst < 1.0 => {
            let down = Nanos(((profile.length - profile.from).0 as f64 * (1.0 - worst)) as u64);
            format!("{}, down for {}", amount(gauge, worst), down.rounded())
        }
        _ => bounded(matches!(run.samples[gauge as usize], Sample::AtLeast(_)), shown(gauge, worst)),
    };
    let name = &profile.subjects[point.subject].name;
    let cells =
        [name, &point.stress.amount(point.level), gauge.title(), &bounded(dot.is_lower_bound, dot.value), &worst];
    let cells: String = cells.iter().map(|text| format!("<td>{}", escaped(text))).collect();
    let command = escaped(&repeat(profile, point, run));
    Some(format!("<tr id=\"{}\">{cells}<td><code>{command}</code></tr>\n", anchor(point, gauge)))
}
