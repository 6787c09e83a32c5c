//! Very long times and very small shares, as people read them.

use crate::text::experiment::amounts::short;
use splitbrain_nines::YEAR;

/// The textbook is not computed further than this.
const NINES_MAX: f64 = 15.0;

pub fn time(seconds: f64) -> String {
    const UNITS: [(f64, &str); 6] =
        [(YEAR, "y"), (86_400.0, "d"), (3600.0, "h"), (60.0, "min"), (1.0, "s"), (1e-3, "ms")];
    match UNITS.iter().find(|(size, _)| seconds >= size * 0.9995) {
        Some((size, unit)) => format!("{} {unit}", amount(seconds / size)),
        None if seconds > 0.0 => "<1 ms".to_owned(),
        None => "0".to_owned(),
    }
}

/// Formats an unavailability as time per year.
pub fn downtime(share: f64) -> String {
    time(share * YEAR)
}

pub fn amount(value: f64) -> String {
    if value == 0.0 || (0.001..1e6).contains(&value) { short(value.abs()) } else { format!("{value:.1e}") }
}

pub fn chance(share: f64) -> String {
    if share < 1e-4 { amount(share) } else { format!("{} %", short(share * 100.0)) }
}

pub fn nines(unavailability: f64) -> f64 {
    libm::log10(unavailability).abs().min(NINES_MAX)
}

pub fn nines_in_words(unavailability: f64) -> String {
    match nines(unavailability) {
        NINES_MAX => format!("over {NINES_MAX}"),
        nines => format!("{nines:.2}"),
    }
}
