//! Reads text that comes without data: values as a trace writes them, and the sentences of users' own checks.

/// Returns the names, numbers and words in a text.
pub fn names_in(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|c: char| !c.is_alphanumeric() && !"#-_.".contains(c));
    words.map(|word| word.trim_end_matches('.')).filter(|word| !word.is_empty())
}

/// Returns the first clause of a sentence. Words with digits and everything in brackets become `_`.
pub fn first_clause(sentence: &str) -> String {
    let mut words: Vec<&str> = Vec::new();
    let mut depth = 0_i32;
    for word in sentence.split_whitespace() {
        let inside = depth > 0;
        depth += word.matches(['[', '(', '{']).count() as i32 - word.matches([']', ')', '}']).count() as i32;
        let is_name = inside || depth > 0 || word.contains(|c: char| c.is_ascii_digit() || "[({`".contains(c));
        let next = if is_name { "_" } else { word.trim_end_matches([':', ';', ',']) };
        if next != "_" || words.last() != Some(&"_") {
            words.push(next);
        }
        if depth <= 0 && word.ends_with([':', ';', ',']) {
            break;
        }
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_details_do_not_matter() {
        assert_eq!(first_clause("n2 voted twice in t2: for n1 and for n4"), "_ voted twice in _");
        assert_eq!(first_clause("n3 accepted [t3 c2#1 put k2 6] at i3, but [t1 noop] is chosen"), "_ accepted _ at _");
        assert_ne!(first_clause("n2 leads t4, but it lacks i1"), first_clause("n3 accepted [t3 noop] at i3, but"));
    }
}
