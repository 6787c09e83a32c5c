//! Error numbers, and access to the memory of a module.

use splitbrain_programs::process::Wait;

/// Why a call does not succeed now.
pub enum Stop {
    /// It returns this error number.
    Errno(u16),
    /// It is repeated after the wait, unless the program has ended.
    Wait(Wait),
}

pub type Call<T = ()> = Result<T, Stop>;

pub const AGAIN: Stop = Stop::Errno(6);
pub const BADF: Stop = Stop::Errno(8);
pub const EXIST: Stop = Stop::Errno(20);
pub const FAULT: Stop = Stop::Errno(21);
pub const FBIG: Stop = Stop::Errno(22);
pub const ILSEQ: Stop = Stop::Errno(25);
pub const INVAL: Stop = Stop::Errno(28);
pub const IO: Stop = Stop::Errno(29);
pub const ISDIR: Stop = Stop::Errno(31);
pub const MFILE: Stop = Stop::Errno(33);
pub const NAMETOOLONG: Stop = Stop::Errno(37);
pub const NOENT: Stop = Stop::Errno(44);
pub const NOSPC: Stop = Stop::Errno(51);
pub const NOSYS: Stop = Stop::Errno(52);
pub const NOTDIR: Stop = Stop::Errno(54);
pub const NOTEMPTY: Stop = Stop::Errno(55);
pub const NOTSOCK: Stop = Stop::Errno(57);
pub const PERM: Stop = Stop::Errno(63);
pub const SPIPE: Stop = Stop::Errno(70);
pub const NOTCAPABLE: Stop = Stop::Errno(76);

/// An address and a length in bytes.
pub type Buffer = (u64, u64);

/// The linear memory of a module. An access outside of it fails with [`FAULT`].
pub struct Memory<'m>(pub &'m mut [u8]);

impl Memory<'_> {
    pub fn bytes(&mut self, (at, length): Buffer) -> Call<&mut [u8]> {
        self.0.get_mut(at as usize..).and_then(|rest| rest.get_mut(..length as usize)).ok_or(FAULT)
    }

    pub fn text(&mut self, buffer: Buffer) -> Call<String> {
        String::from_utf8(self.bytes(buffer)?.to_vec()).map_err(|_| ILSEQ)
    }

    /// Reads an unsigned number of `size` bytes.
    pub fn number(&mut self, at: u64, size: u64) -> Call<u64> {
        Ok(self.bytes((at, size))?.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    pub fn put(&mut self, at: u64, bytes: &[u8]) -> Call {
        self.bytes((at, bytes.len() as u64))?.copy_from_slice(bytes);
        Ok(())
    }

    pub fn put_size(&mut self, at: u64, size: usize) -> Call {
        self.put(at, &(size as u32).to_le_bytes())
    }

    /// Writes a structure as 64-bit words.
    pub fn put_words(&mut self, at: u64, words: &[u64]) -> Call {
        (at..).step_by(8).zip(words).try_for_each(|(at, word)| self.put(at, &word.to_le_bytes()))
    }

    /// Reads an array of `iovec`s.
    pub fn buffers(&mut self, (at, count): Buffer) -> Call<Vec<Buffer>> {
        (0..count).map(|one| Ok((self.number(at + 8 * one, 4)?, self.number(at + 8 * one + 4, 4)?))).collect()
    }

    /// Returns the contents of an array of `iovec`s, but not much more than the size of the memory.
    pub fn gather(&mut self, vectors: Buffer) -> Call<Vec<u8>> {
        let mut bytes = Vec::new();
        for buffer in self.buffers(vectors)? {
            if bytes.len() < self.0.len() {
                bytes.extend_from_slice(self.bytes(buffer)?);
            }
        }
        Ok(bytes)
    }

    /// Fills an array of `iovec`s. Returns the number of bytes that fit.
    pub fn scatter(&mut self, vectors: Buffer, bytes: &[u8]) -> Call<usize> {
        let mut rest = bytes;
        for (at, length) in self.buffers(vectors)? {
            let (part, later) = rest.split_at(rest.len().min(length as usize));
            self.put(at, part)?;
            rest = later;
        }
        Ok(bytes.len() - rest.len())
    }
}
