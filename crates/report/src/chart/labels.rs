//! Draws the texts inside a plot so that they do not cover each other.

use crate::chart::canvas::{Canvas, Font, Painted, Pixel, width_of};
use crate::chart::layout::{CAPTION, CAPTION_LINE, LABEL};
use crate::chart::picture::{LAW, Layer, Panel, Placement, Ruler};
use plotters::prelude::DrawingBackend;
use plotters::style::FontStyle;
use plotters::style::text_anchor::HPos;
use std::ops::Range;

const SMALLEST: Font = (13, FontStyle::Normal);
/// The room between a text and what it belongs to.
const SPACE: i32 = 6;
/// The number of rows in which notes avoid each other.
const NOTE_ROWS: i32 = 3;

/// Returns the largest font in which all values of a panel fit; `None` if they must stand upright.
pub fn font_of_values<B: DrawingBackend>(
    canvas: &Canvas<B>,
    at: &dyn Fn(&(f64, f64)) -> Pixel,
    x: &Ruler,
    panel: &Panel,
) -> Option<Font> {
    let pixels = |width: f64| at(&(x.low + width, 0.0)).0 - at(&(x.low, 0.0)).0;
    let fits = |layer: &Layer, font: Font| match layer {
        Layer::Value(_, width, text, _) => canvas.scaled(width_of(text, font) + SPACE / 2) <= pixels(*width),
        _ => true,
    };
    [LABEL, CAPTION, SMALLEST].into_iter().find(|font| panel.layers.iter().all(|layer| fits(layer, *font)))
}

/// Draws a value in the font that [`font_of_values`] has chosen.
pub fn value<B: DrawingBackend>(
    canvas: &Canvas<B>,
    at: Pixel,
    text: &str,
    placement: Placement,
    font: Option<Font>,
) -> Painted<()> {
    let height = font.map_or_else(|| width_of(text, SMALLEST), |(size, _)| size);
    let (centre, ink) = match placement {
        Placement::Above => (canvas.moved(at, 0, -(height + SPACE) / 2), LAW),
        Placement::Inside(ink) => (at, ink),
    };
    match font {
        Some(font) => canvas.text(text, centre, font, ink, HPos::Center),
        None => canvas.upright_text(text, centre, SMALLEST, ink),
    }
}

/// The notes of a panel.
pub struct Notes {
    /// The row and the horizontal extent of each note so far.
    pub taken: Vec<(i32, Range<i32>)>,
    pub right_end: i32,
}

impl Notes {
    /// Draws a note in the first row that has room for it.
    pub fn draw<B: DrawingBackend>(&mut self, canvas: &Canvas<B>, at: Pixel, text: &str) -> Painted<()> {
        let width = canvas.scaled(width_of(text, CAPTION) + 2 * SPACE);
        let left = if at.0 + width > self.right_end { at.0 - width } else { at.0 };
        let is_free = |row: &i32| {
            self.taken.iter().all(|(other, taken)| other != row || taken.end <= left || left + width <= taken.start)
        };
        let Some(row) = (0..NOTE_ROWS).find(is_free) else { return Ok(()) };

        self.taken.push((row, left..left + width));
        let start = canvas.moved((left, at.1), SPACE, row * CAPTION_LINE + CAPTION_LINE / 2);
        canvas.text(text, start, CAPTION, LAW, HPos::Left)
    }
}
