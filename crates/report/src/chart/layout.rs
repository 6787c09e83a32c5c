//! Breaks the texts of a picture into lines.

use crate::chart::canvas::{Font, width_of, wrapped};
use crate::chart::picture::{Entry, Look, Picture};
use plotters::style::FontStyle;

pub const WIDTH: i32 = 960;
pub const MARGIN: i32 = 20;
/// The width of a line of text.
pub const ROOM: i32 = WIDTH - 2 * MARGIN;
/// The room between two entries of the legend.
pub const GAP: i32 = 24;
/// The room between a warning and the edge of its box.
pub const PADDING: i32 = 12;
/// The room for the labels and the title of the x axis.
pub const X_LABELS: i32 = 58;

pub const TITLE: Font = (27, FontStyle::Bold);
pub const AXIS: Font = (20, FontStyle::Normal);
pub const LABEL: Font = (18, FontStyle::Normal);
pub const CAPTION: Font = (16, FontStyle::Normal);
pub const TITLE_LINE: i32 = 34;
pub const LEGEND_LINE: i32 = 25;
pub const CAPTION_LINE: i32 = 20;

/// The number of columns and the height of a row, if the panels form a grid.
pub const GRID_COLUMNS: usize = 3;
const GRID_ROW: i32 = 260;

const TITLE_LINES_MAX: usize = 3;
const SUBTITLE_LINES_MAX: usize = 8;
const WARNING_LINES_MAX: usize = 4;

/// The texts of a picture, broken into lines. The picture grows with them, so they never squeeze the plots.
pub struct Layout<'p> {
    pub title: Vec<String>,
    pub subtitles: Vec<String>,
    pub legend: Vec<Vec<&'p Entry>>,
    pub warnings: Vec<String>,
    /// The upper and lower ends of the plots, and the lower end of the picture.
    pub top: i32,
    pub bottom: i32,
    pub height: i32,
}

impl<'p> Layout<'p> {
    pub fn of(picture: &'p Picture) -> Self {
        let title = shortened(wrapped(&picture.title, TITLE, ROOM), TITLE_LINES_MAX, TITLE, ROOM);
        let subtitles = paragraphs(&picture.texts.subtitles, LABEL, ROOM, SUBTITLE_LINES_MAX);
        let warnings = paragraphs(&picture.texts.warnings, CAPTION, ROOM - 2 * PADDING, WARNING_LINES_MAX);
        let legend = legend(&picture.legend);

        let top = MARGIN + title.len() as i32 * TITLE_LINE + (subtitles.len() + legend.len()) as i32 * LEGEND_LINE;
        let bottom = top + height_of_plots(picture);
        let box_height = if warnings.is_empty() { 0 } else { warnings.len() as i32 * CAPTION_LINE + 2 * PADDING };
        Layout { title, subtitles, legend, warnings, top, bottom, height: bottom + box_height + PADDING }
    }
}

/// Returns the room for the sample of an entry in the legend.
pub fn width_of_sample(entry: &Entry) -> i32 {
    match entry.sample {
        Look::Line(..) => 46,
        Look::Field(_) => 34,
        Look::Dot | Look::Whisker | Look::AtLeast => 16,
        Look::Blank => 0,
    }
}

pub fn width_in_legend(entry: &Entry) -> i32 {
    width_of_sample(entry) + width_of(&entry.name, LABEL) + GAP
}

fn legend(entries: &[Entry]) -> Vec<Vec<&Entry>> {
    let mut rows: Vec<Vec<&Entry>> = Vec::new();
    for entry in entries {
        let has_room =
            |row: &&mut Vec<&Entry>| row.iter().copied().chain([entry]).map(width_in_legend).sum::<i32>() <= ROOM;
        match rows.last_mut().filter(has_room) {
            Some(row) => row.push(entry),
            None => rows.push(vec![entry]),
        }
    }
    rows
}

fn height_of_plots(picture: &Picture) -> i32 {
    let count = picture.panels.len();
    if picture.x.len() > 1 {
        return GRID_ROW * count.div_ceil(GRID_COLUMNS) as i32;
    }
    // Each panel is at least as tall as its title is long.
    let longest = picture.panels.iter().map(|panel| width_of(&panel.y.title, AXIS)).max().unwrap_or(0);
    i32::max(300 + 160 * count as i32, (longest.min(WIDTH) + 30) * count as i32 + X_LABELS)
}

/// Returns the lines of as many paragraphs as fit, and a further line that counts the others.
fn paragraphs(texts: &[String], font: Font, room: i32, lines_max: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for (place, text) in texts.iter().enumerate() {
        let more = shortened(wrapped(text, font, room), lines_max, font, room);
        if lines.len() + more.len() > lines_max {
            lines.push(format!("… and {} more, which the command prints", texts.len() - place));
            break;
        }
        lines.extend(more);
    }
    lines
}

/// Ends a text with an ellipsis wherever it has too many lines or too long a word.
fn shortened(mut lines: Vec<String>, lines_max: usize, font: Font, room: i32) -> Vec<String> {
    if lines.len() > lines_max {
        lines.truncate(lines_max);
        lines[lines_max - 1].push_str(" …");
    }
    for line in &mut lines {
        if width_of(line, font) > room {
            // No character is narrower than a pixel, so this only saves time.
            *line = line.chars().take(room as usize).collect();
            while width_of(&format!("{line}…"), font) > room && line.pop().is_some() {}
            line.push('…');
        }
    }
    lines
}
