//! Random number generators for the crate `rand`, which draw from the streams of a run.

use crate::node::{Context, Node, Stream};
use rand_chacha::rand_core::TryRng;
use std::convert::Infallible;

/// The random number generator of a node. It draws from [`Context::choose`], so schedules contain its results.
pub struct NodeRng<'c, 'a, N: Node> {
    cx: &'c mut Context<'a, N>,
}

impl<'a, N: Node> Context<'a, N> {
    /// Returns a random number generator for the functions of the crate `rand` 0.10, such as `random_range` and
    /// `shuffle`. Each 32 bits are one random choice. The exhaustive search supports [`choose`](Context::choose) only,
    /// because it would have to try all 2^32 results.
    pub fn rng(&mut self) -> NodeRng<'_, 'a, N> {
        NodeRng { cx: self }
    }
}

impl<N: Node> TryRng for NodeRng<'_, '_, N> {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok(self.cx.choose(1 << 32) as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        let (high, low) = (self.cx.choose(1 << 32), self.cx.choose(1 << 32));
        Ok(high << 32 | low)
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        for part in bytes.chunks_mut(4) {
            let word = self.cx.choose(1 << 32).to_le_bytes();
            part.copy_from_slice(&word[..part.len()]);
        }
        Ok(())
    }
}

impl TryRng for Stream {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok((self.next_word() >> 32) as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(self.next_word())
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        for part in bytes.chunks_mut(8) {
            let word = self.next_word().to_le_bytes();
            part.copy_from_slice(&word[..part.len()]);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::node::{Purpose, Stream};
    use rand_chacha::rand_core::Rng;

    #[test]
    fn a_stream_is_a_generator_of_its_words() {
        let (mut words, mut generator) = (Stream::new(7, Purpose::Choices, 0), Stream::new(7, Purpose::Choices, 0));
        assert_eq!(generator.next_u64(), words.next_word());
        assert_eq!(u64::from(generator.next_u32()), words.next_word() >> 32);
        let mut bytes = [0; 11];
        generator.fill_bytes(&mut bytes);
        assert_eq!(bytes[..8], words.next_word().to_le_bytes());
        assert_eq!(bytes[8..], words.next_word().to_le_bytes()[..3]);
    }
}
