//! `--vary` of `sweep` and `chart`: several values of a setting.

use crate::shared::output::Failure;
use splitbrain_experiment::{POINTS_MAX, Varied, listed_values};
use splitbrain_scenario::{full_path, value_of_text};

/// Returns the overrides of all combinations of values. Each element of `vary` has the form `path=value,value,…`.
pub(crate) fn combinations(vary: &[String]) -> Result<Vec<Vec<String>>, Failure> {
    let mut all = vec![Vec::new()];
    for (path, values) in axes(vary)? {
        let overrides: Vec<String> = values.iter().map(|value| format!("{path}={value}")).collect();
        let extend = |before: &Vec<String>| {
            let with = |last: &String| before.iter().cloned().chain([last.clone()]).collect();
            overrides.iter().map(with).collect::<Vec<_>>()
        };
        all = all.iter().flat_map(extend).collect();
    }
    Ok(all)
}

/// Returns the paths in their usual form, with their values.
pub(crate) fn varied(vary: &[String]) -> Result<Vec<Varied>, Failure> {
    let varied = |(path, texts): (&str, Vec<String>)| {
        let path = full_path(path);
        Varied { values: texts.iter().map(|text| value_of_text(&path, text)).collect(), path }
    };
    Ok(axes(vary)?.into_iter().map(varied).collect())
}

/// Returns the paths with their values. Rejects a grid that is too large before anything is built from it.
fn axes(vary: &[String]) -> Result<Vec<(&str, Vec<String>)>, Failure> {
    let axes = vary.iter().map(|text| axis(text)).collect::<Result<Vec<_>, _>>()?;
    if let Some((_, (path, _))) = axes
        .iter()
        .enumerate()
        .find(|(place, (path, _))| axes[..*place].iter().any(|(other, _)| full_path(other) == full_path(path)))
    {
        return Err(Failure::Bad(format!("--vary: `{path}` is varied twice: list all its values in one --vary")));
    }
    let count = axes.iter().fold(1_u128, |count, (_, values)| count.saturating_mul(values.len() as u128));
    if count > POINTS_MAX as u128 {
        return Err(Failure::Bad(format!("--vary: found {count} combinations, expected at most {POINTS_MAX}")));
    }
    Ok(axes)
}

/// Returns the path and the values of `path=value,value,…` or `path=first:last:step`.
fn axis(text: &str) -> Result<(&str, Vec<String>), Failure> {
    let bad = |why: &str| Failure::Bad(format!("--vary: `{text}`: {why}"));
    let Some((path, list)) = text.split_once('=').filter(|(path, list)| !path.is_empty() && !list.is_empty()) else {
        return Err(bad("expected a path and its values, such as `loss=0,0.01,0.1`"));
    };
    Ok((path, listed_values(list).map_err(bad)?))
}

#[cfg(test)]
mod tests {
    use super::combinations;

    #[test]
    fn every_combination_occurs_once() {
        let vary = ["nodes=3,5".to_owned(), r#"config.voters=["n1","n2"],["n1"]"#.to_owned()];
        let all = combinations(&vary).ok().unwrap();
        assert_eq!(all.len(), 4);
        assert_eq!(all[1], ["nodes=3", r#"config.voters=["n1"]"#]);
        assert!(combinations(&["nodes".to_owned()]).is_err() && combinations(&["=1".to_owned()]).is_err());
    }
}
