//! `--vary` of `sweep` and `chart`: several values of a setting.

use crate::output::Failure;
use splitbrain_experiment::POINTS_MAX;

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

/// Returns the paths with their values. Rejects a grid that is too large before anything is built from it.
pub(crate) fn axes(vary: &[String]) -> Result<Vec<(&str, Vec<String>)>, Failure> {
    let axes = vary.iter().map(|text| axis(text)).collect::<Result<Vec<_>, _>>()?;
    if let Some((_, (path, _))) =
        axes.iter().enumerate().find(|(place, (path, _))| axes[..*place].iter().any(|(other, _)| other == path))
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
    if list.starts_with(|c: char| c.is_ascii_digit()) && list.contains(':') {
        let why = "expected first:last:step in one unit, for 2 to 1,000 rising values, such as `0:0.3:0.05`";
        return Ok((path, range(list).ok_or_else(|| bad(why))?));
    }
    Ok((path, values(list).into_iter().map(str::to_owned).collect()))
}

/// Lists a range such as `10ms:50ms:10ms`. It counts in billionths, so that 0.1 and 0.2 make exactly 0.3.
fn range(text: &str) -> Option<Vec<String>> {
    const ONE: u128 = 1_000_000_000;
    let unit = &text[text.trim_end_matches(|c: char| c.is_alphabetic() || c == '%').len()..];
    let parts = text.split(':').map(|part| {
        let number = part.strip_suffix(unit)?;
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        format!("{whole}{fraction:0<9}").parse::<u128>().ok().filter(|_| fraction.len() <= 9)
    });
    let [first, last, step] = parts.collect::<Option<Vec<_>>>()?[..] else { return None };
    let steps = last.checked_sub(first)?.checked_div(step).filter(|steps| (1..1000).contains(steps))?;
    let decimals = (0..=steps).map(|k| first + k * step).map(|value| format!("{}.{:09}", value / ONE, value % ONE));
    Some(decimals.map(|text| format!("{}{unit}", text.trim_end_matches('0').trim_end_matches('.'))).collect())
}

/// Splits a list at its commas, except for those inside brackets and quotes.
fn values(list: &str) -> Vec<&str> {
    let (mut depth, mut quoted, mut from, mut values) = (0_i32, false, 0, Vec::new());
    for (place, c) in list.char_indices() {
        match c {
            '"' => quoted = !quoted,
            '[' | '{' if !quoted => depth += 1,
            ']' | '}' if !quoted => depth -= 1,
            ',' if !quoted && depth == 0 => {
                values.push(&list[from..place]);
                from = place + 1;
            }
            _ => {}
        }
    }
    values.push(&list[from..]);
    values
}

#[cfg(test)]
mod tests {
    use super::{combinations, range};

    #[test]
    fn a_range_includes_its_end_exactly() {
        assert_eq!(range("0:0.3:0.1").unwrap(), ["0", "0.1", "0.2", "0.3"]);
        assert_eq!(range("10ms:35ms:10ms").unwrap(), ["10ms", "20ms", "30ms"]);
        for wrong in ["0:1", "0:1:0", "2:1:1", "0:1:0.000001", "1ms:1s:1ms", "1:2:x"] {
            assert_eq!(range(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn every_combination_occurs_once() {
        let vary = ["nodes=3,5".to_owned(), r#"config.voters=["n1","n2"],["n1"]"#.to_owned()];
        let all = combinations(&vary).ok().unwrap();
        assert_eq!(all.len(), 4);
        assert_eq!(all[1], ["nodes=3", r#"config.voters=["n1"]"#]);
        assert!(combinations(&["nodes".to_owned()]).is_err() && combinations(&["=1".to_owned()]).is_err());
    }
}
