//! Draws a picture as SVG and PNG, with the same calls for both.

use crate::chart::canvas::{Canvas, Painted, Pixel, Style, failed, width_of};
use crate::chart::labels::{Notes, font_of_values, value};
use crate::chart::layout::{
    AXIS, CAPTION, CAPTION_LINE, GAP, GRID_COLUMNS, LABEL, LEGEND_LINE, Layout, MARGIN, PADDING, TITLE, TITLE_LINE,
    WIDTH, X_LABELS, width_in_legend, width_of_sample,
};
use crate::chart::picture::{
    BAND_OPACITY, Entry, FAINT, GRID, IN_THE_DARK, LAW, Layer, Look, PAPER, Panel, Picture, Ruler, Stroke, WARNING,
};
use crate::files::markup::escaped;
use plotters::coord::Shift;
use plotters::coord::ranged1d::{KeyPointHint, NoDefaultFormatting, Ranged, ValueFormatter};
use plotters::prelude::*;
use plotters::style::text_anchor::HPos;

/// The room for the title of a y axis, next to its labels.
const Y_TITLE: i32 = 44;

/// An axis for plotters, with the positions and labels of our own ticks.
struct Scale {
    ruler: Ruler,
    names: bool,
}

impl Ranged for Scale {
    type FormatOption = NoDefaultFormatting;
    type ValueType = f64;

    fn map(&self, value: &f64, (from, to): (i32, i32)) -> i32 {
        let share = ((value - self.ruler.low) / (self.ruler.high - self.ruler.low)).clamp(0.0, 1.0);
        from + (f64::from(to - from) * share).round() as i32
    }

    fn key_points<Hint: KeyPointHint>(&self, _: Hint) -> Vec<f64> {
        self.ruler.ticks.iter().map(|(place, _)| *place).collect()
    }

    fn range(&self) -> std::ops::Range<f64> {
        self.ruler.low..self.ruler.high
    }
}

impl ValueFormatter<f64> for Scale {
    fn format_ext(&self, value: &f64) -> String {
        let tick = self.ruler.ticks.iter().find(|(place, _)| self.names && place == value);
        tick.map_or_else(String::new, |(_, text)| text.clone())
    }
}

/// Draws a picture as SVG, with a title and a description for screen readers.
///
/// # Errors
/// If plotters cannot draw it.
pub fn svg(picture: &Picture, style: Style) -> Painted<String> {
    let (layout, mut text) = (Layout::of(picture), String::new());
    let root = SVGBackend::with_string(&mut text, (WIDTH as u32, layout.height as u32)).into_drawing_area();
    let links = paint(&Canvas { root, style: Style { scale: 1, ..style } }, picture, &layout)?;
    let link = |((x, y), id, tooltip): &Link<'_>| {
        let circle = format!("<circle cx=\"{x}\" cy=\"{y}\" r=\"8\" fill=\"transparent\"/>");
        format!("<a href=\"#{id}\"><title>{}</title>{circle}</a>\n", escaped(tooltip))
    };
    let end = text.rfind("</svg>").unwrap_or(text.len());
    text.insert_str(end, &links.iter().map(link).collect::<String>());

    let (title, description) = (escaped(&picture.title), escaped(&picture.texts.description()));
    let mut head = format!(" role=\"img\">\n<title>{title}</title>\n<desc>{description}</desc>\n<style>\n");
    head += "text { font-family: 'DejaVu Sans', Verdana, sans-serif }\n@media (prefers-color-scheme: dark) {\n";
    for (light, dark) in IN_THE_DARK {
        let [light, dark] = [light, dark].map(|(red, green, blue)| format!("#{red:02X}{green:02X}{blue:02X}"));
        head += &format!("[fill='{light}'] {{ fill: {dark} }} [stroke='{light}'] {{ stroke: {dark} }}\n");
    }
    Ok(text.replacen('>', &format!("{head}}}\n</style>"), 1))
}

/// Draws a picture as PNG, with the same metadata.
///
/// # Errors
/// If plotters cannot draw it or the PNG cannot be encoded.
pub fn png(picture: &Picture, style: Style) -> Painted<Vec<u8>> {
    let layout = Layout::of(picture);
    let [width, height] = [WIDTH, layout.height].map(|length| length as u32 * u32::from(style.scale));
    let mut pixels = vec![0; width as usize * height as usize * 3];
    let root = BitMapBackend::with_buffer(&mut pixels, (width, height)).into_drawing_area();
    paint(&Canvas { root, style }, picture, &layout)?;
    let mut bytes = Vec::new();
    let mut encoder = png::Encoder::new(&mut bytes, width, height);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_compression(png::Compression::Default);
    encoder.set_filter(png::FilterType::NoFilter);
    for (keyword, text) in [("Title", picture.title.clone()), ("Description", picture.texts.description())] {
        encoder.add_itxt_chunk(keyword.to_owned(), text).map_err(failed)?;
    }
    let mut writer = encoder.write_header().map_err(failed)?;
    writer.write_image_data(&pixels).map_err(failed)?;
    writer.finish().map_err(failed)?;
    Ok(bytes)
}

/// The position of a link, the id of its target, and its tooltip.
type Link<'p> = (Pixel, &'p str, &'p str);

/// Draws a picture, and returns its links.
fn paint<'p, B: DrawingBackend>(
    canvas: &Canvas<B>,
    picture: &'p Picture,
    layout: &Layout<'_>,
) -> Painted<Vec<Link<'p>>> {
    let at = |right, down| canvas.moved((0, 0), right, down);
    canvas.root.fill(&canvas.ink(PAPER)).map_err(failed)?;
    let mut down = MARGIN + 6;
    for line in &layout.title {
        canvas.text(line, at(WIDTH / 2, down), TITLE, LAW, HPos::Center)?;
        down += TITLE_LINE;
    }
    for line in &layout.subtitles {
        canvas.text(line, at(WIDTH / 2, down), LABEL, LAW, HPos::Center)?;
        down += LEGEND_LINE;
    }
    for row in &layout.legend {
        let mut right = (WIDTH + GAP - row.iter().copied().map(width_in_legend).sum::<i32>()) / 2;
        for entry in row {
            in_legend(canvas, entry, at(right, down))?;
            right += width_in_legend(entry);
        }
        down += LEGEND_LINE;
    }
    warnings(canvas, layout)?;
    let links = panels(canvas, picture, layout)?;
    canvas.root.present().map_err(failed)?;
    Ok(links)
}

/// Draws the warnings in a box of their own.
fn warnings<B: DrawingBackend>(canvas: &Canvas<B>, layout: &Layout<'_>) -> Painted<()> {
    if layout.warnings.is_empty() {
        return Ok(());
    }
    let at = |right, down| canvas.moved((0, 0), right, down);
    let (top, bottom) = (layout.bottom + PADDING, layout.height - PADDING);
    canvas.field([at(MARGIN, top), at(WIDTH - MARGIN, bottom)], WARNING, 18)?;
    canvas.field([at(MARGIN, top), at(MARGIN + 4, bottom)], WARNING, 100)?;

    let first = (top + bottom - (layout.warnings.len() as i32 - 1) * CAPTION_LINE) / 2;
    for (row, line) in (0..).zip(&layout.warnings) {
        canvas.text(line, at(MARGIN + PADDING, first + row * CAPTION_LINE), CAPTION, LAW, HPos::Left)?;
    }
    Ok(())
}

fn panels<'p, B: DrawingBackend>(
    canvas: &Canvas<B>,
    picture: &'p Picture,
    layout: &Layout<'_>,
) -> Painted<Vec<Link<'p>>> {
    let (count, is_grid) = (picture.panels.len(), picture.x.len() > 1);
    let gaps = [layout.top, layout.height - layout.bottom, 8, if is_grid { 8 } else { 40 }];
    let [top, bottom, left, right] = gaps.map(|gap| canvas.scaled(gap));
    let plots = canvas.root.margin(top, bottom, left, right);

    let mut links = Vec::new();
    if is_grid {
        let cells = plots.split_evenly((count.div_ceil(GRID_COLUMNS), GRID_COLUMNS));
        for ((area, x), shown) in cells.iter().zip(&picture.x).zip(&picture.panels) {
            links.extend(panel(
                canvas,
                &area.margin(0, canvas.scaled(12), 0, canvas.scaled(16)),
                x,
                shown,
                Frame::Cell,
            )?);
        }
        return Ok(links);
    }

    let labels = picture.panels.iter().flat_map(|panel| &panel.y.ticks).map(|(_, label)| width_of(label, LABEL));
    let y_labels = labels.max().unwrap_or(0).clamp(48, WIDTH / 3) + Y_TITLE;
    // The lowest panel also has the labels of the x axis.
    let x_labels = if picture.x[0].ticks.is_empty() { 0 } else { X_LABELS - 8 };
    let height = (plots.dim_in_pixel().1 as i32 - canvas.scaled(x_labels)) / count as i32;
    let breaks: Vec<i32> = (1..count as i32).map(|place| place * height).collect();
    for (place, (area, shown)) in plots.split_by_breakpoints([0; 0], breaks).iter().zip(&picture.panels).enumerate() {
        let frame = if place + 1 == count { Frame::Lowest(y_labels) } else { Frame::Upper(y_labels) };
        links.extend(panel(canvas, area, &picture.x[0], shown, frame)?);
    }
    Ok(links)
}

/// The place of a panel in its picture. Stacked panels share the room for the labels of their y axes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Frame {
    Upper(i32),
    Lowest(i32),
    Cell,
}

fn in_legend<B: DrawingBackend>(canvas: &Canvas<B>, entry: &Entry, start: Pixel) -> Painted<()> {
    let at = |right, down| canvas.moved(start, right, down);
    canvas.text(&entry.name, at(width_of_sample(entry), 0), LABEL, LAW, HPos::Left)?;
    match entry.sample {
        Look::Field(opaque) => canvas.field([at(0, -8), at(28, 8)], entry.colour, opaque),
        Look::Dot => canvas.dot(at(5, 0), entry.colour),
        Look::Whisker => layer(canvas, &|(_, y)| at(5, *y as i32), &Layer::Whisker(0.0, -8.0, 8.0, entry.colour)),
        Look::AtLeast => layer(canvas, &|_| at(5, 9), &Layer::AtLeast((0.0, 0.0), entry.colour)),
        Look::Blank => Ok(()),
        Look::Line(stroke, mark) => {
            canvas.line(vec![start, at(39, 0)], entry.colour, stroke)?;
            mark.map_or(Ok(()), |mark| canvas.mark(at(19, 0), entry.colour, mark))
        }
    }
}

/// Draws one panel, and returns its links.
fn panel<'p, B: DrawingBackend>(
    canvas: &Canvas<B>,
    area: &DrawingArea<B, Shift>,
    x: &Ruler,
    panel: &'p Panel,
    frame: Frame,
) -> Painted<Vec<Link<'p>>> {
    let last = !matches!(frame, Frame::Upper(_)) && !x.ticks.is_empty();
    let (label, axis, x_labels, y_labels) = match frame {
        Frame::Cell => (CAPTION, LABEL, 48, 76),
        Frame::Upper(y_labels) | Frame::Lowest(y_labels) => (LABEL, AXIS, X_LABELS, y_labels),
    };
    // Values at the ends of the axis stay clear of the frame.
    let room = 0.03 * (panel.y.high - panel.y.low);
    let y = Ruler { low: panel.y.low - room, high: panel.y.high + room, ..panel.y.clone() };
    let mut chart = ChartBuilder::on(area)
        .margin_top(canvas.scaled(6))
        .x_label_area_size(canvas.scaled(if last { x_labels } else { 8 }))
        .y_label_area_size(canvas.scaled(y_labels))
        .build_cartesian_2d(Scale { ruler: x.clone(), names: last }, Scale { ruler: y, names: true })
        .map_err(failed)?;
    chart
        .configure_mesh()
        .light_line_style(TRANSPARENT)
        .bold_line_style(canvas.ink(GRID))
        .axis_style(canvas.pen(FAINT, 1))
        .set_all_tick_mark_size(canvas.scaled(5))
        .x_labels(x.ticks.len())
        .y_labels(panel.y.ticks.len())
        .label_style(canvas.font(label, LAW))
        .axis_desc_style(canvas.font(axis, LAW))
        .x_desc(if last { x.title.as_str() } else { "" })
        .y_desc(panel.y.title.as_str())
        .draw()
        .map_err(failed)?;

    let mut links = Vec::new();
    let at = |place: &(f64, f64)| chart.backend_coord(place);
    let value_font = font_of_values(canvas, &at, x, panel);
    let mut notes = Notes { taken: Vec::new(), right_end: at(&(x.high, 0.0)).0 };
    for each in &panel.layers {
        match each {
            Layer::Value(place, _, text, placement) => value(canvas, at(place), text, *placement, value_font)?,
            Layer::Note(place, text) => notes.draw(canvas, at(place), text)?,
            _ => layer(canvas, &at, each)?,
        }
        if let Layer::Link(place, id, tooltip) = each {
            links.push((chart.backend_coord(place), id.as_str(), tooltip.as_str()));
        }
    }
    Ok(links)
}

fn layer<B: DrawingBackend>(canvas: &Canvas<B>, at: &dyn Fn(&(f64, f64)) -> Pixel, layer: &Layer) -> Painted<()> {
    match layer {
        Layer::Band(places, ink) => {
            let lower = places.iter().map(|(x, low, _)| at(&(*x, *low)));
            let upper = places.iter().rev().map(|(x, _, high)| at(&(*x, *high)));
            canvas.area(lower.chain(upper).collect(), *ink, BAND_OPACITY)
        }
        Layer::Line(places, ink, stroke) => canvas.line(places.iter().map(at).collect(), *ink, *stroke),
        Layer::Marks(places, ink, mark) => places.iter().try_for_each(|place| canvas.mark(at(place), *ink, *mark)),
        Layer::Field(one, other, ink, opaque) => canvas.field([at(one), at(other)], *ink, *opaque),
        Layer::Whisker(x, low, high, ink) => {
            let ends = [at(&(*x, *low)), at(&(*x, *high))];
            let bars = ends.map(|end| [canvas.moved(end, -4, 0), canvas.moved(end, 4, 0)]);
            let thin = |line| canvas.root.draw(&PathElement::new(line, canvas.pen(*ink, 1))).map_err(failed);
            bars.into_iter().chain([ends]).filter(|[from, to]| from != to).try_for_each(thin)
        }
        Layer::Label(place, text, ink) => canvas.text(text, at(place), LABEL, *ink, HPos::Center),
        Layer::AtLeast(place, ink) => {
            let arrow = |corners: &[Pixel]| {
                corners.iter().map(|(right, down)| canvas.moved(at(place), *right, *down)).collect()
            };
            canvas.line(arrow(&[(0, 0), (0, -18)]), *ink, Stroke::Solid)?;
            canvas.line(arrow(&[(-4, -13), (0, -18), (4, -13)]), *ink, Stroke::Solid)
        }
        Layer::Dots(places, ink) => places.iter().try_for_each(|place| canvas.dot(at(place), *ink)),
        Layer::Link(..) | Layer::Value(..) | Layer::Note(..) => Ok(()),
    }
}
