const FIXED = false;
// Chain replication. When the middle server fails, its predecessor does not first send the updates that it has lost.
// Source: van Renesse and Schneider, "Chain Replication" (OSDI 2004), section 3, "Failure of Other Servers".
// Servers are fail-stop: one that restarts only reports its own death, which gives a perfect failure detector.

const successor = (node, cx) => node.chain[node.chain.indexOf(cx.id) + 1];
const predecessor = (node, cx) => node.chain[node.chain.indexOf(cx.id) - 1];
const alive = (handler) => (node, message, cx) => {
  if (node.role !== "dead") handler(node, message, cx);
};

function acknowledge(node, seq, cx) {
  while (node.sent.length > 0 && node.sent[0].seq <= seq) {
    const done = node.sent.shift().seq;
    if (node.open[done]) cx.reply(node.open[done], "ok");
    delete node.open[done];
  }
  if (predecessor(node, cx)) cx.send(predecessor(node, cx), "Ack", { seq });
}

function apply(node, update, cx) {
  node.seq = update.seq;
  node.data[update.key] = update.value;
  node.sent.push(update);
  if (successor(node, cx)) cx.send(successor(node, cx), "Update", update);
  else acknowledge(node, update.seq, cx);
}

protocol({
  nodes: 3,
  failures: 1,
  assumes: ["ordered-links", "no-loss"],
  start(cx) {
    const role = cx.saved ? "dead" : cx.index === 0 ? "leader" : "server";
    if (cx.saved) cx.broadcast("Failed", {});
    else cx.save(true);
    return { role, chain: [...cx.nodes], seq: 0, data: {}, sent: [], open: {} };
  },
  requests: {
    put(node, request, cx) {
      if (node.role !== "leader") return cx.refuse(request);
      node.open[node.seq + 1] = request;
      apply(node, { seq: node.seq + 1, key: request.key, value: request.value }, cx);
    },
    get(node, request, cx) {
      if (node.role === "dead" || successor(node, cx)) return cx.refuse(request);
      cx.reply(request, node.data[request.key] ?? null);
    },
  },
  messages: {
    Update: alive((node, update, cx) => {
      if (update.seq > node.seq) apply(node, update, cx);
    }),
    Ack: alive((node, { seq }, cx) => acknowledge(node, seq, cx)),
    Failed: alive((node, message, cx) => {
      const wasNext = successor(node, cx) === cx.from;
      node.chain = node.chain.filter((id) => id !== cx.from);
      if (node.chain[0] === cx.id) node.role = "leader";
      if (!successor(node, cx)) acknowledge(node, node.seq, cx);
      else if (FIXED && wasNext) for (const update of node.sent) cx.send(successor(node, cx), "Update", update);
    }),
  },
});
