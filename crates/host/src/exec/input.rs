//! Our standard input in pieces. Their bounds depend only on the bytes, so the time of their arrival changes no run.

use std::io::{self, BufRead, Read};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

/// This many pieces end at a line feed, so that a dialogue works. Later ones are blocks, so that a large input is fast.
const LINES: usize = 1000;
const BLOCK: u64 = 1 << 16;
/// The real time after which the user learns why nothing happens.
const SILENCE: Duration = Duration::from_secs(2);

/// Keeps all pieces, because a run can start again.
#[derive(Default)]
pub struct Input {
    pieces: Vec<Vec<u8>>,
    /// The number of those that the current run has got.
    taken: usize,
    has_explained: bool,
}

impl Input {
    pub fn rewind(&mut self) {
        self.taken = 0;
    }

    /// Returns the next piece, which is empty at the end.
    pub fn next(&mut self, say: fn(&str)) -> io::Result<&[u8]> {
        if self.taken == self.pieces.len() {
            let piece = self.read(say)?;
            self.pieces.push(piece);
        }
        self.taken += 1;
        Ok(&self.pieces[self.taken - 1])
    }

    fn read(&mut self, say: fn(&str)) -> io::Result<Vec<u8>> {
        let (mut source, mut piece) = (io::stdin().lock().take(BLOCK), Vec::new());
        let (reading, finished) = channel::<()>();

        std::thread::scope(|scope| {
            let has_explained = &mut self.has_explained;
            scope.spawn(move || {
                if !*has_explained && finished.recv_timeout(SILENCE) == Err(RecvTimeoutError::Timeout) {
                    *has_explained = true;
                    say("note: the program looks for input, and its time stands still until that arrives or ends");
                }
            });

            let read = if self.pieces.len() < LINES {
                source.read_until(b'\n', &mut piece)
            } else {
                source.read_to_end(&mut piece)
            };
            drop(reading);
            read
        })?;
        Ok(piece)
    }
}
