//! The values of a script behave as in any JavaScript, and are the same on every machine.

use crate::{program, splitbrain};

#[test]
fn short_and_long_collections_in_a_state_behave_like_ordinary_ones() {
    for size in ["size=30", "size=120"] {
        let ran = splitbrain(&["sweep", "tests/cli/scripts/collections.js", "--seeds", "0..40", "--set", size]);
        assert!(ran.code == 0 && !ran.err.contains("warning"), "{}{}", ran.out, ran.err);
    }
}

/// glibc chooses its code by the processor. The pinned digests show that other platforms agree too.
#[test]
fn mathematics_does_not_depend_on_the_processor() {
    let [with, without] = ["", "glibc.cpu.hwcaps=-FMA,-AVX2,-FMA4"].map(|tunables| {
        let mut command = program();
        let output = command.env("GLIBC_TUNABLES", tunables).args(["run", "tests/cli/scripts/mathematics.js"]).output();
        crate::Ran::from(output.unwrap()).value("digest").to_owned()
    });
    assert_eq!(with, without);
}
