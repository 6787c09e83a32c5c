//! Compares layouts in three plots: their nines, the causes of their downtime, and the latency of each zone.

use crate::chart::bars::{AXIS_LENGTH, fitted};
use crate::chart::canvas::Style;
use crate::chart::files::{Files, painted};
use crate::chart::picture::{
    Colour, Entry, FAINT, LAW, Layer, Look, PALETTE, PLAIN, Panel, Picture, Placement, Ruler, Stroke, Texts,
};
use crate::chart::scale::{linear, percent, short, whole};
use crate::text::experiment::caption::{clusters, deadlines, transport_of};
use crate::text::nines::amounts::{chance, downtime, nines};
use crate::text::nines::{Layout, csv};
use splitbrain_core::node::SortedSet;
use splitbrain_engine::config::Transport;
use splitbrain_nines::{Durability, Interval};

/// Half the width of a layout's bars. Layouts are 1 apart.
const HALF: f64 = 0.4;
const OPACITY: u8 = 55;
const PALE: u8 = 25;
/// The least share of a cause with its own colour, and of one with a label.
const NAMED_MIN: f64 = 0.02;
const LABELLED_MIN: f64 = 0.1;
/// A textbook that promises this many more nines than any layout has would squeeze the bars.
const ROOM_FOR_TEXTBOOK: f64 = 3.0;

/// Creates the chart of `nines`.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_layouts(layouts: &[Layout], title: Option<&str>, command: &str, style: Style) -> Result<Files, String> {
    let count = layouts.len() as f64;
    let margin = f64::max(2.0 - count, 0.0) / 2.0;
    let names = fitted(layouts.iter().map(|layout| layout.name.clone()).collect(), AXIS_LENGTH / layouts.len() as i32);
    let ticks = (0..).map(f64::from).zip(names).collect();
    let x = Ruler { title: String::new(), low: -0.5 - margin, high: count - 0.5 + margin, ticks };

    let mut legend = vec![Entry { name: "textbook".to_owned(), colour: LAW, sample: Look::Line(Stroke::Dashed, None) }];
    let panels = vec![availability(layouts), causes(layouts, &mut legend), latency(layouts)];
    let mut picture =
        Picture::stacked(title.unwrap_or("Availability, causes of downtime and latency"), x, panels, legend);

    let named = |layout: &Layout| {
        Vec::from_iter(layout.warnings().iter().map(|why| format!("Warning: {}: {why}", layout.name)))
    };
    let warnings = layouts.iter().flat_map(named).collect();
    picture.explain_marks("95 %");
    let subtitles = [subtitle(layouts)].into_iter().chain(data_loss(layouts)).collect();
    let loads = SortedSet::from_iter(layouts.iter().map(Layout::load));
    let details = loads.into_iter().chain(["latency without failures".to_owned(), format!("command: {command}")]);
    picture.texts = Texts { subtitles, warnings, details: details.collect() };
    painted(&picture, csv(layouts), style)
}

/// Lists the yearly probabilities of a loss, if any layout has one.
fn data_loss(layouts: &[Layout]) -> Option<String> {
    let rate = |layout: &Layout| Some(layout.nines.durability.as_ref()?.loss_rate.value).filter(|rate| *rate > 0.0);
    let words = |layout: &Layout| Some(format!("{} for {}", chance(Durability::in_a_year(rate(layout)?)), layout.name));
    let found: Vec<String> = layouts.iter().filter_map(words).collect();
    (!found.is_empty()).then(|| format!("Data loss in a year: {}", found.join("; ")))
}

fn subtitle(layouts: &[Layout]) -> String {
    let files = || layouts.iter().map(|layout| &layout.cluster.scenario.file);
    let mut phrases = vec![clusters(files().map(|file| (file.protocol.as_str(), file.nodes)))];

    let rates: SortedSet<(&str, String)> =
        layouts.iter().flat_map(Layout::rates).map(|(_, noun, times)| (noun, times)).collect();
    for alike in Vec::from_iter(rates).chunk_by(|one, other| one.0 == other.0) {
        let (noun, times) = &alike[0];
        phrases.push(format!("{noun}s down {}", if alike.len() == 1 { times } else { "at different rates" }));
    }

    phrases.extend(deadlines(files()));
    phrases.push(transport_of(files().map(|file| file.network.transport == Transport::Tcp)).to_owned());
    phrases.join(" · ")
}

fn availability(layouts: &[Layout]) -> Panel {
    // Without a lower end, only the upper end of the unavailability is known.
    let shown = |Interval { value, low, high }| if low > 0.0 { value } else { high };
    let best = layouts.iter().map(|layout| nines(shown(layout.nines.unavailability))).fold(0.0, f64::max);

    let (mut layers, mut top) = (Vec::new(), best);
    for (x, layout) in (0..).map(f64::from).zip(layouts) {
        let found @ Interval { low, high, .. } = layout.nines.unavailability;
        let height = nines(shown(found));
        layers.push(Layer::Field((x - HALF, 0.0), (x + HALF, height), PLAIN, PALE));
        layers.push(if low > 0.0 {
            Layer::Whisker(x, nines(high), nines(low), LAW)
        } else {
            Layer::AtLeast((x, height), LAW)
        });

        let textbook = nines(layout.nines.textbook);
        if textbook <= best + ROOM_FOR_TEXTBOOK {
            layers.push(Layer::Line(vec![(x - HALF, textbook), (x + HALF, textbook)], LAW, Stroke::Dashed));
            top = top.max(textbook);
        }

        let (over, under) = if low > 0.0 { ("", "") } else { ("> ", "< ") };
        let text = format!("{over}{height:.1} ({under}{} a year)", downtime(shown(found)));
        layers.push(Layer::Value((x, 0.0), 2.0 * HALF, text, Placement::Above));
    }
    Panel { y: whole("availability [nines]".to_owned(), top + 0.3), layers }
}

fn causes(layouts: &[Layout], legend: &mut Vec<Entry>) -> Panel {
    let shares = |layout: &Layout| -> Vec<(String, f64)> {
        let costly = layout.nines.rows.iter().filter(|row| row.unavailability > 0.0);
        costly.map(|row| (row.name.clone(), row.unavailability / layout.nines.unavailability.value)).collect()
    };
    let mut largest: Vec<(String, f64)> =
        layouts.iter().flat_map(shares).filter(|(_, share)| *share >= NAMED_MIN).collect();
    largest.sort_by(|(_, one), (_, other)| other.total_cmp(one));
    let mut seen = SortedSet::new();
    let named: Vec<(String, Colour)> =
        largest.into_iter().map(|(name, _)| name).filter(|name| seen.insert(name.clone())).zip(PALETTE).collect();

    let mut layers = Vec::new();
    for (x, layout) in (0..).map(f64::from).zip(layouts) {
        let (mut rest, mut parts) = (shares(layout), Vec::new());
        for (name, colour) in &named {
            parts.extend(rest.extract_if(.., |(other, _)| other == name).map(|(_, share)| (share, *colour)));
        }
        parts.extend((!rest.is_empty()).then(|| (rest.iter().map(|(_, share)| share).sum(), FAINT)));

        let mut bottom = 0.0;
        for (share, colour) in parts {
            layers.push(Layer::Field((x - HALF, bottom), (x + HALF, bottom + share), colour, OPACITY));
            if share >= LABELLED_MIN {
                let text = format!("{:.0} %", share * 100.0);
                layers.push(Layer::Value((x, bottom + share / 2.0), 2.0 * HALF, text, Placement::Inside(LAW)));
            }
            bottom += share;
        }
    }

    let entries = named.into_iter().chain([("other causes".to_owned(), FAINT)]);
    legend.extend(entries.map(|(name, colour)| Entry { name, colour, sample: Look::Field(OPACITY) }));
    Panel { y: linear("share of downtime".to_owned(), 1.0, percent), layers }
}

fn latency(layouts: &[Layout]) -> Panel {
    let (mut layers, mut top) = (Vec::new(), 0.0);
    for (x, layout) in (0..).map(f64::from).zip(layouts) {
        let room = 2.0 * HALF / layout.nines.latencies.len() as f64;
        for (place, found) in (0..).map(f64::from).zip(&layout.nines.latencies) {
            let (middle, millis) = (x - HALF + room * (place + 0.5), found.median.time.0 as f64 / 1e6);
            layers.push(Layer::Field((middle - room * 0.46, 0.0), (middle + room * 0.46, millis), PLAIN, PALE));

            let zone = found.zone.as_ref().map(|zone| format!("{zone}: ")).unwrap_or_default();
            let text = format!("{zone}{}{}", if found.median.is_lower_bound { "> " } else { "" }, short(millis));
            layers.push(Layer::Value((middle, millis), room, text, Placement::Above));
            top = millis.max(top);
        }
    }
    Panel { y: linear("median latency [ms]".to_owned(), top * 1.4, short), layers }
}
