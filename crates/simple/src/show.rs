//! Adds the steps of a run to a failure.

use crate::Failure;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_scenario::{Finished, Prepared};

/// The maximum number of lines about steps. The page has all of them.
const LINES_MAX: usize = 200;

/// A recorded run that shows a failure.
pub(crate) struct Shown<'s> {
    pub ready: &'s Prepared,
    pub finished: Finished,
    /// The number of lines at the end of the schedule that can repeat forever, if the search has found a stall.
    pub cycle: Option<usize>,
}

pub(crate) fn show(shown: &Shown, failure: &mut Failure) {
    let Some(recording) = &shown.finished.recording else { return };
    let mut lines = steps(shown, recording, failure);
    let hidden = lines.len().saturating_sub(LINES_MAX);
    if hidden > 0 {
        lines.splice(..hidden, [format!("      {hidden} earlier lines are not shown")]);
    }
    lines.extend(shown.cycle.map(|length| match length {
        0 => "      then nothing changes any more".to_owned(),
        1 => "      the last step repeats forever".to_owned(),
        _ => format!("      the last {length} steps repeat forever"),
    }));
    failure.steps = lines;
    failure.story = recording.story.lines().into_iter().map(|sentence| sentence.text.to_string()).collect();

    #[cfg(feature = "pages")]
    match crate::page::write(shown, recording, failure) {
        Ok(path) => failure.page = Some(path),
        Err(why) => failure.page_error = Some(why),
    }
}

/// Describes the steps with the states that they lead to. A run that is not a schedule loses its repetitions.
#[cfg(feature = "pages")]
fn steps(Shown { ready, finished, .. }: &Shown, recording: &Recording, failure: &Failure) -> Vec<String> {
    use splitbrain_explain::explanation::Explanation;
    use splitbrain_report::text::schedule::{story, story_of};
    use splitbrain_report::text::steps::about_cycle;

    let file = &ready.scenario().file;
    if file.schedule.is_some() {
        return story(recording, file.nodes);
    }
    let explanation = Explanation::by_condensing(finished, recording, &failure.kind.to_string());
    let mut lines = story_of(&explanation.lines(recording), file.nodes);
    if let Some(cycle) = explanation.lines_of_cycle(recording) {
        lines.push(format!("      {}", about_cycle(&explanation)));
        lines.extend(story_of(&cycle, file.nodes));
    }
    lines
}

/// Lists the steps as the lines of a schedule.
#[cfg(not(feature = "pages"))]
fn steps(shown: &Shown, recording: &Recording, _: &Failure) -> Vec<String> {
    let lines = splitbrain_engine::run::schedule::of_recording(recording, shown.ready.scenario().file.nodes);
    lines.iter().map(|line| format!("      {line}")).collect()
}
