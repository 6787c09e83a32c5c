//! The addresses of sockets in the memory of a program. A socket for IPv6 has those of IPv4 in their mapped form.

use crate::memory::Memory;
use nix::errno::Errno;
use nix::libc::{AF_INET, AF_INET6, AF_UNIX};
use std::ffi::OsStr;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

pub fn as_ipv6(address: IpAddr) -> Ipv6Addr {
    match address {
        IpAddr::V4(address) => address.to_ipv6_mapped(),
        IpAddr::V6(address) => address,
    }
}

impl Memory {
    fn bytes<const N: usize>(self, address: u64) -> nix::Result<[u8; N]> {
        let mut bytes = [0; N];
        self.read_into(address, &mut bytes).map(|()| bytes)
    }

    pub(super) fn family(self, address: u64) -> nix::Result<i32> {
        self.bytes(address).map(|family| u16::from_le_bytes(family).into())
    }

    /// Reads a `sockaddr_in` or a `sockaddr_in6`.
    pub(super) fn socket_address(self, address: u64, is_ipv6: bool) -> nix::Result<SocketAddr> {
        let ip = match self.family(address)? {
            AF_INET => IpAddr::from(self.bytes::<4>(address + 4)?),
            AF_INET6 if is_ipv6 => IpAddr::from(self.bytes::<16>(address + 8)?).to_canonical(),
            _ => return Err(Errno::EAFNOSUPPORT),
        };
        Ok(SocketAddr::new(ip, u16::from_be_bytes(self.bytes(address + 2)?)))
    }

    /// Reads the path in a `sockaddr_un`. An abstract name has none, and belongs to the machine's network namespace.
    pub(super) fn socket_path(self, address: u64, length: u64) -> nix::Result<Option<PathBuf>> {
        if self.family(address)? != AF_UNIX {
            return Ok(None);
        }
        let name = self.read((address + 2, (length as u32 as usize).clamp(2, 110) - 2))?;
        Ok(name
            .split(|byte| *byte == 0)
            .next()
            .filter(|path| !path.is_empty())
            .map(|path| OsStr::from_bytes(path).into()))
    }

    /// Writes an address and its length, unless the place is null. Without a value, the length is 0.
    pub(super) fn put_socket_address(
        self,
        place: u64,
        length_at: u64,
        value: Option<SocketAddr>,
        is_ipv6: bool,
    ) -> nix::Result<()> {
        if place == 0 {
            return Ok(());
        }
        let bytes = match value.map(|value| (value.ip(), value.port().to_be_bytes())) {
            None => Vec::new(),
            Some((IpAddr::V4(ip), port)) if !is_ipv6 => {
                [&[AF_INET as u8, 0][..], &port, &ip.octets(), &[0; 8]].concat()
            }
            Some((ip, port)) => [&[AF_INET6 as u8, 0][..], &port, &[0; 4], &as_ipv6(ip).octets(), &[0; 4]].concat(),
        };
        self.write(place, &bytes[..bytes.len().min(self.half_word(length_at)? as usize)])?;
        self.write(length_at, &(bytes.len() as u32).to_le_bytes())
    }
}
