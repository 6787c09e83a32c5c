//! `chart --runs`: the scenario of every run, so that anyone can repeat it and recompute the chart.

use crate::shared::chart_files::write_run;
use crate::shared::output::Failure;
use crate::shared::write::{Destination, Format, Kind, claim, write_files};
use splitbrain_experiment::Experiment;
use splitbrain_report::files::csv::Csv;
use std::path::Path;

/// One file for each point and seed, and `runs.csv`, whose first columns are those of the chart's CSV. A plot with
/// scenarios of its own gets the folder `plot-N`.
pub(super) struct Runs<'e>(Vec<Plot<'e>>);

struct Plot<'e> {
    experiment: &'e Experiment,
    index: Destination,
    /// For each point, the file of each seed.
    runs: Vec<Vec<Destination>>,
}

impl<'e> Runs<'e> {
    pub fn claim(experiment: &'e Experiment, folder: &Path) -> Result<Self, Failure> {
        claim(folder, Kind::Folder)?;
        let mut plots = vec![Plot::claim(experiment, folder)?];
        for (number, plot) in (1_u32..).zip(experiment.plots()) {
            if !plot.shares_runs_with(experiment) {
                plots.push(Plot::claim(plot, &folder.join(format!("plot-{number}")))?);
            }
        }
        Ok(Runs(plots))
    }

    pub fn write(&self) -> Result<(), Failure> {
        self.0.iter().try_for_each(Plot::write)
    }
}

impl<'e> Plot<'e> {
    fn claim(experiment: &'e Experiment, folder: &Path) -> Result<Self, Failure> {
        let mut runs = Vec::new();
        for number in 1..=experiment.points.len() {
            let file = |seed| claim(folder.join(format!("point-{number}-seed-{seed}.json")), Format::MeasuredRun);
            runs.push(experiment.file.seeds.all().map(file).collect::<Result<_, _>>()?);
        }
        Ok(Plot { experiment, index: claim(folder.join("runs.csv"), Format::Table)?, runs })
    }

    fn write(&self) -> Result<(), Failure> {
        let experiment = self.experiment;
        let mut index = Csv::new(["name", "x", "y", "seed", "file"]);
        for (point, files) in experiment.points.iter().zip(&self.runs) {
            let [series, x, y] =
                [&experiment.file.series[point.series].name, &experiment.xs[point.x].1, &experiment.ys[point.y].1];

            for (seed, file) in experiment.file.seeds.all().zip(files) {
                write_run(file, experiment.scenario_of_run(point, seed).map_err(Failure::Bad)?)?;
                let name = file.path().file_name().unwrap_or_default().display();
                index.row([series, x, y, &seed.to_string(), &name.to_string()]);
            }
        }
        write_files(&[self.index.data(&index.finish())])
    }
}
