use super::*;
use splitbrain_core::node::{Nanos, Purpose, Stream};
use std::net::{Ipv4Addr, SocketAddr};

const HOSTS: [Ipv4Addr; 2] = [Ipv4Addr::new(10, 0, 0, 1), Ipv4Addr::new(10, 0, 0, 2)];
const SERVER: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(HOSTS[1]), 80);

/// A client and a server, with a link that loses and repeats this many packets of a hundred.
struct Pair {
    hosts: [Network; 2],
    now: Nanos,
    flying: Vec<(Nanos, Packet)>,
    draws: Stream,
    loss: u64,
    copies: u64,
}

fn host(place: usize, seed: u64) -> Network {
    Network::new(HOSTS[place], HOSTS.into(), Stream::new(seed, Purpose::Choices, place as u64))
}

impl Pair {
    fn new(seed: u64) -> Pair {
        let (hosts, draws) = ([host(0, seed), host(1, seed)], Stream::new(seed, Purpose::Disk, 0));
        Pair { hosts, now: Nanos::ZERO, flying: Vec::new(), draws, loss: 0, copies: 0 }
    }

    fn pass(&mut self, milliseconds: u64) {
        for _ in 0..milliseconds / 5 {
            self.now += Nanos::from_millis(5);
            for (place, host) in HOSTS.into_iter().enumerate() {
                self.hosts[place].advance(self.now);
                let has_arrived = |(at, packet): &mut (Nanos, Packet)| *at <= self.now && packet.to.ip() == host;
                self.flying.extract_if(.., has_arrived).for_each(|(_, packet)| self.hosts[place].deliver(packet));
                for packet in self.hosts[place].take_packets() {
                    for (chance, longest) in [(100 - self.loss, 20), (self.copies, 5000)] {
                        let at = self.now + Nanos::from_millis(self.draws.below(longest));
                        self.flying.extend((self.draws.below(100) < chance).then(|| (at, packet.clone())));
                    }
                }
            }
        }
    }

    fn listener(&mut self) -> SocketId {
        let listener = self.hosts[1].open(Transport::Tcp);
        self.hosts[1].bind(listener, SERVER).unwrap();
        self.hosts[1].listen(listener, 8).unwrap();
        listener
    }

    fn dial(&mut self) -> SocketId {
        let client = self.hosts[0].open(Transport::Tcp);
        self.hosts[0].connect(client, SERVER).unwrap();
        client
    }

    fn connection(&mut self) -> (SocketId, SocketId) {
        let (listener, client) = (self.listener(), self.dial());
        self.pass(100);
        (client, self.hosts[1].accept(listener).unwrap().0)
    }

    fn read(&mut self, place: usize, id: SocketId) -> Result<Vec<u8>, Error> {
        self.hosts[place].receive(id, 1 << 16, false).map(|received| received.bytes)
    }
}

#[test]
fn a_stream_arrives_whole_and_once_over_a_bad_link() {
    for seed in 0..30 {
        let mut pair = Pair { loss: 30, copies: 30, ..Pair::new(seed) };
        let (listener, client) = (pair.listener(), pair.dial());
        let bytes: Vec<u8> = (0..600_000).map(|_| pair.draws.next_word() as u8).collect();
        let (mut written, mut read, mut server) = (0, Vec::new(), None);
        loop {
            assert!(pair.now < Nanos::from_secs(600), "seed {seed}: {} bytes", read.len());
            pair.pass(20);
            // Linux gives up a new neighbour after three attempts too.
            if pair.hosts[0].connected(client) == Err(Error::HostUnreachable) {
                pair.hosts[0].connect(client, SERVER).unwrap();
            }
            if written < bytes.len() {
                let end = bytes.len().min(written + 1 + pair.draws.below(50_000) as usize);
                written += pair.hosts[0].send(client, &bytes[written..end], None).unwrap_or(0);
                if written == bytes.len() {
                    pair.hosts[0].close(client);
                }
            }
            server = server.or_else(|| Some(pair.hosts[1].accept(listener).ok()?.0));
            match server.map(|server| pair.read(1, server)) {
                Some(Ok(new)) if new.is_empty() => break,
                Some(Ok(new)) => read.extend(new),
                Some(Err(error)) => assert_eq!(error, Error::WouldBlock),
                None => {}
            }
        }
        assert!(read == bytes, "seed {seed}");

        // The late copies open no second connection, and both hosts forget the first.
        pair.hosts[1].close(server.unwrap());
        pair.pass(200_000);
        assert_eq!(pair.hosts[1].accept(listener).err(), Some(Error::WouldBlock));
        assert_eq!(pair.hosts.each_ref().map(|host| host.sockets.len()), [0, 1], "seed {seed}");
    }
}

#[test]
fn a_peer_that_does_not_read_stops_the_writer_but_not_the_connection() {
    let mut pair = Pair::new(0);
    let (client, server) = pair.connection();
    let mut written = 0;
    while let Ok(count) = pair.hosts[0].send(client, &[7; 100_000], None) {
        written += count;
        pair.pass(200);
    }
    assert!((400_000..=2 << 18).contains(&written), "{written}");

    pair.pass(1_000_000);
    assert!(!pair.hosts[0].readiness(client).is_writable);

    // The news about the room is lost.
    while pair.read(1, server).is_ok() {}
    pair.hosts[1].take_packets();
    // The probes of the window have backed off to 120 s.
    pair.pass(122_000);
    assert_eq!(pair.hosts[0].send(client, b"x", None), Ok(1));
}

#[test]
fn one_direction_can_end_before_the_other() {
    let mut pair = Pair::new(0);
    let (client, server) = pair.connection();
    pair.hosts[0].shut_down(client, false, true).unwrap();
    pair.pass(100);
    assert_eq!((pair.read(1, server), pair.hosts[0].send(client, b"x", None)), (Ok(vec![]), Err(Error::BrokenPipe)));

    pair.hosts[1].send(server, b"late", None).unwrap();
    pair.pass(100);
    assert_eq!(pair.read(0, client).unwrap(), b"late");
}

#[test]
fn a_closed_port_refuses_and_a_dead_host_becomes_unreachable() {
    let mut pair = Pair::new(0);
    let refused = pair.dial();
    pair.pass(100);
    assert_eq!(pair.hosts[0].connected(refused), Err(Error::Refused));

    pair.loss = 100;
    let unheard = pair.dial();
    pair.pass(34_000);
    assert_eq!(pair.hosts[0].connected(unheard), Err(Error::WouldBlock));
    pair.pass(2000);
    assert_eq!(pair.hosts[0].connected(unheard), Err(Error::HostUnreachable));

    // Its entry of ARP has gone by now.
    pair.hosts[0].connect(unheard, SERVER).unwrap();
    pair.pass(3100);
    assert_eq!(pair.hosts[0].connected(unheard), Err(Error::HostUnreachable));
}

#[test]
fn unread_bytes_turn_a_close_into_a_reset() {
    let mut pair = Pair::new(0);
    let (client, server) = pair.connection();
    pair.hosts[0].send(client, b"unread", None).unwrap();
    pair.pass(100);
    pair.hosts[1].close(server);
    pair.pass(100);
    assert_eq!(
        (pair.read(0, client), pair.hosts[0].send(client, b"x", None)),
        (Err(Error::Reset), Err(Error::BrokenPipe))
    );
}

#[test]
fn a_rebooted_host_is_silent_until_it_is_asked() {
    let mut pair = Pair::new(0);
    let (client, _) = pair.connection();
    pair.hosts[1] = host(1, 1);
    pair.pass(100_000);
    assert_eq!(pair.read(0, client), Err(Error::WouldBlock));

    pair.hosts[0].send(client, b"x", None).unwrap();
    pair.pass(100);
    assert_eq!(pair.read(0, client), Err(Error::Reset));
}

#[test]
fn keepalives_and_the_user_timeout_notice_a_dead_peer() {
    let second = Nanos::from_secs(1);
    let keeps =
        Settings { keeps_alive: true, keep_idle: second, keep_interval: second, keep_count: 2, ..Settings::default() };
    for (settings, bytes) in
        [(keeps, &b""[..]), (Settings { user_timeout: Some(second * 3), ..Settings::default() }, b"x")]
    {
        let mut pair = Pair::new(0);
        let (client, _) = pair.connection();
        *pair.hosts[0].settings(client) = settings;
        pair.pass(20_000);

        pair.loss = 100;
        pair.hosts[0].send(client, bytes, None).unwrap();
        pair.pass(1900);
        assert_eq!(pair.read(0, client), Err(Error::WouldBlock));
        pair.pass(1200);
        assert_eq!(pair.read(0, client), Err(Error::TimedOut));
    }
}

#[test]
fn datagrams_keep_their_bounds_and_a_closed_port_refuses_them() {
    let mut pair = Pair::new(0);
    let (client, server) = (pair.hosts[0].open(Transport::Udp), pair.hosts[1].open(Transport::Udp));
    pair.hosts[0].connect(client, SERVER).unwrap();
    pair.hosts[0].send(client, b"early", None).unwrap();
    pair.pass(100);
    assert_eq!(pair.read(0, client), Err(Error::Refused));

    pair.hosts[1].bind(server, SERVER).unwrap();
    pair.hosts[0].send(client, b"hello", None).unwrap();
    pair.pass(100);
    let header =
        Some(Header { from: pair.hosts[0].local_address(client), to: SERVER, marks: Settings::default().marks });
    assert_eq!(pair.hosts[1].receive(server, 2, false), Ok(Received { bytes: b"he".into(), header, length: 5 }));
    assert_eq!(pair.read(1, server), Err(Error::WouldBlock));
}
