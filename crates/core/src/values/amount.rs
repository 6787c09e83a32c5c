//! Reads amounts with a unit, such as `1.5s` or `64 kB`, without rounding.

/// Splits a text into its first number, the unit after that, and the rest. The number and the unit may be empty.
pub fn split_amount(text: &str) -> (&str, &str, &str) {
    let text = text.trim_start_matches(' ');
    let (number, rest) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len()));
    let rest = rest.trim_start_matches(' ');
    let (unit, rest) = rest.split_at(rest.find(|c: char| !c.is_alphabetic()).unwrap_or(rest.len()));
    (number, unit, rest.trim_start_matches(' '))
}

/// The reason why a number with a unit is not a whole amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BadAmount {
    /// It is not a decimal number.
    Malformed,
    /// It contains a fraction of the smallest unit.
    TooFine,
    /// It does not fit into 64 bits.
    TooLarge,
}

/// Multiplies a decimal number such as `1.5` by the size of its unit.
///
/// # Errors
/// Returns the reason if the product is not a `u64`.
pub fn scaled(number: &str, size: u64) -> Result<u64, BadAmount> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let is_digit = |c: char| c.is_ascii_digit();
    if !number.ends_with(is_digit) || !whole.chars().chain(fraction.chars()).all(is_digit) {
        return Err(BadAmount::Malformed);
    }

    let fraction = fraction.trim_end_matches('0');
    let scale = 10_u64.checked_pow(u32::try_from(fraction.len()).unwrap_or(u32::MAX)).ok_or(BadAmount::TooFine)?;
    let parts = fraction.parse::<u128>().unwrap_or(0) * u128::from(size);
    if !parts.is_multiple_of(scale.into()) {
        return Err(BadAmount::TooFine);
    }

    let whole: u64 = format!("0{whole}").parse().map_err(|_| BadAmount::TooLarge)?;
    u64::try_from(u128::from(whole) * u128::from(size) + parts / u128::from(scale)).map_err(|_| BadAmount::TooLarge)
}
