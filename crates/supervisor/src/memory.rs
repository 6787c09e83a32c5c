//! The memory of a stopped thread. A bad address gives `EFAULT`, as it would in the kernel.

use nix::errno::Errno;
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::unistd::Pid;
use splitbrain_kernel::files::PAGE;
use std::ffi::OsStr;
use std::io::{IoSlice, IoSliceMut};
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

pub const SECOND: u64 = 1_000_000_000;
/// Longer times than these 100 years mean the same, and sums of them do not overflow.
const TIME_MAX: u64 = 3_155_760_000 * SECOND;

/// The address and the length of some bytes.
pub type Buffer = (u64, usize);

#[derive(Clone, Copy)]
pub struct Memory(pub Pid);

impl Memory {
    pub fn read_into(self, address: u64, bytes: &mut [u8]) -> nix::Result<()> {
        let len = bytes.len();
        let read =
            process_vm_readv(self.0, &mut [IoSliceMut::new(bytes)], &[RemoteIoVec { base: address as usize, len }]);
        if read == Ok(len) { Ok(()) } else { Err(Errno::EFAULT) }
    }

    pub fn read(self, (address, length): Buffer) -> nix::Result<Vec<u8>> {
        let mut bytes = vec![0; length];
        self.read_into(address, &mut bytes).map(|()| bytes)
    }

    pub fn write(self, address: u64, bytes: &[u8]) -> nix::Result<()> {
        let remote = RemoteIoVec { base: address as usize, len: bytes.len() };
        let written = process_vm_writev(self.0, &[IoSlice::new(bytes)], &[remote]);
        if written == Ok(bytes.len()) { Ok(()) } else { Err(Errno::EFAULT) }
    }

    pub fn words<const N: usize>(self, address: u64) -> nix::Result<[u64; N]> {
        let mut words = [[0; 8]; N];
        self.read_into(address, words.as_flattened_mut())?;
        Ok(words.map(u64::from_le_bytes))
    }

    pub fn half_word(self, address: u64) -> nix::Result<u32> {
        let mut bytes = [0; 4];
        self.read_into(address, &mut bytes).map(|()| u32::from_le_bytes(bytes))
    }

    /// Writes words, unless the address is null.
    pub fn put_words<const N: usize>(self, address: u64, words: [u64; N]) -> nix::Result<()> {
        if address == 0 { Ok(()) } else { self.write(address, words.map(u64::to_le_bytes).as_flattened()) }
    }

    /// Reads a list of `iovec`.
    pub fn buffers(self, address: u64, count: u64) -> nix::Result<Vec<Buffer>> {
        if count > 1024 {
            return Err(Errno::EINVAL);
        }
        let buffer = |index| self.words(address.wrapping_add(16 * index)).map(|[at, length]| (at, length as usize));
        (0..count).map(buffer).collect()
    }

    /// Reads a path. It has at most one page, but the page after its end may be missing.
    pub fn path(self, address: u64) -> PathBuf {
        let mut bytes = self.read((address, PAGE - address as usize % PAGE)).unwrap_or_default();
        if !bytes.contains(&0) {
            bytes.extend(self.read((address.wrapping_add(bytes.len() as u64), PAGE)).unwrap_or_default());
        }
        OsStr::from_bytes(bytes.split(|byte| *byte == 0).next().unwrap_or_default()).into()
    }

    pub fn text(self, address: u64) -> String {
        self.path(address).to_string_lossy().into_owned()
    }

    /// Reads a `timespec` (with `unit` 1) or a `timeval` (1000) as nanoseconds. Returns `None` for a null address.
    pub fn time(self, address: u64, unit: u64) -> nix::Result<Option<u64>> {
        if address == 0 {
            return Ok(None);
        }
        let [seconds, fraction] = self.words(address)?;
        if seconds > i64::MAX as u64 || fraction >= SECOND {
            return Err(Errno::EINVAL);
        }
        Ok(Some(seconds.saturating_mul(SECOND).saturating_add(fraction * unit).min(TIME_MAX)))
    }

    /// Writes a time in the same form, unless the address is null.
    pub fn put_time(self, address: u64, time: u64, unit: u64) -> nix::Result<()> {
        self.put_words(address, [time / SECOND, time % SECOND / unit])
    }
}
