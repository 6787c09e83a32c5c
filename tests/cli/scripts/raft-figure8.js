const FIXED = false;
// Raft, where a leader commits an entry of an earlier term by counting its replicas.
// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), figure 8, 5.4.2.

const majority = (cx) => Math.floor(cx.nodes.length / 2) + 1;
const termAt = (node, index) => (index === 0 ? 0 : node.log[index - 1].term);
const persist = (node, cx) => cx.save({ term: node.term, vote: node.vote, log: node.log });
const wait = (cx) => cx.setTimer("election", [150, 300]);

function observe(node, term, cx) {
  if (term <= node.term) return;
  if (node.role === "leader") wait(cx);
  Object.assign(node, { term, vote: null, role: "follower", leader: null, open: {} });
  persist(node, cx);
}

function replicate(node, peer, cx) {
  const prev = node.next[peer] - 1;
  const entries = node.log.slice(prev, prev + 4);
  cx.send(peer, "Append", { term: node.term, prev, prevTerm: termAt(node, prev), entries, commit: node.commit });
}

function advance(node, cx) {
  for (let index = node.log.length; index > node.commit; index--) {
    if (FIXED && termAt(node, index) !== node.term) break;
    if (1 + cx.peers.filter((peer) => node.match[peer] >= index).length < majority(cx)) continue;
    while (node.commit < index) {
      node.commit++;
      if (node.open[node.commit]) cx.reply(node.open[node.commit], node.commit);
      delete node.open[node.commit];
    }
  }
}

protocol({
  nodes: 3,
  timeout: 150,
  start(cx) {
    wait(cx);
    const disk = cx.saved ?? { term: 0, vote: null, log: [] };
    return { ...disk, role: "follower", leader: null, commit: 0, votes: new Set(), next: {}, match: {}, open: {} };
  },
  timers: {
    election(node, key, cx) {
      if (node.role === "leader") return;
      Object.assign(node, { term: node.term + 1, vote: cx.id, role: "candidate", leader: null });
      node.votes = new Set([cx.id]);
      persist(node, cx);
      cx.broadcast("Ask", { term: node.term, length: node.log.length, last: termAt(node, node.log.length) });
      wait(cx);
    },
    heartbeat(node, key, cx) {
      if (node.role !== "leader") return;
      for (const peer of cx.peers) replicate(node, peer, cx);
      cx.setTimer("heartbeat", 50);
    },
  },
  requests: {
    append(node, request, cx) {
      if (node.role !== "leader") return node.leader ? cx.redirect(request, node.leader) : cx.refuse(request);
      node.log.push({ term: node.term, id: request.id });
      node.open[node.log.length] = request;
      persist(node, cx);
      for (const peer of cx.peers) replicate(node, peer, cx);
    },
  },
  messages: {
    Ask(node, { term, length, last }, cx) {
      observe(node, term, cx);
      const mine = termAt(node, node.log.length);
      if (term < node.term || (node.vote !== null && node.vote !== cx.from)) return;
      if (last < mine || (last === mine && length < node.log.length)) return;
      node.vote = cx.from;
      persist(node, cx);
      wait(cx);
      cx.send(cx.from, "Vote", { term });
    },
    Vote(node, { term }, cx) {
      if (node.role !== "candidate" || term !== node.term) return;
      if (node.votes.add(cx.from).size < majority(cx)) return;
      node.role = "leader";
      for (const peer of cx.peers) {
        node.next[peer] = node.log.length + 1;
        node.match[peer] = 0;
        replicate(node, peer, cx);
      }
      cx.setTimer("heartbeat", 50);
    },
    Append(node, { term, prev, prevTerm, entries, commit }, cx) {
      observe(node, term, cx);
      if (term === node.term) {
        node.role = "follower";
        node.leader = cx.from;
        wait(cx);
      }
      if (term < node.term || prev > node.log.length || termAt(node, prev) !== prevTerm) {
        return cx.send(cx.from, "Appended", { term: node.term, ok: false, index: node.commit });
      }
      let changed = false;
      entries.forEach((entry, i) => {
        if (prev + i < node.log.length && node.log[prev + i].term === entry.term) return;
        node.log.length = prev + i;
        node.log.push(entry);
        changed = true;
      });
      if (changed) persist(node, cx);
      node.commit = Math.max(node.commit, Math.min(commit, prev + entries.length));
      cx.send(cx.from, "Appended", { term, ok: true, index: prev + entries.length });
    },
    Appended(node, { term, ok, index }, cx) {
      observe(node, term, cx);
      if (node.role !== "leader" || term !== node.term) return;
      if (!ok) {
        node.next[cx.from] = Math.min(node.log.length, Math.max(index, node.match[cx.from])) + 1;
        return;
      }
      if (index <= node.match[cx.from]) return;
      node.match[cx.from] = index;
      node.next[cx.from] = index + 1;
      advance(node, cx);
      if (index < node.log.length) replicate(node, cx.from, cx);
    },
  },
  always: {
    "one leader in a term": (nodes) => {
      const terms = nodes.filter((node) => node.role === "leader").map((node) => node.term);
      return new Set(terms).size === terms.length;
    },
    "later leaders have all committed entries": (nodes) =>
      nodes.every((a) => a.commit === 0 || nodes.every((b) =>
        b.role !== "leader" || b.term < a.term || b.log[a.commit - 1]?.id === a.log[a.commit - 1].id)),
  },
  sometimes: { "an entry is committed": (nodes) => nodes.some((node) => node.commit > 0) },
  constraint: (node) => node.term <= 4,
});
