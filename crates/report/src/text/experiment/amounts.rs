//! Formats measured values for pictures and tables.

use splitbrain_experiment::{ExperimentFile, Unit};

/// From this share on, the distance from 100 % is what matters.
const NEARLY_ALL: f64 = 0.99;
const DECIMALS_MAX: usize = 9;

/// Formats a value for an axis. Values below 1,000 have up to three significant digits and no trailing zeros.
pub fn short(value: f64) -> String {
    let magnitude = value.abs();
    let digits = if magnitude >= 100.0 || magnitude == 0.0 {
        0
    } else if magnitude >= 10.0 {
        1
    } else if magnitude >= 1.0 {
        2
    } else if magnitude >= 0.01 {
        3
    } else {
        5
    };
    let text = format!("{value:.digits$}");
    let text = if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
    let whole = text.trim_start_matches('-');
    // Add commas between groups of three digits.
    if whole.len() > 3 && whole.bytes().all(|byte| byte.is_ascii_digit()) {
        let mut grouped = String::new();
        for (place, digit) in whole.chars().enumerate() {
            if place > 0 && (whole.len() - place).is_multiple_of(3) {
                grouped.push(',');
            }
            grouped.push(digit);
        }
        return if text.starts_with('-') { format!("-{grouped}") } else { grouped };
    }
    text.to_owned()
}

/// Formats a share as a percentage. Close to 100 %, it shows two digits of what is missing, such as `99.982 %`.
pub fn percent(share: f64) -> String {
    if share <= NEARLY_ALL || share >= 1.0 {
        return format!("{} %", short(share * 100.0));
    }

    let (mut decimals, mut missing) = (0, (1.0 - share) * 100.0);
    while missing < 10.0 && decimals < DECIMALS_MAX {
        decimals += 1;
        missing *= 10.0;
    }
    let text = format!("{:.decimals$}", share * 100.0);
    format!("{} %", text.trim_end_matches('0').trim_end_matches('.'))
}

/// Returns the unit in which a plot shows its values, if they have one.
pub fn unit_of(file: &ExperimentFile) -> Option<&str> {
    (file.metric.unit() == Unit::Time).then(|| file.times.as_ref().map_or("ms", |times| times.name.as_str()))
}

/// Formats a value of a plot for a place that names its unit elsewhere. Shares always have their sign.
pub fn bare(file: &ExperimentFile, value: f64) -> String {
    if file.metric.unit() == Unit::Share { percent(value) } else { short(value) }
}

/// Formats a value of a plot with its unit.
pub fn with_unit(file: &ExperimentFile, value: f64) -> String {
    unit_of(file).map_or_else(|| bare(file, value), |unit| format!("{} {unit}", bare(file, value)))
}

#[cfg(test)]
mod tests {
    use super::percent;

    #[test]
    fn shares_close_to_all_keep_their_nines() {
        let shown = [0.8753, 0.99, 0.9929, 0.9982, 0.999, 0.999_998_2, 1.0].map(percent);
        assert_eq!(shown, ["87.5 %", "99 %", "99.29 %", "99.82 %", "99.9 %", "99.99982 %", "100 %"]);
    }
}
