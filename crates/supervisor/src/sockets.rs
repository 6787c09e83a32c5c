//! The simulated sockets of a program, and the network that they show.

use crate::calls::Files;
use crate::descriptor::Descriptor;
use crate::machine::Identity;
use crate::socket::{SharedNetwork, Socket};
use nix::sys::stat::fstat;
use splitbrain_kernel::network::Transport;
use std::os::fd::OwnedFd;
use std::rc::{Rc, Weak};

pub struct Sockets {
    pub network: SharedNetwork,
    /// A socket closes with its last descriptor.
    open: Vec<Weak<Descriptor>>,
    /// The version of the network that they show.
    shown_version: u64,
    /// Those that are on their way to another process, which keeps them open.
    pub in_transit: Vec<Rc<Descriptor>>,
    /// Whether the program has tried to connect or to send.
    pub has_called_out: bool,
}

impl Sockets {
    pub fn new(network: SharedNetwork) -> Sockets {
        Sockets { network, open: Vec::new(), shown_version: 0, in_transit: Vec::new(), has_called_out: false }
    }

    /// Returns those that are open, in the order of their creation.
    pub fn all(&self) -> impl Iterator<Item = Rc<Descriptor>> {
        self.open.iter().filter_map(Weak::upgrade)
    }

    pub fn add(&mut self, socket: Socket) -> Rc<Descriptor> {
        socket.show();
        let descriptor = Rc::new(Descriptor::Socket(socket));
        self.open.push(Rc::downgrade(&descriptor));
        descriptor
    }

    /// Returns the socket in transit that a process has received as this file.
    pub fn arrive(&mut self, received: &OwnedFd) -> Option<Rc<Descriptor>> {
        let identity = |file: &OwnedFd| fstat(file).map(Identity::from).ok();
        let index = self.in_transit.iter().position(|sent| sent.stream().and_then(identity) == identity(received))?;
        Some(self.in_transit.remove(index))
    }

    /// Returns a table of /proc/net.
    pub fn listing(&self, transport: Transport, is_ipv6: bool, files: &mut Files) -> String {
        let open: Vec<Rc<Descriptor>> = self.all().collect();
        let mut inode = |id| {
            let status = open.iter().find_map(|descriptor| match &**descriptor {
                Descriptor::Socket(socket) if socket.id == id => fstat(&socket.near).ok(),
                _ => None,
            });
            status.map_or(0, |status| files.shown_inode(status.into()))
        };
        self.network.borrow().listing(transport, is_ipv6, &mut inode)
    }

    pub fn has_news(&self) -> bool {
        self.network.borrow().version() != self.shown_version
    }

    /// Makes each descriptor as ready as its socket. Returns whether any has changed.
    pub fn show(&mut self) -> bool {
        self.shown_version = self.network.borrow().version();
        self.open.retain(|descriptor| descriptor.strong_count() > 0);

        let mut has_changed = false;
        for descriptor in &self.open {
            if let Some(Descriptor::Socket(socket)) = descriptor.upgrade().as_deref() {
                has_changed |= socket.show();
            }
        }
        has_changed
    }
}
