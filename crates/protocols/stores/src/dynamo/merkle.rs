//! Anti-entropy (section 4.7). Two nodes compare Merkle trees over their common keys, and descend where they differ.

use super::Dynamo;
use super::membership::send;
use super::state::{Message, Siblings, Timer};
use crate::families::versioned_store::VersionFact;
use splitbrain_core::node::{Context, Digest, NodeId};
use splitbrain_families::store::Key;

/// The root has position 1, and the children of p have 2p and 2p + 1.
const LEAVES: usize = 16;

fn leaf_of(key: Key) -> usize {
    LEAVES + (Digest::fingerprint(&key) % LEAVES as u64) as usize
}

impl Dynamo {
    fn shares(&self, key: Key, peer: NodeId, cx: &Context<Self>) -> bool {
        self.preferred(key, cx.config().copies).contains(&peer)
    }

    fn tree(&self, peer: NodeId, cx: &Context<Self>) -> [u64; 2 * LEAVES] {
        let mut tree = [0; 2 * LEAVES];
        for (key, hash) in self.hashes.iter().filter(|(key, _)| self.shares(**key, peer, cx)) {
            tree[leaf_of(*key)] = Digest::fingerprint(&(tree[leaf_of(*key)], key, hash));
        }
        for parent in (1..LEAVES).rev() {
            tree[parent] = Digest::fingerprint(&(tree[2 * parent], tree[2 * parent + 1]));
        }
        tree
    }

    pub(super) fn compare(&mut self, cx: &mut Context<Self>) {
        self.purge_tombstones(cx);
        let Some(peer) = self.rounds.next(Timer::AntiEntropy, cx.config().anti_entropy, cx) else { return };

        let root = self.tree(peer, cx)[1];
        cx.fact(VersionFact::Compared { peer, root });
        send(peer, Message::Hashes(vec![(1, root)]), cx);
    }

    pub(super) fn on_hashes(&self, peer: NodeId, theirs: &[(usize, u64)], cx: &mut Context<Self>) {
        let tree = self.tree(peer, cx);
        let differing: Vec<usize> = theirs.iter().filter(|(at, hash)| tree[*at] != *hash).map(|(at, _)| *at).collect();
        match differing.first() {
            None => {}
            Some(LEAVES..) => self.send_leaves(peer, &differing, differing.clone(), cx),
            Some(_) => {
                let children = differing.iter().flat_map(|parent| [2 * parent, 2 * parent + 1]);
                send(peer, Message::Hashes(children.map(|at| (at, tree[at])).collect()), cx);
            }
        }
    }

    pub(super) fn on_leaves(
        &mut self,
        peer: NodeId,
        copies: &[(Key, Siblings)],
        wanted: &[usize],
        cx: &mut Context<Self>,
    ) {
        for (key, copy) in copies {
            self.store(*key, cx.id(), copy, cx);
        }
        self.send_leaves(peer, wanted, Vec::new(), cx);
    }

    fn send_leaves(&self, peer: NodeId, leaves: &[usize], wanted: Vec<usize>, cx: &mut Context<Self>) {
        let mut copies = Vec::new();
        for (key, copy) in &cx.stable().copies {
            if leaves.contains(&leaf_of(*key)) && self.shares(*key, peer, cx) {
                copies.push((*key, copy.clone()));
            }
        }

        if !copies.is_empty() || !wanted.is_empty() {
            send(peer, Message::Leaves { copies, wanted }, cx);
        }
    }
}
