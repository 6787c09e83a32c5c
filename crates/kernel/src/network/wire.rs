//! Packets as they would look on a wire, and files in the format pcap.
//!
//! The model has no sequence numbers. Its tokens stand in for the initial ones, so a dissector follows each stream.

use super::packet::{Content, Marks, Packet, Segment, Tokens};
use smoltcp::phy::{ChecksumCapabilities, PcapLinkType, PcapSink};
use smoltcp::time::Instant;
use smoltcp::wire::{
    Icmpv4DstUnreachable, Icmpv4Packet, Icmpv4Repr, Icmpv6DstUnreachable, Icmpv6Packet, Icmpv6Repr, IpProtocol, IpRepr,
    TcpControl, TcpPacket, TcpRepr, TcpSeqNumber, UDP_HEADER_LEN, UdpPacket, UdpRepr,
};
use splitbrain_core::programs::monitor::Captured;
use std::net::SocketAddr;

/// The default of Linux.
const HOP_LIMIT: u8 = 64;
const WINDOW_SCALE: u8 = 7;

impl Packet {
    /// Returns the IP packet.
    pub fn to_bytes(&self) -> Vec<u8> {
        let (from, to) = (self.from, self.to);
        match &self.content {
            Content::Segment(tokens, segment) => {
                with_header(from, to, IpProtocol::Tcp, HOP_LIMIT, &self.tcp(*tokens, segment))
            }
            Content::Datagram(Marks { hop_limit, .. }, bytes) => {
                with_header(from, to, IpProtocol::Udp, *hop_limit, &udp(from, to, bytes))
            }
            Content::Unreachable => self.port_unreachable(),
        }
    }

    fn tcp(&self, tokens: Tokens, segment: &Segment) -> Vec<u8> {
        // The `SYN` has the initial number, and the first byte the next one.
        let number = |token: u64, offset: u64| TcpSeqNumber(token.wrapping_add(offset) as i32);
        let opening = TcpRepr {
            src_port: self.from.port(),
            dst_port: self.to.port(),
            control: TcpControl::Syn,
            seq_number: number(tokens.sender, 0),
            ack_number: Some(number(tokens.receiver, 1)),
            window_len: u16::MAX,
            window_scale: Some(WINDOW_SCALE),
            max_seg_size: None,
            sack_permitted: false,
            sack_ranges: [None; 3],
            timestamp: None,
            payload: &[],
        };
        let later = TcpRepr { seq_number: number(tokens.sender, 1), window_scale: None, ..opening };

        let header = match segment {
            Segment::Syn => TcpRepr { ack_number: None, ..opening },
            Segment::SynAck => opening,
            Segment::Reset => TcpRepr { control: TcpControl::Rst, window_len: 0, ..later },
            Segment::Data(data) => TcpRepr {
                control: if data.is_fin { TcpControl::Fin } else { TcpControl::None },
                seq_number: number(tokens.sender, 1 + data.offset),
                ack_number: Some(number(tokens.receiver, 1 + data.ack.cumulative)),
                window_len: data
                    .limit
                    .saturating_sub(data.ack.cumulative)
                    .div_ceil(1 << WINDOW_SCALE)
                    .try_into()
                    .unwrap_or(u16::MAX),
                payload: &data.bytes,
                ..later
            },
        };

        let mut bytes = vec![0; header.buffer_len()];
        let (from, to) = (self.from.ip().into(), self.to.ip().into());
        header.emit(&mut TcpPacket::new_unchecked(&mut bytes), &from, &to, &ChecksumCapabilities::default());
        bytes
    }

    /// The message quotes the headers of the datagram that it refuses (RFC 792 and 4443).
    fn port_unreachable(&self) -> Vec<u8> {
        let (data, checksums) = (&udp(self.to, self.from, &[]), ChecksumCapabilities::default());
        let refused = IpRepr::new(self.to.ip().into(), self.from.ip().into(), IpProtocol::Udp, data.len(), HOP_LIMIT);

        match refused {
            IpRepr::Ipv4(header) => {
                let message =
                    Icmpv4Repr::DstUnreachable { reason: Icmpv4DstUnreachable::PortUnreachable, header, data };
                let mut bytes = vec![0; message.buffer_len()];
                message.emit(&mut Icmpv4Packet::new_unchecked(&mut bytes), &checksums);
                with_header(self.from, self.to, IpProtocol::Icmp, HOP_LIMIT, &bytes)
            }
            IpRepr::Ipv6(header) => {
                let message =
                    Icmpv6Repr::DstUnreachable { reason: Icmpv6DstUnreachable::PortUnreachable, header, data };
                let mut bytes = vec![0; message.buffer_len()];
                message.emit(
                    &header.dst_addr,
                    &header.src_addr,
                    &mut Icmpv6Packet::new_unchecked(&mut bytes),
                    &checksums,
                );
                with_header(self.from, self.to, IpProtocol::Icmpv6, HOP_LIMIT, &bytes)
            }
        }
    }
}

fn udp(from: SocketAddr, to: SocketAddr, payload: &[u8]) -> Vec<u8> {
    let mut bytes = vec![0; UDP_HEADER_LEN + payload.len()];
    UdpRepr { src_port: from.port(), dst_port: to.port() }.emit(
        &mut UdpPacket::new_unchecked(&mut bytes),
        &from.ip().into(),
        &to.ip().into(),
        payload.len(),
        |room| room.copy_from_slice(payload),
        &ChecksumCapabilities::default(),
    );
    bytes
}

fn with_header(from: SocketAddr, to: SocketAddr, protocol: IpProtocol, hop_limit: u8, payload: &[u8]) -> Vec<u8> {
    let header = IpRepr::new(from.ip().into(), to.ip().into(), protocol, payload.len(), hop_limit);
    let mut bytes = vec![0; header.header_len()];
    header.emit(&mut bytes, &ChecksumCapabilities::default());
    bytes.extend(payload);
    bytes
}

/// Returns a file with these packets. The run begins in 1970, so their times read like those of its trace.
pub fn pcap<'a>(packets: impl IntoIterator<Item = &'a Captured>) -> Vec<u8> {
    struct File(Vec<u8>);
    impl PcapSink for File {
        fn write(&mut self, bytes: &[u8]) {
            self.0.extend(bytes);
        }
    }

    let mut file = File(Vec::new());
    file.global_header(PcapLinkType::Ip);
    for Captured { time, bytes, .. } in packets {
        file.packet(Instant::from_micros((time.0 / 1000).cast_signed()), bytes);
    }
    file.0
}
