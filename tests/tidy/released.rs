//! Checks the wrapper around a protocol whose released types have moved to the edge.

use super::root;

fn read(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).unwrap()
}

/// A method that the wrapper of a released protocol leaves out would silently have its default.
#[test]
fn a_released_protocol_passes_every_item_of_the_traits_on() {
    let wrapper = read("crates/registry/src/released.rs");
    let words: Vec<&str> = wrapper.split(|c: char| !c.is_alphanumeric() && c != '_').collect();

    for (file, name) in [("traits", "Node"), ("protocol", "Protocol")] {
        let text = read(&format!("crates/core/src/node/{file}.rs"));
        let body = text.split(&format!("\npub trait {name}: ")).nth(1).unwrap().split("\n}").next().unwrap();
        let items = body.lines().filter_map(|line| line.strip_prefix("    fn ").or(line.strip_prefix("    const ")));
        for item in items.filter_map(|item| item.split(['(', ':']).next()) {
            // `former_names!` has the first two. Only a search of a scenario reads `signs`, and it takes the inner
            // protocol.
            assert!(words.contains(&item) || ["backed", "pace", "signs"].contains(&item), "{name}::{item}");
        }
    }
}
