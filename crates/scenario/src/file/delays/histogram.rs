//! One histogram in the text format of Prometheus. Its quantiles are those of `histogram_quantile`.

use splitbrain_core::node::Nanos;

const EXAMPLE: &str = r#"`fsync_seconds_bucket{le="0.002"} 120`"#;

/// The endings of the names of metrics, and their nanoseconds.
const UNITS: [(&str, f64); 6] = [
    ("_seconds", 1e9),
    ("_milliseconds", 1e6),
    ("_ms", 1e6),
    ("_microseconds", 1e3),
    ("_us", 1e3),
    ("_nanoseconds", 1.0),
];

#[derive(Clone, Copy)]
struct Bucket {
    /// Its line, from 1.
    line: usize,
    /// The upper bound, and the number of observations up to it.
    le: f64,
    count: f64,
}

/// A line with a value.
struct Sample<'t> {
    name: &'t str,
    /// Without `le`, each as `name="value"`.
    labels: Vec<String>,
    le: Option<&'t str>,
    value: f64,
}

pub(crate) struct Histogram {
    /// In ascending order, with bounds in nanoseconds. The last bound is infinite.
    buckets: Vec<Bucket>,
}

impl Histogram {
    pub fn parse(text: &str) -> Result<Self, String> {
        let (mut buckets, mut total, mut series) = (Vec::new(), None, None);
        for (line, text) in
            (1..).zip(text.lines().map(str::trim)).filter(|(_, it)| !it.is_empty() && !it.starts_with('#'))
        {
            let wrong = |why: String| format!("line {line}: {why}");
            let unreadable = || wrong(format!("found `{text}`, expected a line such as {EXAMPLE}"));
            let Sample { name, labels, le, value } = Sample::parse(text).ok_or_else(unreadable)?;
            let (metric, part) = name.rsplit_once('_').ok_or_else(unreadable)?;
            // The sum may be `NaN`, and Micrometer adds a gauge with the recent maximum. Neither is used.
            if ["sum", "created", "max"].contains(&part) {
                continue;
            } else if !value.is_finite() || value < 0.0 {
                return Err(unreadable());
            }

            let first = series.get_or_insert_with(|| (metric, labels.clone()));
            if (first.0, &first.1) != (metric, &labels) {
                let [first, second] = [(first.0, &first.1), (metric, &labels)]
                    .map(|(name, labels)| format!("`{name}{{{}}}`", labels.join(",")));
                return Err(wrong(format!("found a second histogram, {second}: keep only the lines of {first}")));
            }
            match (part, le.and_then(|le| le.parse::<f64>().ok()).filter(|le| *le >= 0.0)) {
                ("bucket", Some(le)) => buckets.push(Bucket { line, le, count: value }),
                ("count", _) => total = Some(value),
                _ => return Err(unreadable()),
            }
        }

        buckets.sort_by(|one, other| one.le.total_cmp(&other.le));
        check_counts(&buckets, total)?;

        let metric = series.map_or("", |(metric, _)| metric);
        if metric.replace('_', "").contains("roundtrip") || metric.split('_').any(|it| it == "rtt") {
            return Err(format!(
                "`{metric}` has round trips, but each direction draws its own delay, so halves would lose the tail: \
                 expected one-way delays, or a table in `network.rtt`"
            ));
        }
        let scale = nanos_in_unit(metric)?;
        buckets.iter_mut().for_each(|bucket| bucket.le *= scale);
        Ok(Histogram { buckets })
    }

    /// Says how many observations lie beyond the highest bound, if any do.
    pub fn cut_tail(&self) -> Option<String> {
        let [.., highest, last] = self.buckets[..] else { return None };
        let (beyond, all, bound) = (last.count - highest.count, last.count, Nanos(highest.le as u64));
        (beyond > 0.0).then(|| format!("{beyond} of {all} observations exceed all bounds, and count as {bound}"))
    }

    /// Returns a quantile in nanoseconds. The observations of a bucket are spread evenly over it, and those beyond the
    /// highest bound count as that bound.
    pub fn quantile(&self, share: f64) -> f64 {
        let rank = share * self.buckets[self.buckets.len() - 1].count;
        let place = self.buckets.partition_point(|bucket| bucket.count < rank || bucket.count == 0.0);
        let (from, before) =
            place.checked_sub(1).map_or((0.0, 0.0), |it| (self.buckets[it].le, self.buckets[it].count));

        let Bucket { le, count, .. } = self.buckets[place];
        if le.is_finite() { from + (le - from) * (rank - before) / (count - before) } else { from }
    }
}

/// Finds the signs of a histogram that was cut, edited or pieced together.
fn check_counts(buckets: &[Bucket], total: Option<f64>) -> Result<(), String> {
    for pair in buckets.windows(2) {
        let (lower, Bucket { line, le, count }) = (pair[0], pair[1]);
        if le == lower.le {
            return Err(format!("line {line}: found the bound {le} twice, expected it once"));
        }
        if count < lower.count {
            let why = "because each bucket includes those below it";
            return Err(format!("line {line}: found the count {count}, expected at least {}, {why}", lower.count));
        }
    }

    match *buckets {
        [] => Err(format!("found no bucket, expected lines such as {EXAMPLE}")),
        [.., last] if last.le.is_finite() => {
            Err(r#"it ends too early: expected a last bucket with `le="+Inf"`"#.into())
        }
        [.., Bucket { line, count, .. }] if total.is_some_and(|total| total != count) => {
            Err(format!("line {line}: found the count {count}, expected that of `_count`, {}", total.unwrap_or(count)))
        }
        [.., highest, _] if highest.count > 0.0 => Ok(()),
        _ => Err("no bucket with a finite bound has an observation, expected at least one".to_owned()),
    }
}

fn nanos_in_unit(metric: &str) -> Result<f64, String> {
    let (_, nanos) = UNITS.iter().find(|(ending, _)| metric.ends_with(ending)).ok_or_else(|| {
        format!("the name `{metric}` has no unit: expected one that ends like `{metric}_seconds` or `_milliseconds`")
    })?;
    Ok(*nanos)
}

impl<'t> Sample<'t> {
    /// Reads `name{label="value",…} value`. A timestamp may follow, and an exemplar of OpenMetrics.
    fn parse(line: &'t str) -> Option<Self> {
        let (name, mut rest) = line.split_at(line.find(['{', ' ', '\t'])?);
        let (mut labels, mut le) = (Vec::new(), None);
        if let Some(inside) = rest.trim_start().strip_prefix('{') {
            let mut inside = inside.trim_start();
            while !inside.starts_with('}') {
                let (label, later) = first_label(inside)?;
                let (key, value) = label.split_once('=')?;
                match key.trim() {
                    "le" => le = Some(value.trim().trim_matches('"')),
                    key => labels.push(format!("{key}={}", value.trim())),
                }
                inside = later.trim_start_matches([',', ' ', '\t']);
            }
            rest = &inside[1..];
        }

        let numbers: Vec<f64> = rest
            .split_whitespace()
            .take_while(|word| *word != "#")
            .map(|word| word.parse().ok())
            .collect::<Option<_>>()?;
        let ([value] | [value, _]) = numbers[..] else { return None };
        Some(Sample { name, labels, le, value })
    }
}

/// Splits a text after its first label. The value may have commas and escaped quotes.
fn first_label(text: &str) -> Option<(&str, &str)> {
    let start = text.find('"')? + 1;
    let mut is_escaped = false;
    let is_end = |letter: char| {
        let is_end = letter == '"' && !is_escaped;
        is_escaped = letter == '\\' && !is_escaped;
        is_end
    };
    Some(text.split_at(start + text[start..].find(is_end)? + 1))
}
