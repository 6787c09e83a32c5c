//! The pictures and the numbers of a profile.

mod page;

use crate::chart::canvas::Style;
use crate::chart::compose::around;
use crate::chart::csv::number;
use crate::chart::files::{Files, painted};
use crate::chart::picture::{Entry, Layer, Panel, Picture, Ruler, Texts};
use crate::chart::scale::{linear, logarithm, percent, short, whole};
use crate::chart::series::{self, Series, in_legend};
use crate::files::csv::Csv;
use crate::files::json::ENGINE;
use crate::text::experiment::caption::{clusters, losses, transport_of};
use crate::text::experiment::dot::Dot;
use crate::text::profiled::{command, method, repeat};
use crate::text::table::count;
use splitbrain_core::text::escape;
use splitbrain_experiment::profile::{Gauge, Profile, ProfilePoint, Stress, Subject};
use splitbrain_experiment::{Unit, caveats_of};

/// Returns the names and contents of all files of a profile. The first is its page, which contains all others.
///
/// # Errors
/// If a picture cannot be drawn.
pub fn profile_files(profile: &Profile, style: Style) -> Result<Vec<(String, Vec<u8>)>, String> {
    let paint = |mut picture: Picture| {
        picture.explain_marks("99.9 %");
        painted(&picture, String::new(), style)
    };
    let mut pictures: Vec<(&str, Files)> = vec![("overview", paint(overview(profile))?)];
    for stress in Stress::ALL {
        pictures.push((stress.name(), paint(of_stress(profile, stress))?));
    }
    let csv = csv(profile);

    let page = escape::lines(&page::html(profile, &pictures, &csv)).into_owned();
    let mut files = vec![("profile.html".to_owned(), page.into_bytes()), ("profile.csv".to_owned(), csv.into_bytes())];
    for (name, Files { svg, png, .. }) in pictures {
        files.extend([(format!("{name}.svg"), svg.into_bytes()), (format!("{name}.png"), png)]);
    }
    Ok(files)
}

/// Returns the availability under each stress, and the tail latency under the first.
fn overview(profile: &Profile) -> Picture {
    let cells =
        Stress::ALL.map(|stress| (stress, Gauge::Availability)).into_iter().chain([(Stress::Loss, Gauge::TailLatency)]);
    let cells: Vec<(Stress, Gauge)> = cells.collect();
    let x: Vec<Ruler> = cells.iter().map(|(stress, _)| x_axis(profile, *stress, 5)).collect();
    let panels = cells.iter().zip(&x).map(|((stress, gauge), x)| panel(profile, *stress, *gauge, x)).collect();
    Picture {
        title: "How much failure does each protocol tolerate?".to_owned(),
        x,
        panels,
        legend: legend(profile),
        texts: texts(profile, &cells),
    }
}

fn of_stress(profile: &Profile, stress: Stress) -> Picture {
    let x = x_axis(profile, stress, 12);
    let is_measured = |gauge: &Gauge| points(profile, stress).any(|point| point.estimate(*gauge).is_some());
    let gauges = Gauge::ALL.into_iter().filter(|gauge| *gauge == Gauge::Availability || is_measured(gauge));
    let cells: Vec<(Stress, Gauge)> = gauges.map(|gauge| (stress, gauge)).collect();
    let panels = cells.iter().map(|(_, gauge)| panel(profile, stress, *gauge, &x)).collect();

    Picture { texts: texts(profile, &cells), ..Picture::stacked(stress.question(), x, panels, legend(profile)) }
}

fn points(profile: &Profile, stress: Stress) -> impl Iterator<Item = &ProfilePoint> {
    profile.points.iter().filter(move |point| point.stress == stress)
}

fn legend(profile: &Profile) -> Vec<Entry> {
    let nodes = |subject: &Subject| subject.scenario.file.nodes;
    let are_alike = profile.subjects.windows(2).all(|pair| nodes(&pair[0]) == nodes(&pair[1]));
    let name = |subject: &Subject| match are_alike {
        true => subject.name.clone(),
        false => format!("{} ({})", subject.name, count(nodes(subject).into(), "node")),
    };
    profile.subjects.iter().enumerate().map(|(series, subject)| in_legend(series, &name(subject))).collect()
}

fn texts(profile: &Profile, cells: &[(Stress, Gauge)]) -> Texts {
    let dots: Vec<Dot> = cells
        .iter()
        .flat_map(|(stress, gauge)| points(profile, *stress).filter_map(|point| dot(point, *gauge)))
        .collect();
    let nodes = |subject: &Subject| count(subject.scenario.file.nodes.into(), "node");
    let sizes: Vec<String> = if profile.subjects.iter().all(|subject| nodes(subject) == nodes(&profile.subjects[0])) {
        profile.subjects.iter().take(1).map(nodes).collect()
    } else {
        profile.subjects.iter().map(|subject| format!("{}: {}", subject.name, nodes(subject))).collect()
    };

    let mut parts = Vec::from(method(profile));
    parts.extend([sizes.join(", "), "p99 of all requests, mean recovery".to_owned()]);
    let scenarios: Vec<_> = profile.subjects.iter().map(|subject| subject.scenario.without_faults().file).collect();
    parts.extend(losses(&scenarios.iter().collect::<Vec<_>>()).iter().map(|loss| format!("besides, {loss}")));
    parts.extend(dots.iter().any(|dot| dot.interval.is_some()).then(|| "99.9 % intervals".to_owned()));
    parts.extend(dots.iter().any(|dot| dot.is_lower_bound).then(|| "an arrow marks a lower bound".to_owned()));
    parts.extend((profile.subjects.len() > 1).then(|| "equal marks stand side by side".to_owned()));
    let samples: Vec<_> = points(profile, cells[0].0).map(|point| point.samples(Gauge::Availability)).collect();
    let caveats = caveats_of(&samples, Gauge::Availability.statistic(), true);
    let warnings = caveats.iter().map(|caveat| format!("Warning: {caveat}")).collect();
    parts.push(ENGINE.to_owned());
    parts.push(format!("command: {}", command(profile)));

    let mut subtitle = vec![clusters(scenarios.iter().map(|file| (file.protocol.as_str(), file.nodes)))];
    subtitle.extend(losses(&scenarios.iter().collect::<Vec<_>>()).iter().map(|loss| format!("besides, {loss}")));
    subtitle.push(format!("deadline {}", profile.deadline));
    subtitle.push(transport_of(profile.have_tcp.iter().copied()).to_owned());
    Texts { subtitles: vec![subtitle.join(" · ")], warnings, details: parts }
}

fn position(stress: Stress, level: u64) -> f64 {
    if stress == Stress::SlowDisks { logarithm(level as f64) } else { level as f64 }
}

/// Returns the axis of a stress, with at most about `labels` ticks.
fn x_axis(profile: &Profile, stress: Stress, labels: u64) -> Ruler {
    let highest = points(profile, stress).map(|point| point.level).max().unwrap_or(0).max(1);
    let title = if stress.unit().is_empty() {
        stress.title().to_owned()
    } else {
        format!("{} [{}]", stress.title(), stress.unit())
    };
    let levels: Vec<u64> = if stress == Stress::SlowDisks {
        std::iter::successors(Some(1), |level| Some(level * 10)).take_while(|level| *level <= highest).collect()
    } else {
        let step = [1, 2, 5, 10, 20].into_iter().find(|step| highest / step <= labels).unwrap_or(highest);
        (0..=highest).step_by(step as usize).collect()
    };
    let span = position(stress, highest);
    let ticks = levels.into_iter().map(|level| (position(stress, level), level.to_string())).collect();
    Ruler { title, low: -0.05 * span, high: 1.05 * span, ticks }
}

/// Converts a value of a gauge to its unit in pictures and tables.
fn shown(gauge: Gauge, value: f64) -> f64 {
    if gauge.unit() == Unit::Time { value / 1e6 } else { value }
}

fn dot(point: &ProfilePoint, gauge: Gauge) -> Option<Dot> {
    Some(
        Dot::of(point.estimate(gauge)?, &point.samples(gauge), point.is_lower_bound(gauge))
            .map(|value| shown(gauge, value)),
    )
}

/// Formats a value in the unit of its gauge.
fn amount(gauge: Gauge, value: f64) -> String {
    match gauge.unit() {
        Unit::Share => percent(value),
        Unit::Time => format!("{} ms", short(value)),
        Unit::Number => short(value),
    }
}

/// Returns the id of the row that has the command of a point.
fn anchor(point: &ProfilePoint, gauge: Gauge) -> String {
    format!("{}-{}-{}-{}", point.stress.name(), point.subject, point.level, gauge.name())
}

fn panel(profile: &Profile, stress: Stress, gauge: Gauge, x: &Ruler) -> Panel {
    let ends = || points(profile, stress).filter_map(|point| dot(point, gauge)).map(Dot::ends);
    let highest = ends().map(|(_, high)| high).fold(0.0, f64::max);
    let lowest = ends().map(|(low, _)| low).filter(|low| *low > 0.0).fold(f64::MAX, f64::min);

    // Times range from one round trip to the length of the run.
    let is_log = gauge.unit() == Unit::Time && lowest < f64::MAX;
    let title = if gauge.unit() == Unit::Time { format!("{} [ms]", gauge.title()) } else { gauge.title().to_owned() };
    let mut y = match gauge.unit() {
        Unit::Time if is_log => around(title, lowest, f64::max(highest * 1.5, lowest * 10.0), short),
        Unit::Share => linear(title, 1.0, percent),
        Unit::Time | Unit::Number => whole(title, highest),
    };
    if is_log && y.ticks.len() > 6 {
        y.ticks.retain(|(place, _)| (place - place.round()).abs() < 1e-9);
    }
    let up = |value: f64| if is_log { logarithm(value).max(y.low) } else { value };

    let of_subject = |subject| -> Series {
        let place = |point: &ProfilePoint| (position(stress, point.level), dot(point, gauge).map(|dot| dot.map(up)));
        profile.curve(subject, stress).map(place).collect()
    };
    let all: Vec<Series> = (0..profile.subjects.len()).map(of_subject).collect();
    let lines = series::lines(&all, x, &y, false);

    let mut layers = [lines.behind, lines.marks].concat();
    for point in points(profile, stress) {
        let Some((dot, (run, _))) = dot(point, gauge).zip(point.worst(gauge)) else { continue };
        let at = (series::mark_at(&all, point.subject, position(stress, point.level), x, &y), up(dot.value));
        let (name, level) = (&profile.subjects[point.subject].name, stress.describe(point.level));
        let tooltip =
            format!("{name}, {level}: {}. Worst run: {}", amount(gauge, dot.value), repeat(profile, point, run));
        layers.push(Layer::Link(at, anchor(point, gauge), tooltip));
    }
    Panel { y, layers }
}

/// Writes one line for each point and gauge. Times are in milliseconds, and shares are between 0 and 1.
fn csv(profile: &Profile) -> String {
    let columns = "scenario,fault,level,metric,samples,value,low,high,lower_bound,worst,worst_seed,command";
    let mut table = Csv::new(columns.split(','));
    for point in &profile.points {
        let level = point.level.to_string();
        for gauge in Gauge::ALL {
            let place = [profile.subjects[point.subject].name.as_str(), point.stress.name(), &level, gauge.name()];
            let (Some(found), Some(dot), Some((run, worst))) =
                (point.estimate(gauge), dot(point, gauge), point.worst(gauge))
            else {
                table.row(place.into_iter().chain(["0"]).chain([""; 7]));
                continue;
            };

            let cell = |value: f64| number(shown(gauge, value));
            let [low, high] =
                [found.interval.0, found.interval.1].map(|end| if found.sure { cell(end) } else { String::new() });
            let estimate = [found.samples.to_string(), cell(found.value), low, high, dot.is_lower_bound.to_string()];
            let worst = [cell(worst), run.seed.to_string(), repeat(profile, point, run)];
            table.row(place.into_iter().chain(estimate.iter().chain(&worst).map(String::as_str)));
        }
    }
    table.finish()
}
