//! Checks that the built-in drivers read the operations of a release, and answer with the same keys.

use crate::json::key_paths;
use crate::release::{Release, program, read};
use std::fs::File;
use std::net::TcpListener;
use std::thread;

#[test]
fn built_in_drivers_read_every_operation() {
    check(Release { name: "47a0bbad" });
    check(Release { name: "cb24a9e2" });
}

fn check(release: Release) {
    let folder = release.copy_files("drivers");
    let operations = folder.join("servers/operations.jsonl");

    // A server that closes each connection needs no protocol.
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = server.local_addr().unwrap();
    thread::Builder::new().spawn(move || server.incoming().for_each(drop)).unwrap();

    for driver in ["etcd", "redis"] {
        let mut command = program(&format!("splitbrain driver {driver} {address}"), &folder);
        let output = command.stdin(File::open(&operations).unwrap()).output().unwrap();
        assert!(output.status.success(), "{driver}: {}", String::from_utf8_lossy(&output.stderr));

        let answers = key_paths(&String::from_utf8(output.stdout).unwrap()).unwrap();
        assert_eq!(answers[".error"].len(), read(&operations).lines().count(), "{driver}: {answers:?}");
        assert!(answers[".type"].iter().all(|kind| kind == "fail" || kind == "unknown"), "{driver}: {answers:?}");
    }
}
