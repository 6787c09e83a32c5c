//! A broadcast with a task for each message, and one that gossips.

#![expect(clippy::disallowed_methods, reason = "the supervisor simulates the time")]

mod state;

use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, BufReader, stdin};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};

async fn serve() {
    let (state, start) = (Arc::new(Mutex::new(state::State::default())), Instant::now());
    let gossiping = state.clone();
    tokio::spawn(async move {
        loop {
            sleep(state::pause(start.elapsed())).await;
            gossiping.lock().await.gossip();
        }
    });

    // A common habit, which is harmless on a machine with several processors.
    tokio::spawn(async { std::thread::sleep(Duration::from_secs(3600)) });

    let mut lines = BufReader::new(stdin()).lines();
    while let Some(line) = lines.next_line().await.unwrap() {
        let state = state.clone();
        tokio::spawn(async move { state.lock().await.handle(&line) });
    }
}

fn main() {
    tokio::runtime::Builder::new_multi_thread().enable_all().build().unwrap().block_on(serve());
}
