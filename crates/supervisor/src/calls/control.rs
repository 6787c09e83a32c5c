//! The control messages of `sendmsg` and `recvmsg`. See cmsg(3).

use super::addresses::as_ipv6;
use super::call::Call;
use crate::socket::SetOptions;
use nix::errno::Errno;
use nix::libc::{self, IPPROTO_IP, IPPROTO_IPV6, SOL_SOCKET};
use splitbrain_kernel::network::{Header, Marks};
use std::net::IpAddr;
use std::os::fd::RawFd;

/// The size of a `cmsghdr`, and the default of `optmem_max`.
const HEADER: usize = 16;
const CONTROL_MAX: u64 = 128 << 10;
/// The offset of `msg_controllen`.
const CONTROL_LENGTH: u64 = 40;
/// The index of the only interface.
const INTERFACE: [u8; 4] = 1_u32.to_le_bytes();

pub struct Control {
    level: i32,
    kind: i32,
    data: Vec<u8>,
}

impl Control {
    /// Returns the messages about a datagram that the options of its socket ask for.
    pub fn of(Header { to, marks, .. }: Header, options: &SetOptions) -> Vec<Control> {
        let number = |value: u8| i32::from(value).to_le_bytes().to_vec();
        let address = [&as_ipv6(to.ip()).octets()[..], &INTERFACE].concat();
        let mut all = vec![(IPPROTO_IPV6, libc::IPV6_RECVPKTINFO, libc::IPV6_PKTINFO, address)];
        match to.ip() {
            IpAddr::V4(ip) => all.extend([
                (IPPROTO_IP, libc::IP_PKTINFO, libc::IP_PKTINFO, [INTERFACE, ip.octets(), ip.octets()].concat()),
                (IPPROTO_IP, libc::IP_RECVTTL, libc::IP_TTL, number(marks.hop_limit)),
                (IPPROTO_IP, libc::IP_RECVTOS, libc::IP_TOS, vec![marks.traffic_class]),
            ]),
            IpAddr::V6(_) => all.extend([
                (IPPROTO_IPV6, libc::IPV6_RECVHOPLIMIT, libc::IPV6_HOPLIMIT, number(marks.hop_limit)),
                (IPPROTO_IPV6, libc::IPV6_RECVTCLASS, libc::IPV6_TCLASS, number(marks.traffic_class)),
            ]),
        }

        let is_on =
            |level, option| options.get(&(level, option)).is_some_and(|value| value.iter().any(|byte| *byte != 0));
        all.into_iter()
            .filter_map(|(level, option, kind, data)| is_on(level, option).then_some(Control { level, kind, data }))
            .collect()
    }
}

impl Call {
    fn controls(&self) -> nix::Result<Vec<Control>> {
        if !matches!(self.number, libc::SYS_sendmsg | libc::SYS_recvmsg) {
            return Ok(Vec::new());
        }
        let [.., start, room] = self.memory.words::<6>(self.arguments[1])?;
        if room > CONTROL_MAX {
            return Err(Errno::ENOBUFS);
        }

        let (mut controls, mut offset) = (Vec::new(), 0);
        while offset + HEADER as u64 <= room {
            let [length, name] = self.memory.words(start.wrapping_add(offset))?;
            let count =
                (length as usize).checked_sub(HEADER).filter(|_| length <= room - offset).ok_or(Errno::EINVAL)?;
            let data = self.memory.read((start + offset + HEADER as u64, count))?;
            controls.push(Control { level: name as i32, kind: (name >> 32) as i32, data });
            offset += length.next_multiple_of(8);
        }
        Ok(controls)
    }

    /// Returns the descriptors that the call passes on, or has received.
    pub(super) fn passed_descriptors(&self) -> nix::Result<Vec<RawFd>> {
        let controls = self.controls()?;
        let rights = controls.iter().filter(|control| (control.level, control.kind) == (SOL_SOCKET, libc::SCM_RIGHTS));
        Ok(rights.flat_map(|control| control.data.as_chunks().0).map(|number| i32::from_le_bytes(*number)).collect())
    }

    /// Returns the marks of the datagram that the call sends.
    pub(super) fn marks(&self, mut marks: Marks) -> nix::Result<Marks> {
        for Control { level, kind, data } in self.controls()? {
            let mark = match (level, kind) {
                (IPPROTO_IPV6, libc::IPV6_HOPLIMIT) | (IPPROTO_IP, libc::IP_TTL) => &mut marks.hop_limit,
                (IPPROTO_IPV6, libc::IPV6_TCLASS) | (IPPROTO_IP, libc::IP_TOS) => &mut marks.traffic_class,
                _ => continue,
            };
            match data[..] {
                [value] | [value, 0, 0, 0] => *mark = value,
                // -1 stands for the default.
                [0xff, 0xff, 0xff, 0xff] => {}
                _ => return Err(Errno::EINVAL),
            }
        }
        Ok(marks)
    }

    /// Writes as much of these messages as fits. Returns the flag `MSG_CTRUNC` if that is not all.
    pub(super) fn put_controls(&self, controls: &[Control]) -> nix::Result<i32> {
        let [.., start, room] = self.memory.words::<6>(self.arguments[1])?;
        let (room, mut bytes, mut flags) = (if start == 0 { 0 } else { room as usize }, Vec::new(), 0);
        for Control { level, kind, data } in controls {
            let length = (HEADER + data.len()).min(room - bytes.len());
            if length < HEADER + data.len() {
                flags = libc::MSG_CTRUNC;
            }
            if let Some(count) = length.checked_sub(HEADER) {
                bytes.extend(
                    [&length.to_le_bytes()[..], &level.to_le_bytes(), &kind.to_le_bytes(), &data[..count]].concat(),
                );
                bytes.resize(bytes.len().next_multiple_of(8).min(room), 0);
            }
        }

        self.memory.write(start, &bytes)?;
        self.memory.put_words(self.arguments[1] + CONTROL_LENGTH, [bytes.len() as u64]).and(Ok(flags))
    }
}
