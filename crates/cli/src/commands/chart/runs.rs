//! `chart --runs`: the scenario of every run, so that anyone can repeat it and recompute the chart.

use crate::shared::output::Failure;
use crate::shared::write::{NewFile, write_files};
use splitbrain_experiment::Experiment;
use splitbrain_report::measured::field;
use std::path::Path;

/// Writes one file for each point and seed, and `runs.csv`, whose first columns are those of the chart's CSV. A plot
/// with scenarios of its own gets the folder `plot-N`.
pub(super) fn write(experiment: &Experiment, folder: &Path) -> Result<(), Failure> {
    write_plot(experiment, folder)?;
    let mut others = (1..).zip(experiment.plots()).filter(|(_, plot)| !plot.shares_runs_with(experiment));
    others.try_for_each(|(number, plot): (u32, _)| write_plot(plot, &folder.join(format!("plot-{number}"))))
}

fn write_plot(experiment: &Experiment, folder: &Path) -> Result<(), Failure> {
    let mut index = "name,x,y,seed,file\n".to_owned();
    for (number, point) in (1..).zip(&experiment.points) {
        let place = [&experiment.file.series[point.series].name, &experiment.xs[point.x].1, &experiment.ys[point.y].1];
        let place = place.map(|text| field(text)).join(",");

        for seed in experiment.file.seeds.all() {
            let scenario = experiment.scenario_of_run(point, seed).map_err(Failure::Bad)?;
            let name = format!("point-{number}-seed-{seed}.json");
            write_files(&[NewFile::data(folder.join(&name), &format!("{scenario:#}\n"))])?;
            index += &format!("{place},{seed},{name}\n");
        }
    }
    write_files(&[NewFile::data(folder.join("runs.csv"), &index)])
}
