//! The files that 077ffa20 has written.

use crate::release::Release;
use crate::transcript;

const RELEASE: Release = Release { name: "077ffa20" };

#[test]
fn a_file_of_each_kind_opens() {
    transcript::check(&RELEASE, "files");
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs Python and namespaces"]
fn failures_of_servers_open() {
    transcript::check(&RELEASE, "servers");
}
