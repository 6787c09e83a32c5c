//! A broadcast with a thread for each message, and one that gossips.
#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "the supervisor simulates them")]

mod state;

use std::sync::Mutex;
use std::thread::{scope, sleep};

fn main() {
    let (state, start) = (&Mutex::new(state::State::default()), std::time::Instant::now());
    scope(|threads| {
        threads.spawn(|| {
            loop {
                sleep(state::pause(start.elapsed()));
                state.lock().unwrap().gossip();
            }
        });
        for line in std::io::stdin().lines() {
            threads.spawn(move || state.lock().unwrap().handle(&line.unwrap()));
        }
    });
}
