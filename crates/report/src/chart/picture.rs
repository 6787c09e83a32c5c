//! A chart as plain data. All positions are in the coordinates of the axes. The files that create a picture make all
//! decisions; `paint.rs` only draws it.

/// A colour as red, green and blue, each from 0 to 255.
pub type Colour = (u8, u8, u8);

/// The colours of the series. They differ in lightness and between blue and yellow, which people with deuteranopia see.
pub const PALETTE: [Colour; 7] =
    [(0, 100, 220), (235, 160, 0), (0, 85, 70), (120, 195, 255), (215, 130, 150), (70, 0, 120), (150, 100, 0)];
/// The colour of texts, and of laws that several series share.
pub const LAW: Colour = (20, 20, 20);
/// The colour of claims that must be refuted. No series has this red.
pub const CLAIM: Colour = (200, 0, 30);
/// The colour of the box around warnings.
pub const WARNING: Colour = PALETTE[1];
pub const PAPER: Colour = (255, 255, 255);
pub const FAINT: Colour = (100, 100, 100);
pub const GRID: Colour = (222, 222, 222);
/// The colour of bars that belong to no entry of the legend.
pub const PLAIN: Colour = (0, 165, 165);
/// In percent.
pub const BAND_OPACITY: u8 = 16;
/// The colours that change on dark paper, each with its replacement.
pub const IN_THE_DARK: [(Colour, Colour); 8] = [
    (PAPER, (18, 18, 18)),
    (LAW, (235, 235, 235)),
    (FAINT, (165, 165, 165)),
    (GRID, (60, 60, 60)),
    (CLAIM, (255, 90, 90)),
    (PALETTE[0], (40, 120, 255)),
    (PALETTE[2], (190, 250, 200)),
    (PALETTE[5], (135, 85, 155)),
];

/// The shape of a point. Each series has its own, so the chart is readable without colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// A filled circle.
    Disc,
    /// A triangle that points upwards.
    Triangle,
    /// A square.
    Square,
    /// A square rotated by 45 degrees.
    Diamond,
    /// A horizontal and a vertical line.
    Plus,
    /// Two diagonal lines.
    Cross,
    /// An empty circle.
    Ring,
}

/// The marks of the series, in order.
pub const MARKS: [Mark; 7] =
    [Mark::Disc, Mark::Triangle, Mark::Square, Mark::Diamond, Mark::Plus, Mark::Cross, Mark::Ring];

/// The style of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stroke {
    /// For measured values.
    Solid,
    /// For laws.
    Dashed,
    /// For the first claim that must be refuted.
    Dotted,
    /// For further claims: dotted, with wider gaps.
    Sparse,
}

/// An element of a chart. Later elements cover earlier ones.
#[derive(Clone, Debug, PartialEq)]
pub enum Layer {
    /// A filled area between two lines, with x, the lower y and the upper y of each point.
    Band(Vec<(f64, f64, f64)>, Colour),
    /// A line through these points.
    Line(Vec<(f64, f64)>, Colour, Stroke),
    /// A mark at each of these points.
    Marks(Vec<(f64, f64)>, Colour, Mark),
    /// A filled rectangle between two opposite corners, with its opacity in percent.
    Field((f64, f64), (f64, f64), Colour, u8),
    /// A vertical interval with a bar at each end: x, the lower y and the upper y.
    Whisker(f64, f64, f64, Colour),
    /// A text centred at a point.
    Label((f64, f64), String, Colour),
    /// A number that must fit into a width along the x axis. It shrinks, or turns upright, if it does not.
    Value((f64, f64), f64, String, Placement),
    /// A text that begins at a point, or ends there if the plot ends first. It moves down to avoid earlier notes, and
    /// is left out if there is no room.
    Note((f64, f64), String),
    /// A small dot at each of these points.
    Dots(Vec<(f64, f64)>, Colour),
    /// A sign above a point, which says that its value is a lower bound.
    AtLeast((f64, f64), Colour),
    /// A link at a point, with the id of its target in the page and a tooltip. Only an SVG has it.
    Link((f64, f64), String, String),
}

/// Where a value stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placement {
    /// Above its point, as on a bar.
    Above,
    /// Around its point, in a colour that suits the field behind it.
    Inside(Colour),
}

/// The texts around the plots, apart from the title and the legend.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Texts {
    /// The lines below the title. The first one says what has run.
    pub subtitles: Vec<String>,
    /// The sentences in a box below the plots.
    pub warnings: Vec<String>,
    /// The method, the statistics and the command. Only the metadata of the files have them.
    pub details: Vec<String>,
}

impl Texts {
    fn with_texts(&self, change: &dyn Fn(&str) -> String) -> Texts {
        let all = |texts: &[String]| texts.iter().map(|text| change(text)).collect();
        Texts { subtitles: all(&self.subtitles), warnings: all(&self.warnings), details: all(&self.details) }
    }

    /// Returns all of them as the description of a file.
    pub fn description(&self) -> String {
        [&self.subtitles[..], &self.warnings, &self.details].concat().join(" · ")
    }
}

/// An entry of the legend.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// The name of the series or law.
    pub name: String,
    /// The colour of the sample.
    pub colour: Colour,
    /// The style of the sample.
    pub sample: Look,
}

/// The style of a sample in the legend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    /// A line, optionally with a mark.
    Line(Stroke, Option<Mark>),
    /// A filled rectangle, with its opacity in percent.
    Field(u8),
    /// A small dot.
    Dot,
    /// A vertical interval.
    Whisker,
    /// The sign of a lower bound.
    AtLeast,
    /// No sample.
    Blank,
}

/// An axis with its range and its ticks. On a logarithmic axis, all positions are logarithms.
#[derive(Clone, Debug, PartialEq)]
pub struct Ruler {
    /// The name and the unit.
    pub title: String,
    /// The lower end.
    pub low: f64,
    /// The upper end.
    pub high: f64,
    /// The positions and labels of the ticks.
    pub ticks: Vec<(f64, String)>,
}

/// A plot with its own y axis.
#[derive(Clone, Debug, PartialEq)]
pub struct Panel {
    /// The y axis.
    pub y: Ruler,
    /// The elements of the plot, from back to front.
    pub layers: Vec<Layer>,
}

/// A complete chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// The question that the chart answers.
    pub title: String,
    /// The x axis that all panels share, from top to bottom. If each panel has its own, they form a grid.
    pub x: Vec<Ruler>,
    /// The panels.
    pub panels: Vec<Panel>,
    /// The entries of the legend, in order.
    pub legend: Vec<Entry>,
    /// The other texts.
    pub texts: Texts,
}

impl Picture {
    /// Creates a picture whose panels share the x axis. It has no further texts yet.
    pub fn stacked(title: &str, x: Ruler, panels: Vec<Panel>, legend: Vec<Entry>) -> Picture {
        Picture { title: title.to_owned(), x: vec![x], panels, legend, texts: Texts::default() }
    }

    /// Adds the intervals and the lower bounds of the panels to the legend. `confidence` is such as `95 %`.
    pub fn explain_marks(&mut self, confidence: &str) {
        let interval = format!("{confidence} confidence interval");
        for layer in self.panels.iter().flat_map(|panel| &panel.layers) {
            let (name, colour, sample) = match layer {
                Layer::Band(_, colour) => (interval.as_str(), *colour, Look::Field(BAND_OPACITY)),
                Layer::Whisker(..) => (interval.as_str(), LAW, Look::Whisker),
                Layer::AtLeast(..) => ("at least this much", LAW, Look::AtLeast),
                _ => continue,
            };
            if self.legend.iter().all(|entry| entry.name != name) {
                self.legend.push(Entry { name: name.to_owned(), colour, sample });
            }
        }
    }

    /// Returns the same picture with `change` applied to every text.
    pub fn with_texts(&self, change: &dyn Fn(&str) -> String) -> Picture {
        let Picture { title, x, panels, legend, texts } = self;
        let entry =
            |Entry { name, colour, sample }: &Entry| Entry { name: change(name), colour: *colour, sample: *sample };
        Picture {
            title: change(title),
            x: x.iter().map(|ruler| ruler.with_texts(change)).collect(),
            panels: panels.iter().map(|panel| panel.with_texts(change)).collect(),
            legend: legend.iter().map(entry).collect(),
            texts: texts.with_texts(change),
        }
    }
}

impl Ruler {
    fn with_texts(&self, change: &dyn Fn(&str) -> String) -> Ruler {
        let Ruler { title, low, high, ticks } = self;
        let ticks = ticks.iter().map(|(place, text)| (*place, change(text))).collect();
        Ruler { title: change(title), low: *low, high: *high, ticks }
    }
}

impl Panel {
    fn with_texts(&self, change: &dyn Fn(&str) -> String) -> Panel {
        let layer = |layer: &Layer| match layer {
            Layer::Label(place, text, colour) => Layer::Label(*place, change(text), *colour),
            Layer::Link(place, id, text) => Layer::Link(*place, id.clone(), change(text)),
            Layer::Value(place, width, text, placement) => Layer::Value(*place, *width, change(text), *placement),
            Layer::Note(place, text) => Layer::Note(*place, change(text)),
            Layer::AtLeast(..)
            | Layer::Dots(..)
            | Layer::Band(..)
            | Layer::Line(..)
            | Layer::Marks(..)
            | Layer::Field(..)
            | Layer::Whisker(..) => layer.clone(),
        };
        Panel { y: self.y.with_texts(change), layers: self.layers.iter().map(layer).collect() }
    }
}
