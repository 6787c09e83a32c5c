//! Loads other JSON files as strictly as scenarios: all errors together, each with its position.

use crate::text::document::Document;
use crate::text::problem::{Problem, ScenarioError};
use crate::text::sections::section;
use crate::text::source::text_of;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::path::Path;

/// A parsed file, with its text to find the positions of errors.
#[derive(Clone, Debug)]
pub struct Strict<T> {
    /// The path as the user gave it.
    pub origin: String,
    /// The original text.
    pub text: String,
    /// The parsed content.
    pub file: T,
}

impl<T: Serialize + DeserializeOwned> Strict<T> {
    /// Reads a file.
    ///
    /// # Errors
    /// If the file cannot be read or contains an error.
    pub fn read(path: &Path) -> Result<Self, ScenarioError> {
        let origin = path.display().to_string();
        let text = text_of(path, &origin)?;
        Self::parse(&text, &origin)
    }

    /// Parses a text. Errors show `origin` as the name of the file.
    ///
    /// # Errors
    /// If the text contains an error.
    pub fn parse(text: &str, origin: &str) -> Result<Self, ScenarioError> {
        let error = |problems| ScenarioError { origin: origin.to_owned(), problems, text: Some(text.to_owned()) };
        let document = Document::read(text).map_err(|problem| error(vec![problem]))?;
        let Document { value, tree, duplicates: mut problems } = document;
        let file = section("", value, &mut problems).filter(|_| problems.is_empty());
        tree.place(&mut problems);
        Ok(Strict { origin: origin.to_owned(), text: text.to_owned(), file: file.ok_or_else(|| error(problems))? })
    }

    /// Adds positions to problems that were found after parsing, and combines them into one error.
    pub fn error(&self, mut problems: Vec<Problem>) -> ScenarioError {
        if let Ok(Document { tree, .. }) = Document::read(&self.text) {
            tree.place(&mut problems);
        }
        problems.sort_by_key(|problem| problem.at.as_ref().map(|at| at.start));
        ScenarioError { origin: self.origin.clone(), problems, text: Some(self.text.clone()) }
    }
}
