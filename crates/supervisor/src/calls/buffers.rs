//! The arguments that all calls for reading and writing have, in different places.

use super::call::Call;
use crate::descriptor::Descriptor;
use crate::memory::Buffer;
use nix::libc::{self, MSG_DONTWAIT};

impl Call {
    pub(super) fn buffers(&self) -> nix::Result<Vec<Buffer>> {
        let [_, address, length, ..] = self.arguments;
        match self.number {
            libc::SYS_readv
            | libc::SYS_preadv
            | libc::SYS_writev
            | libc::SYS_pwritev
            | libc::SYS_preadv2
            | libc::SYS_pwritev2 => self.memory.buffers(address, length),
            libc::SYS_sendmsg | libc::SYS_recvmsg => {
                self.memory.words(address).and_then(|[_, _, list, count]| self.memory.buffers(list, count))
            }
            _ => Ok(vec![(address, length as usize)]),
        }
    }

    pub(super) fn length(&self) -> nix::Result<usize> {
        Ok(self.buffers()?.iter().fold(0, |sum: usize, (_, length)| sum.saturating_add(*length)))
    }

    /// Returns the parts of the buffers that have up to `most` bytes after the first `skipped`.
    fn window(&self, mut skipped: usize, mut most: usize) -> nix::Result<Vec<Buffer>> {
        let mut parts = Vec::new();
        for (address, length) in self.buffers()? {
            let start = skipped.min(length);
            let count = most.min(length - start);
            if count > 0 {
                parts.push((address.wrapping_add(start as u64), count));
            }
            skipped -= start;
            most -= count;
        }
        Ok(parts)
    }

    /// Returns up to `most` of the bytes that the call writes.
    pub(super) fn gather(&self, skipped: usize, most: usize) -> nix::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        for (address, length) in self.window(skipped, most)? {
            let start = bytes.len();
            bytes.resize(start + length, 0);
            self.memory.read_into(address, &mut bytes[start..])?;
        }
        Ok(bytes)
    }

    /// Writes bytes that the call reads.
    pub(super) fn scatter(&self, skipped: usize, mut bytes: &[u8]) -> nix::Result<()> {
        for (address, length) in self.window(skipped, bytes.len())? {
            self.memory.write(address, &bytes[..length])?;
            bytes = &bytes[length..];
        }
        Ok(())
    }

    /// Returns the flags `MSG_…`.
    pub(super) fn flags(&self) -> i32 {
        match self.number {
            libc::SYS_recvfrom | libc::SYS_sendto => self.arguments[3] as i32,
            libc::SYS_recvmsg | libc::SYS_sendmsg => self.arguments[2] as i32,
            _ => 0,
        }
    }

    pub(super) fn blocks_on(&self, descriptor: &Descriptor) -> bool {
        self.flags() & MSG_DONTWAIT == 0 && !self.has_vector_flag(libc::RWF_NOWAIT) && descriptor.blocks()
    }

    /// Returns the place and the length of the socket address to which the call sends.
    pub(super) fn receiver(&self) -> nix::Result<Option<(u64, u64)>> {
        let [address, length] = match self.number {
            libc::SYS_sendto => [self.arguments[4], self.arguments[5]],
            libc::SYS_sendmsg => self.memory.words(self.arguments[1])?,
            _ => [0, 0],
        };
        Ok((address != 0 && length as u32 > 0).then_some((address, length)))
    }

    /// Returns the offset in a file, unless the call uses the position of its descriptor.
    pub(super) fn offset(&self) -> Option<u64> {
        match self.number {
            libc::SYS_pwrite64 | libc::SYS_pwritev => Some(self.arguments[3]),
            libc::SYS_preadv2 | libc::SYS_pwritev2 => Some(self.arguments[3]).filter(|offset| *offset != u64::MAX),
            _ => None,
        }
    }

    /// Returns whether it has one of these flags `RWF_…`.
    pub(super) fn has_vector_flag(&self, flags: i32) -> bool {
        matches!(self.number, libc::SYS_preadv2 | libc::SYS_pwritev2) && self.arguments[5] as i32 & flags != 0
    }
}
