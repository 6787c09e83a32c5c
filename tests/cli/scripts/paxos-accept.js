const FIXED = false;
// "Paxos Made Simple" (Lamport 2001) read literally: an acceptor that accepts a ballot does not raise its promise.
// Source: Stack Overflow question 29880949, and Brooker, "The Bug in Paxos Made Simple" (2021).

const quorum = (cx) => Math.floor(cx.roles.acceptor.length / 2) + 1;

function begin(node, cx) {
  node.round++;
  cx.save({ round: node.round });
  Object.assign(node, { ballot: node.round * 10 + cx.index, promises: new Map(), accepts: new Set(), value: null });
  cx.send(cx.roles.acceptor, "Prepare", { ballot: node.ballot });
  cx.setTimer("retry", [100, 200]);
}

protocol({
  roles: {
    proposer: {
      nodes: 2,
      start: (cx) => ({
        round: cx.saved?.round ?? 0, ballot: 0, promises: new Map(), accepts: new Set(),
        value: null, chosen: null, open: [],
      }),
      requests: {
        propose(node, request, cx) {
          if (node.chosen !== null) return cx.reply(request, node.chosen);
          if (node.open.push(request) === 1) begin(node, cx);
        },
      },
      timers: { retry: (node, key, cx) => begin(node, cx) },
      messages: {
        Promise(node, { ballot, accepted }, cx) {
          if (ballot !== node.ballot || node.value !== null) return;
          if (node.promises.set(cx.from, accepted).size < quorum(cx)) return;
          const best = [...node.promises.values()].filter(Boolean).sort((a, b) => b.ballot - a.ballot)[0];
          node.value = best ? best.value : node.open[0].number;
          cx.send(cx.roles.acceptor, "Accept", { ballot, value: node.value });
        },
        Accepted(node, { ballot }, cx) {
          if (ballot !== node.ballot || node.accepts.add(cx.from).size < quorum(cx)) return;
          node.chosen = node.value;
          cx.cancelTimer("retry");
          for (const request of node.open.splice(0)) cx.reply(request, node.chosen);
        },
        Nack(node, { promised }) {
          node.round = Math.max(node.round, Math.floor(promised / 10));
        },
      },
    },
    acceptor: {
      nodes: 3,
      start: (cx) => cx.saved ?? { promised: 0, accepted: null },
      messages: {
        Prepare(node, { ballot }, cx) {
          if (ballot <= node.promised) return cx.send(cx.from, "Nack", { promised: node.promised });
          node.promised = ballot;
          cx.save(node);
          cx.send(cx.from, "Promise", { ballot, accepted: node.accepted });
        },
        Accept(node, { ballot, value }, cx) {
          if (ballot < node.promised) return cx.send(cx.from, "Nack", { promised: node.promised });
          if (FIXED) node.promised = ballot;
          node.accepted = { ballot, value };
          cx.save(node);
          cx.send(cx.from, "Accepted", { ballot });
        },
      },
    },
  },
  always: {
    "all clients learn one value": (nodes, { history }) =>
      new Set(history.filter((r) => r.status === "replied").map((r) => r.result)).size <= 1,
  },
  constraint: (node) => (node.round ?? 0) <= 2,
});
