//! The options of simulated sockets. Those without an effect here, such as `TCP_NODELAY`, only keep their value.

use super::dispatch::{Call, DONE, Handled, unsupported};
use crate::socket::{Socket, errno};
use crate::supervisor::Supervisor;
use nix::libc::{self, IPPROTO_IP, IPPROTO_TCP, SOL_SOCKET};
use splitbrain_core::node::Nanos;
use splitbrain_kernel::network::Transport;

/// The maximum length of a value.
const VALUE_MAX: usize = 256;
/// The size that both buffers seem to have.
const BUFFER: i32 = 256 << 10;

impl Supervisor {
    pub(super) fn set_option(&mut self, call: &Call, socket: &Socket) -> Handled {
        let [_, level, name, address, length, _] = call.arguments;
        let (option, memory) = ((level as i32, name as i32), call.memory);
        let value = memory.read((address, (length as u32 as usize).min(VALUE_MAX)))?;
        let number = || memory.half_word(address).map(u64::from);
        let timeout = || memory.time(address, 1000).map(|time| time.filter(|time| *time > 0).map(Nanos));

        let mut network = self.network.borrow_mut();
        let settings = network.settings(socket.id);
        match option {
            (SOL_SOCKET, libc::SO_REUSEPORT) => settings.shares_port = number()? != 0,
            (SOL_SOCKET, libc::SO_KEEPALIVE) => settings.keeps_alive = number()? != 0,
            (SOL_SOCKET, libc::SO_LINGER) => {
                settings.resets_on_close = number()? != 0 && memory.half_word(address + 4)? == 0
            }
            (SOL_SOCKET, libc::SO_RCVTIMEO) => settings.receive_timeout = timeout()?,
            (SOL_SOCKET, libc::SO_SNDTIMEO) => settings.send_timeout = timeout()?,
            (IPPROTO_TCP, libc::TCP_KEEPIDLE) => settings.keep_idle = Nanos::from_secs(number()?.clamp(1, 32767)),
            (IPPROTO_TCP, libc::TCP_KEEPINTVL) => settings.keep_interval = Nanos::from_secs(number()?.clamp(1, 32767)),
            (IPPROTO_TCP, libc::TCP_KEEPCNT) => settings.keep_count = number()?.clamp(1, 127),
            (IPPROTO_TCP, libc::TCP_USER_TIMEOUT) => {
                settings.user_timeout = Some(Nanos::from_millis(number()?)).filter(|time| *time > Nanos::ZERO);
            }
            (IPPROTO_IP, libc::IP_ADD_MEMBERSHIP | libc::MCAST_JOIN_GROUP) => {
                return unsupported("joins a multicast group");
            }
            _ => {}
        }
        socket.options.borrow_mut().insert(option, value);
        DONE
    }

    pub(super) fn get_option(&mut self, call: &Call, socket: &Socket) -> Handled {
        let [_, level, name, address, length_at, _] = call.arguments;
        let (option, room) = ((level as i32, name as i32), call.memory.half_word(length_at)? as usize);
        let mut network = self.network.borrow_mut();
        let (transport, listens) = network.kind(socket.id);
        let either = |tcp: i32, udp: i32| Some(if transport == Transport::Tcp { tcp } else { udp });

        let number = match option {
            (SOL_SOCKET, libc::SO_ERROR) => Some(network.take_error(socket.id).map_or(0, |error| errno(error) as i32)),
            (SOL_SOCKET, libc::SO_TYPE) => either(libc::SOCK_STREAM, libc::SOCK_DGRAM),
            (SOL_SOCKET, libc::SO_PROTOCOL) => either(IPPROTO_TCP, libc::IPPROTO_UDP),
            (SOL_SOCKET, libc::SO_DOMAIN) => Some(libc::AF_INET),
            (SOL_SOCKET, libc::SO_ACCEPTCONN) => Some(listens.into()),
            (SOL_SOCKET, libc::SO_RCVBUF | libc::SO_SNDBUF) => Some(BUFFER),
            (IPPROTO_TCP, libc::TCP_MAXSEG) => Some(8960),
            _ => None,
        };
        let value = match (number, socket.options.borrow().get(&option)) {
            (Some(number), _) => number.to_le_bytes().to_vec(),
            (None, Some(set)) => set.clone(),
            (None, None) if option == (IPPROTO_IP, libc::IP_OPTIONS) => Vec::new(),
            (None, None) => vec![0; VALUE_MAX],
        };

        let length = value.len().min(room);
        call.memory.write(address, &value[..length])?;
        call.memory.write(length_at, &(length as u32).to_le_bytes()).and(DONE)
    }
}
