//! Everything that `chart` writes.

use super::input::Input;
use super::runs::Runs;
use crate::args::ChartArgs;
use crate::shared::chart_files::ChartFiles;
use crate::shared::output::Failure;
use crate::shared::write::{Destination, Format, Kind, claim};
use std::path::Path;

pub(super) struct Outputs<'i> {
    /// One for each experiment.
    pub charts: Vec<Chart>,
    pub page: Option<Destination>,
    pub saved: Option<Destination>,
    pub runs: Option<Runs<'i>>,
}

pub(super) struct Chart {
    pub files: ChartFiles,
    /// The samples, until the chart is written.
    pub checkpoint: Destination,
    /// The scenario of a run that stops the chart.
    pub failed: Destination,
}

impl<'i> Outputs<'i> {
    pub fn claim(inputs: &'i [Input], args: &ChartArgs, folder: &Path) -> Result<Self, Failure> {
        claim(folder, Kind::Folder)?;
        let mut outputs = Outputs { charts: Vec::new(), page: None, saved: None, runs: None };
        for Input { stem, .. } in inputs {
            outputs.charts.push(Chart {
                files: ChartFiles::claim(folder, stem)?,
                checkpoint: claim(folder.join(format!(".{stem}.partial")), Format::Checkpoint)?,
                failed: claim(folder.join(format!("{stem}.failed.json")), Format::MeasuredRun)?,
            });
        }

        if args.html {
            outputs.page = Some(claim(folder.join("index.html"), Format::Gallery)?);
        }
        if let Some(path) = &args.save {
            outputs.saved = Some(claim(path, Kind::template(&inputs[0].text))?);
        }
        if let Some(folder) = &args.runs {
            outputs.runs = Some(Runs::claim(&inputs[0].experiment, folder)?);
        }
        Ok(outputs)
    }
}
