//! The files of a measurement: a chart in its three formats, and the scenarios of single runs.

use crate::shared::output::Failure;
use crate::shared::provenance::stamped;
use crate::shared::write::{Destination, Format, claim, write_files};
use serde_json::Value;
use splitbrain_report::chart::Files;
use splitbrain_report::files::scenario;
use std::path::{Path, PathBuf};

pub(crate) struct ChartFiles {
    svg: Destination,
    png: Destination,
    csv: Destination,
}

impl ChartFiles {
    pub fn claim(folder: &Path, stem: &str) -> Result<ChartFiles, Failure> {
        let file = |extension: &str, format| claim(folder.join(format!("{stem}.{extension}")), format);
        Ok(ChartFiles {
            svg: file("svg", Format::Svg)?,
            png: file("png", Format::Png)?,
            csv: file("csv", Format::Table)?,
        })
    }

    /// Writes a chart, and returns its paths.
    pub fn write(&self, chart: &Files) -> Result<Vec<PathBuf>, Failure> {
        let ChartFiles { svg, png, csv } = self;
        write_files(&[svg.bytes(chart.svg.as_bytes()), png.bytes(&chart.png), csv.bytes(chart.csv.as_bytes())])?;
        Ok([svg, png, csv].map(|file| file.path().to_owned()).into())
    }
}

/// Writes the scenario that repeats one run of a measurement.
pub(crate) fn write_run(file: &Destination, scenario: Value) -> Result<(), Failure> {
    write_files(&[file.data(&scenario::text(&stamped(scenario)))])
}
