//! `--shard auto`: takes the shard from the variables of a scheduler.

use crate::Shard;

/// Returns the value of an environment variable.
type Environment<'e> = dyn Fn(&str) -> Option<String> + 'e;

/// The variables with which a scheduler describes a task.
struct Scheduler {
    index: &'static str,
    first_index: u64,
    count: Option<&'static str>,
}

/// A CI job may start an array, whose tasks inherit its variables, so GitLab comes last.
const SCHEDULERS: [Scheduler; 3] = [
    Scheduler { index: "JOB_COMPLETION_INDEX", first_index: 0, count: None },
    Scheduler { index: "AWS_BATCH_JOB_ARRAY_INDEX", first_index: 0, count: Some("AWS_BATCH_JOB_ARRAY_SIZE") },
    Scheduler { index: "CI_NODE_INDEX", first_index: 1, count: Some("CI_NODE_TOTAL") },
];

const SLURM: &str = "SLURM_ARRAY_TASK_ID";

/// Returns the shard of this process. `shards` is the value of `--shards`.
pub fn shard_of_task(shards: Option<u32>) -> Result<Shard, String> {
    detected(&|name| std::env::var(name).ok(), shards.map(u64::from)).map_err(|why| format!("--shard auto: {why}"))
}

fn detected(environment: &Environment, shards: Option<u64>) -> Result<Shard, String> {
    if let Some(task) = number(environment, SLURM)? {
        return of_slurm(environment, task, shards);
    }

    for Scheduler { index: variable, first_index, count } in SCHEDULERS {
        let Some(index) = number(environment, variable)? else { continue };
        let size = count.map_or(Ok(None), |name| number(environment, name))?;
        let count = agreed_count(variable, size, shards)?;

        // `Shard::new` has the better error for an empty array.
        let last_index = count.saturating_add(first_index).saturating_sub(1);
        if index < first_index || (index > last_index && count > 0) {
            return Err(format!("{variable}: found {index}, expected {first_index} to {last_index}"));
        }
        return Shard::new((index - first_index).saturating_add(1), count);
    }

    let others = SCHEDULERS.map(|scheduler| scheduler.index).join(", ");
    Err(format!("this is no task of an array: expected one of the variables {SLURM}, {others}; or use `--shard I/N`"))
}

/// Returns the number of shards from the size of the array, from `--shards`, or from both if they agree.
fn agreed_count(variable: &str, size: Option<u64>, shards: Option<u64>) -> Result<u64, String> {
    match (size, shards) {
        (Some(size), Some(shards)) if size != shards => {
            Err(format!("the array has the size {size}, but --shards is {shards}"))
        }
        (Some(count), _) | (None, Some(count)) => Ok(count),
        (None, None) => Err(format!("{variable} does not say how many shards there are: add `--shards N`")),
    }
}

fn of_slurm(environment: &Environment, task: u64, shards: Option<u64>) -> Result<Shard, String> {
    let needed = |name: &str| number(environment, name)?.ok_or_else(|| format!("{SLURM} is set, but {name} is not"));
    let least = needed("SLURM_ARRAY_TASK_MIN")?;
    let most = needed("SLURM_ARRAY_TASK_MAX")?;
    let count = needed("SLURM_ARRAY_TASK_COUNT")?;
    let step = number(environment, "SLURM_ARRAY_TASK_STEP")?.unwrap_or(1).max(1);

    // `--array=3,7,9` has the step 1. It probably repeats some shards of a larger array, whose size is unknown here.
    let is_regular = most.checked_sub(least).map(|span| span / step) == count.checked_sub(1);
    if !is_regular || !(least..=most).contains(&task) || !(task - least).is_multiple_of(step) {
        return Err(format!(
            "task {task} is in an array of {count} tasks from {least} to {most}, which has gaps: use \
             `--shard \"${SLURM}/N\"`"
        ));
    }
    Shard::new((task - least) / step + 1, agreed_count(SLURM, Some(count), shards)?)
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
