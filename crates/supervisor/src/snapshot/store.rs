//! The bytes of a snapshot. In the memory of this process, they would slow down each new machine.

use super::require;
use rustix::fs::{MemfdFlags, memfd_create};
use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::FileExt;

const SIZE_MAX: usize = 1 << 30;

pub struct Store {
    file: File,
    size: usize,
}

/// Some bytes of a store.
pub struct Piece {
    /// Where they belong: an address, or an offset in a file.
    pub place: u64,
    offset: usize,
    length: usize,
}

impl Store {
    pub fn new() -> io::Result<Store> {
        Ok(Store { file: memfd_create("snapshot", MemfdFlags::CLOEXEC)?.into(), size: 0 })
    }

    pub fn size(&self) -> usize {
        self.size
    }

    pub fn put(&mut self, place: u64, bytes: &[u8]) -> io::Result<Piece> {
        require(self.size + bytes.len() <= SIZE_MAX, "more than 1 GiB")?;
        self.file.write_all(bytes)?;
        self.size += bytes.len();
        Ok(Piece { place, offset: self.size - bytes.len(), length: bytes.len() })
    }

    /// Passes the place and the bytes of each piece to `write`, in parts that stay in the processor's cache.
    pub fn copy(&self, pieces: &[Piece], mut write: impl FnMut(u64, &[u8]) -> io::Result<()>) -> io::Result<()> {
        const PART: usize = 128 << 10;

        let mut buffer = vec![0; pieces.iter().map(|piece| piece.length.min(PART)).max().unwrap_or(0)];
        for piece in pieces {
            for done in (0..piece.length).step_by(PART) {
                let bytes = &mut buffer[..PART.min(piece.length - done)];
                self.file.read_exact_at(bytes, (piece.offset + done) as u64)?;
                write(piece.place + done as u64, bytes)?;
            }
        }
        Ok(())
    }
}
