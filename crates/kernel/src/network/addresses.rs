//! The addresses of hosts and sockets: who may bind which one, and what packets carry. See ip(7) and ipv6(7).
//!
//! An IPv4 address always has its own type here, even at a socket for IPv6.

use super::connection::Phase;
use super::host::Network;
use super::packet::Packet;
use super::socket::{Error, Settings, Socket, SocketId, State, Transport};
use splitbrain_core::node::Nanos;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::ops::Range;

const EPHEMERAL_PORTS: Range<u16> = 32768..61000;

/// What remains of a connection whose end has closed first (RFC 9293, section 3.6.1). It only keeps its port in use.
#[derive(Clone)]
pub(super) struct TimeWait {
    pub local: SocketAddr,
    pub settings: Settings,
    pub until: Nanos,
}

/// Returns the second address of a host: fd00::1 for 10.0.0.1.
fn ipv6_of(host: Ipv4Addr) -> Ipv6Addr {
    Ipv6Addr::new(0xfd00, 0, 0, 0, 0, 0, 0, host.to_bits() as u16)
}

pub(super) fn has_address(host: Ipv4Addr, address: IpAddr) -> bool {
    address == host || address == ipv6_of(host)
}

fn loopback(like: SocketAddr) -> IpAddr {
    if like.is_ipv4() { Ipv4Addr::LOCALHOST.into() } else { Ipv6Addr::LOCALHOST.into() }
}

/// Returns whether a socket that is bound to `local` receives what is sent to `address`.
pub(super) fn covers(local: SocketAddr, settings: &Settings, address: SocketAddr) -> bool {
    let takes_version = local.is_ipv4() == address.is_ipv4() || (local.is_ipv6() && !settings.is_ipv6_only);
    local == address || (local.port() == address.port() && local.ip().is_unspecified() && takes_version)
}

impl Packet {
    /// Returns whether it goes to either address of this host.
    pub fn is_for(&self, host: Ipv4Addr) -> bool {
        has_address(host, self.to.ip())
    }
}

impl Network {
    pub(super) fn is_own(&self, address: IpAddr) -> bool {
        address.is_loopback() || has_address(self.address, address)
    }

    /// Returns the address of a socket. Before it has one, both parts are 0.
    pub fn local_address(&self, id: SocketId) -> SocketAddr {
        let Socket { local, settings, .. } = &self.sockets[&id];
        let any: IpAddr = if settings.is_ipv6 { Ipv6Addr::UNSPECIFIED.into() } else { Ipv4Addr::UNSPECIFIED.into() };
        local.unwrap_or(SocketAddr::new(any, 0))
    }

    /// Gives a socket its address. The port 0 stands for any free one.
    pub fn bind(&mut self, id: SocketId, mut address: SocketAddr) -> Result<(), Error> {
        let own = &self.sockets[&id];
        if own.local.is_some() || (own.settings.is_ipv6_only && address.is_ipv4()) {
            return Err(Error::Invalid);
        }
        if !address.ip().is_unspecified() && !self.is_own(address.ip()) {
            return Err(Error::NotAvailable);
        }

        if address.port() == 0 {
            address.set_port(self.free_port()?);
        } else if self.is_in_use(id, address) {
            return Err(Error::InUse);
        }
        self.socket(id).local = Some(address);
        Ok(())
    }

    /// Sockets share an address if both have `SO_REUSEPORT`, or if both have `SO_REUSEADDR` and the other one does not
    /// listen. See socket(7).
    pub(super) fn is_in_use(&self, id: SocketId, address: SocketAddr) -> bool {
        let (own, transport) = (&self.sockets[&id].settings, self.sockets[&id].transport());
        let conflicts = |local: SocketAddr, other: &Settings, listens: bool| {
            let is_shared =
                (own.shares_port && other.shares_port) || (own.reuses_address && other.reuses_address && !listens);
            !is_shared && (covers(local, other, address) || covers(address, own, local))
        };

        let blocks = |other: &Socket| match (&other.state, other.local) {
            (State::Stream(connection), _) if connection.phase == Phase::Closed => false,
            (state, Some(local)) => conflicts(local, &other.settings, matches!(state, State::Listening { .. })),
            (_, None) => false,
        };
        let mut waiting = self.time_waits.iter().filter(|_| transport == Transport::Tcp);
        self.sockets.iter().any(|(other, socket)| *other != id && socket.transport() == transport && blocks(socket))
            || waiting.any(|ended| conflicts(ended.local, &ended.settings, false))
    }

    fn free_port(&mut self) -> Result<u16, Error> {
        let first = self.random.below(EPHEMERAL_PORTS.len() as u64) as usize;
        let mut ports = EPHEMERAL_PORTS.skip(first).chain(EPHEMERAL_PORTS.take(first));
        let is_free = |port: &u16| self.sockets.values().all(|other| other.local.is_none_or(|at| at.port() != *port));
        let is_unused = |port: &u16| is_free(port) && self.time_waits.iter().all(|ended| ended.local.port() != *port);

        // Ports in TIME-WAIT never run out, as with `tcp_tw_reuse`.
        ports.clone().take(16).find(is_unused).or_else(|| ports.find(is_free)).ok_or(Error::NotAvailable)
    }

    pub(super) fn bind_if_needed(&mut self, id: SocketId) -> Result<SocketAddr, Error> {
        if self.sockets[&id].local.is_none() {
            self.bind(id, self.local_address(id))?;
        }
        Ok(self.local_address(id))
    }

    /// Returns the sender and the receiver in the packets from a socket to an address.
    pub(super) fn route(&mut self, id: SocketId, mut to: SocketAddr) -> Result<(SocketAddr, SocketAddr), Error> {
        if to.ip().is_unspecified() {
            to.set_ip(loopback(to));
        }

        let (local, settings) = (self.local_address(id), &self.sockets[&id].settings);
        let has_version =
            local.is_ipv4() == to.is_ipv4() || covers(local, settings, SocketAddr::new(to.ip(), local.port()));
        let can_leave = !local.ip().is_loopback() && self.hosts.iter().any(|host| has_address(*host, to.ip()));
        if !has_version || !(can_leave || self.is_own(to.ip())) {
            return Err(Error::Unreachable);
        }

        let mut from = self.bind_if_needed(id)?;
        if from.ip().is_unspecified() {
            from.set_ip(match to.ip() {
                ip if ip.is_loopback() => loopback(to),
                IpAddr::V4(_) => self.address.into(),
                IpAddr::V6(_) => ipv6_of(self.address).into(),
            });
        }
        Ok((from, to))
    }
}
