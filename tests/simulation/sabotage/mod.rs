//! Wraps every protocol in generic saboteurs, and demands that its checks notice each of them.

mod consensus;
mod saboteur;
mod store;
mod victim;

use rayon::prelude::*;
use victim::Victim;

fn victims() -> Vec<Victim> {
    [consensus::victims()].into_iter().flatten().collect()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "too slow without optimisation")]
fn every_sabotage_is_noticed() {
    let unnoticed: Vec<String> = victims().par_iter().flat_map(Victim::unnoticed).collect();
    assert!(unnoticed.is_empty(), "{unnoticed:#?}");
}
