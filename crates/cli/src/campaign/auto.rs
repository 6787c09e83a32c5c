//! `--shard auto`: takes the shard from the variables of a scheduler.

use crate::output::Failure;
use splitbrain_results::Shard;

/// Returns the value of an environment variable.
type Environment<'e> = dyn Fn(&str) -> Option<String> + 'e;

/// The variable with the index, the first index, and the variable with the number of all. A CI job may start an array,
/// whose tasks inherit its variables, so GitLab comes last.
const SCHEDULERS: [(&str, u64, Option<&str>); 3] = [
    ("JOB_COMPLETION_INDEX", 0, None),
    ("AWS_BATCH_JOB_ARRAY_INDEX", 0, Some("AWS_BATCH_JOB_ARRAY_SIZE")),
    ("CI_NODE_INDEX", 1, Some("CI_NODE_TOTAL")),
];

const SLURM: &str = "SLURM_ARRAY_TASK_ID";

/// Returns the shard of this process. `shards` is the value of `--shards`.
pub(super) fn shard(environment: &Environment, shards: Option<u32>) -> Result<Shard, Failure> {
    detected(environment, shards.map(u64::from)).map_err(|why| Failure::Bad(format!("--shard auto: {why}")))
}

fn detected(environment: &Environment, shards: Option<u64>) -> Result<Shard, String> {
    let (variable, index, first, count) = match number(environment, SLURM)? {
        Some(task) => of_slurm(environment, task)?,
        None => of_others(environment)?,
    };

    let count = match (count, shards) {
        (Some(count), Some(shards)) if count != shards => {
            return Err(format!("the array has the size {count}, but --shards is {shards}"));
        }
        (Some(count), _) | (None, Some(count)) => count,
        (None, None) => return Err(format!("{variable} does not say how many shards there are: add `--shards N`")),
    };
    match index.checked_sub(first) {
        Some(before) if before < count || count == 0 => Shard::new(before.saturating_add(1), count),
        _ => Err(format!(
            "{variable}: found {index}, expected {first} to {}",
            count.saturating_add(first).saturating_sub(1)
        )),
    }
}

/// The variable that has decided, the index, the first index, and the number of all.
type Found = (&'static str, u64, u64, Option<u64>);

fn of_slurm(environment: &Environment, task: u64) -> Result<Found, String> {
    let needed = |name: &str| number(environment, name)?.ok_or_else(|| format!("{SLURM} is set, but {name} is not"));
    let (least, most, count) =
        (needed("SLURM_ARRAY_TASK_MIN")?, needed("SLURM_ARRAY_TASK_MAX")?, needed("SLURM_ARRAY_TASK_COUNT")?);
    let step = number(environment, "SLURM_ARRAY_TASK_STEP")?.unwrap_or(1).max(1);

    // `--array=3,7,9` has the step 1. It probably repeats some shards of a larger array, whose size is unknown here.
    let is_regular = most.checked_sub(least).map(|span| span / step) == count.checked_sub(1);
    if !is_regular || !(least..=most).contains(&task) || !(task - least).is_multiple_of(step) {
        return Err(format!(
            "task {task} is in an array of {count} tasks from {least} to {most}, which has gaps: use \
             `--shard \"${SLURM}/N\"`"
        ));
    }
    Ok((SLURM, (task - least) / step, 0, Some(count)))
}

fn of_others(environment: &Environment) -> Result<Found, String> {
    for (variable, first, total) in SCHEDULERS {
        if let Some(index) = number(environment, variable)? {
            return Ok((variable, index, first, total.map(|total| number(environment, total)).transpose()?.flatten()));
        }
    }
    let others = SCHEDULERS.map(|(variable, ..)| variable).join(", ");
    Err(format!("this is no task of an array: expected one of the variables {SLURM}, {others}; or use `--shard I/N`"))
}

fn number(environment: &Environment, name: &str) -> Result<Option<u64>, String> {
    let text = environment(name).filter(|text| !text.trim().is_empty());
    text.map(|text| text.trim().parse().map_err(|_| format!("{name}: found `{text}`, expected a whole number")))
        .transpose()
}

#[cfg(test)]
mod tests {
    fn detected(variables: &str, shards: Option<u64>) -> String {
        let variables =
            format!(" {variables}").replace(" S_", " SLURM_ARRAY_TASK_").replace(" A_", " AWS_BATCH_JOB_ARRAY_");
        let value = |name: &str| {
            variables.split(' ').find_map(|pair| Some(pair.strip_prefix(name)?.strip_prefix('=')?.to_owned()))
        };
        super::detected(&value, shards).map_or_else(|why| why, |shard| shard.to_string())
    }

    #[test]
    fn each_scheduler_counts_in_its_own_way() {
        let cases = [
            ("S_ID=1 S_MIN=1 S_MAX=8 S_COUNT=8 S_STEP=1", None, "1/8"),
            ("S_ID=7 S_MIN=0 S_MAX=7 S_COUNT=8", None, "8/8"),
            ("S_ID=20 S_MIN=10 S_MAX=40 S_COUNT=4 S_STEP=10", None, "2/4"),
            ("S_ID=2 S_MIN=1 S_MAX=3 S_COUNT=3 CI_NODE_INDEX=5 CI_NODE_TOTAL=5", None, "2/3"),
            ("JOB_COMPLETION_INDEX=0", Some(4), "1/4"),
            ("A_INDEX=9 A_SIZE=10", None, "10/10"),
            ("A_INDEX=0", Some(2), "1/2"),
            ("CI_NODE_INDEX=1 CI_NODE_TOTAL=5 S_ID=", Some(5), "1/5"),
        ];
        for (variables, shards, shard) in cases {
            assert_eq!(detected(variables, shards), shard, "{variables}");
        }
    }

    #[test]
    fn nothing_is_guessed() {
        let cases = [
            ("S_ID=7 S_MIN=3 S_MAX=9 S_COUNT=3 S_STEP=1", None, "has gaps"),
            ("S_ID=3 S_MIN=3 S_MAX=3 S_COUNT=1", Some(8), "has the size 1, but --shards is 8"),
            ("S_ID=3", None, "SLURM_ARRAY_TASK_MIN is not"),
            ("JOB_COMPLETION_INDEX=0", None, "add `--shards N`"),
            ("JOB_COMPLETION_INDEX=4", Some(4), "found 4, expected 0 to 3"),
            ("CI_NODE_INDEX=0 CI_NODE_TOTAL=2", None, "found 0, expected 1 to 2"),
            ("CI_NODE_INDEX=1 CI_NODE_TOTAL=0", None, "found 0 shards"),
            ("A_INDEX=x", None, "found `x`, expected a whole number"),
            ("CI_NODE_TOTAL=1", None, "no task of an array"),
        ];
        for (variables, shards, why) in cases {
            assert!(detected(variables, shards).contains(why), "{variables}: {}", detected(variables, shards));
        }
    }
}
