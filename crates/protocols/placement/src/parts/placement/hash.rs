//! The hash function that places keys and members: 64 bits, identical on every platform and in every version.
//!
//! It consists of FNV-1a (Fowler, Noll & Vo; RFC 9923) and the final step of SplitMix64. FNV-1a alone gives short texts
//! similar upper bits, and these bits determine the position on a ring.

use splitbrain_core::node::{NodeId, mix};

const PRIME: u64 = 0x0000_0100_0000_01B3;

/// The state of FNV-1a with 64 bits.
#[derive(Clone, Copy)]
struct Fnv(u64);

impl Fnv {
    const fn new() -> Self {
        Fnv(0xCBF2_9CE4_8422_2325)
    }

    const fn byte(self, byte: u8) -> Self {
        Fnv((self.0 ^ byte as u64).wrapping_mul(PRIME))
    }

    fn bytes(self, bytes: &[u8]) -> Self {
        bytes.iter().fold(self, |hash, byte| hash.byte(*byte))
    }

    /// Adds a number as 8 bytes, little-endian. A zero byte only multiplies, so six of them are one multiplication.
    #[inline]
    fn word(self, word: u64) -> Self {
        if word >> 16 == 0 {
            return Fnv(self.byte(word as u8).byte((word >> 8) as u8).0.wrapping_mul(const { PRIME.wrapping_pow(6) }));
        }
        self.bytes(&word.to_le_bytes())
    }

    /// Adds a number in decimal notation.
    fn decimal(self, number: u64) -> Self {
        let earlier = if number < 10 { self } else { self.decimal(number / 10) };
        earlier.byte(b'0' + (number % 10) as u8)
    }
}

/// Returns the hash of a text.
pub fn hash(bytes: &[u8]) -> u64 {
    mix(Fnv::new().bytes(bytes).0)
}

/// Returns the hash of a key: its number as 8 bytes, little-endian.
pub fn hash_key(key: u64) -> u64 {
    Salt::NONE.hash_key(key)
}

/// Returns the hash of a virtual node, based on a label such as `n3#7`: the member and the number of the virtual node,
/// counted from 0. Without the separator, `n1` with `11` would have the same label as `n11` with `1`.
pub fn hash_virtual_node(node: NodeId, number: u32) -> u64 {
    Salt::NONE.hash_virtual_node(node, number)
}

/// Selects one of many independent hash functions. Real clusters differ in the same way, through their addresses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Salt(u64);

impl Salt {
    /// The salt of the number 0, which leaves every hash as it is.
    pub const NONE: Salt = Salt(0);

    /// Creates the salt of a number. Similar numbers give unrelated salts.
    pub fn of(number: u64) -> Self {
        Salt(mix(number))
    }

    #[inline]
    fn finish(self, hash: Fnv) -> u64 {
        mix(hash.0 ^ self.0)
    }

    /// Returns [`hash_key`] with this salt.
    #[inline]
    pub fn hash_key(self, key: u64) -> u64 {
        self.finish(Fnv::new().word(key))
    }

    /// Returns [`hash_virtual_node`] with this salt.
    pub fn hash_virtual_node(self, node: NodeId, number: u32) -> u64 {
        self.finish(Fnv::new().byte(b'n').decimal(node.index() as u64 + 1).byte(b'#').decimal(u64::from(number)))
    }
}

/// A site for rendezvous hashing, with a label such as `n3#7`. A member has as many sites as its weight.
#[derive(Clone, Copy)]
pub(super) struct Site(Fnv);

impl Site {
    pub fn new(node: NodeId, number: u32) -> Self {
        Site(Fnv::new().byte(b'n').decimal(node.index() as u64 + 1).byte(b'#').decimal(u64::from(number)).byte(b'#'))
    }

    /// Returns the hash of the label and a key.
    #[inline]
    pub fn hash(self, key: u64, salt: Salt) -> u64 {
        salt.finish(self.0.word(key))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares FNV-1a with the test vectors of its authors.
    #[test]
    fn it_is_the_published_hash() {
        for (text, expected) in [
            ("", 0xCBF2_9CE4_8422_2325),
            ("a", 0xAF63_DC4C_8601_EC8C),
            ("b", 0xAF63_DF4C_8601_F1A5),
            ("foo", 0xDCB2_7518_FED9_D577),
            ("foobar", 0x8594_4171_F739_67E8),
        ] {
            assert_eq!(Fnv::new().bytes(text.as_bytes()).0, expected, "{text}");
        }
    }

    #[test]
    fn a_key_is_hashed_as_its_bytes() {
        for key in [0, 1, 256, 65_535, 65_536, u64::MAX] {
            assert_eq!(hash_key(key), hash(&key.to_le_bytes()), "{key}");
        }
    }

    #[test]
    fn a_label_is_hashed_as_its_text() {
        for (node, number, label) in [(0, 0, "n1#0"), (2, 7, "n3#7"), (10, 1, "n11#1"), (999, 120, "n1000#120")] {
            assert_eq!(hash_virtual_node(NodeId::new(node), number), hash(label.as_bytes()), "{label}");
        }
        assert_eq!(hash_virtual_node(NodeId::new(u32::MAX), u32::MAX), hash(b"n4294967296#4294967295"));
        assert_eq!(Site::new(NodeId::new(2), 7).hash(0x61, Salt::NONE), hash(b"n3#7#a\0\0\0\0\0\0\0"));
    }
}
