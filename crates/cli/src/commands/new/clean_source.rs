//! Removes the marks of planted bugs from the source of a protocol.
//!
//! The source is formatted by rustfmt, so indentation shows where a statement ends.

use splitbrain_registry::{Source, SourceFile};

/// The beginnings of the statements that a copy lacks. `splitbrain_core::marks` defines the first.
const MARKS: [&str; 2] = ["planted!(", "use splitbrain_core::marks"];

/// The paths of the inner crates, each with the path under which the crate `splitbrain` exports it.
const PATHS: [(&str, &str); 5] = [
    ("splitbrain_core::programs::", "splitbrain::node::"),
    ("splitbrain_core::", "splitbrain::"),
    ("splitbrain_families::", "splitbrain::spec::"),
    ("splitbrain_parts::", "splitbrain::parts::"),
    ("crate::families::", "splitbrain::spec::"),
];

/// Returns the text of a file for a crate that depends only on `splitbrain`.
pub(super) fn clean(file: &SourceFile, source: &Source) -> String {
    let mut text = without(file.text, |line| {
        MARKS.iter().any(|mark| line.starts_with(mark)) || needs_absent_module(line, file, source)
    });
    for (inner, exported) in PATHS {
        text = text.replace(inner, exported);
    }
    with_sorted_imports(&with_sorted_imports(&text, ""), "    ")
}

/// Returns whether a line declares or imports a module that the copy lacks, such as `mistakes`.
fn needs_absent_module(line: &str, file: &SourceFile, source: &Source) -> bool {
    let folder = file.path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let is_absent = |module: &str| {
        let paths = [format!("{folder}/{module}.rs"), format!("{folder}/{module}/mod.rs")];
        module != "bugs" && !source.files.iter().any(|file| paths.iter().any(|path| path == file.path))
    };

    match line.split([' ', ':', ';']).filter(|word| !word.is_empty()).collect::<Vec<_>>()[..] {
        ["mod", module] | ["pub" | "pub(crate)", "mod", module] | ["pub" | "pub(crate)", "use", module, ..] => {
            is_absent(module)
        }
        ["use", "crate", _, "mistakes"] => true,
        _ => false,
    }
}

/// Removes each statement whose first line, without its indentation, satisfies `is_removed`.
fn without(text: &str, is_removed: impl Fn(&str) -> bool) -> String {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let mut kept: Vec<String> = Vec::new();
    let mut lines = text.lines().peekable();

    while let Some(line) = lines.next() {
        if !is_removed(line.trim_start()) {
            push_tidily(&mut kept, line);
            continue;
        }

        // The statement continues with the deeper lines, and with the line that closes its brackets.
        let closes = |next: &str| depth(next) == depth(line) && next.trim_start().starts_with(['}', ']', ')']);
        while lines.next_if(|next| depth(next) > depth(line) || closes(next)).is_some() {}
    }
    kept.into_iter().map(|line| line + "\n").collect()
}

/// Adds a line, and closes the gaps that removed statements have left before it.
fn push_tidily(kept: &mut Vec<String>, line: &str) {
    let (code, previous) = (line.trim_start(), kept.last().map_or("", |previous| previous.trim_start()));
    if code.is_empty() && (previous.is_empty() || previous.ends_with('{')) {
        return;
    }

    // A function has named its result only for the marks.
    let value = previous.strip_prefix(&format!("let {code} = ")).and_then(|value| value.strip_suffix(';'));
    let line = value.map_or_else(|| line.to_owned(), |value| line.replacen(code, value, 1));
    if value.is_some() || previous.is_empty() && code == "}" {
        kept.pop();
    }
    kept.push(line);
}

/// Sorts the first block of imports with this indentation, whose paths have changed.
fn with_sorted_imports(text: &str, indentation: &str) -> String {
    let (start, next) = (format!("\n{indentation}use "), format!(";\n{indentation}use "));
    let Some((head, rest)) = text.split_once(&start) else { return text.to_owned() };
    let Some((block, tail)) = rest.split_once(";\n\n") else { return text.to_owned() };

    // As for rustfmt, `super` comes first, and modules come before the items next to them.
    let mut imports: Vec<&str> = block.split(&next).collect();
    imports.sort_by_key(|path| (!path.starts_with("super"), path.replace(|c: char| c.is_ascii_uppercase(), "{")));
    format!("{head}{start}{};\n\n{tail}", imports.join(&next))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_goes_with_all_its_lines_and_nothing_else_does() {
        let marked = "\
fn fits() -> bool {
    planted!(cx, Bug::A if early => {
        undo();
        return true;
    });

    let fits = check();
    planted!(cx, Bug::B => let fits =
        true);
    fits
}

fn send() {
    write();

    planted!(cx, Bug::C => return);
}
";
        let source = Source { protocol: "p", node: "P", scenarios: &[], files: &[] };
        let clean = clean(&SourceFile { path: "p/node.rs", text: marked }, &source);
        assert_eq!(clean, "fn fits() -> bool {\n    check()\n}\n\nfn send() {\n    write();\n}\n");
    }
}
