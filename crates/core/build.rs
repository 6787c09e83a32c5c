//! Detects `-C link-dead-code`, which coverage and fuzzing tools use. `src/node/deprecated.rs` says why it matters.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(link_dead_code)");

    let flags = std::env::var("CARGO_ENCODED_RUSTFLAGS").unwrap_or_default();
    if flags.replace('_', "-").contains("link-dead-code") {
        println!("cargo::rustc-cfg=link_dead_code");
    }
}
