//! The part of `evidence!` that `macro_rules!` cannot do: it finds the variables that a format string names.

use proc_macro::{Delimiter, Group, Ident, Literal, Punct, Spacing, Span, TokenStream, TokenTree};

/// Turns `(each!) "{node} lacks {:?}" (entry)` into `[each!("{}", node), each!(" lacks "), each!("{:?}", entry)]`.
///
/// # Panics
/// Panics, which is an error of the compiler, if the arguments do not fit the format string.
#[proc_macro]
pub fn split_sentence(input: TokenStream) -> TokenStream {
    let mut input = input.into_iter().map(contents);
    let each = input.next().expect("expected a macro for the parts");
    let format = input.next().and_then(|format| format.into_iter().next()).expect("expected a format string");
    let source = format.to_string();
    let mut rest = source.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).expect("expected a plain string");

    let mut parts = TokenStream::new();
    let mut add = |arguments: TokenStream| {
        parts.extend(each.clone());
        parts.extend([Group::new(Delimiter::Parenthesis, arguments).into(), comma()]);
    };
    while let Some((words, after)) = rest.split_once('{') {
        if !words.is_empty() {
            add(string(words).into());
        }
        let (placeholder, after) = after.split_once('}').expect("expected `}`");
        let (name, style) = placeholder.split_at(placeholder.find(':').unwrap_or(placeholder.len()));

        let mut arguments = TokenStream::from_iter([string(&format!("{{{style}}}")), comma()]);
        if name.is_empty() {
            arguments.extend(input.next().expect("expected an argument for each `{}`"));
        } else {
            arguments.extend([variable(name, format.span())]);
        }
        add(arguments);
        rest = after;
    }
    if !rest.is_empty() {
        add(string(rest).into());
    }

    assert!(input.next().is_none(), "expected a `{{}}` for each argument");
    TokenTree::from(Group::new(Delimiter::Bracket, parts)).into()
}

/// Removes the brackets around a token, also the invisible ones of `macro_rules!`.
fn contents(token: TokenTree) -> TokenStream {
    match token {
        TokenTree::Group(group) => group.stream(),
        token => token.into(),
    }
}

/// Quotes a piece of a string literal, whose escapes are still in it.
fn string(source: &str) -> TokenTree {
    format!("\"{source}\"").parse::<Literal>().expect("a piece of a string is a string").into()
}

/// With the span of the format string, the name refers to a variable of the caller.
fn variable(name: &str, span: Span) -> TokenTree {
    Ident::new(name, span).into()
}

fn comma() -> TokenTree {
    Punct::new(',', Spacing::Alone).into()
}
