// Chandy and Lamport's snapshot of a bank. It is correct over reliable links that keep their order.
const FIXED = true;
function record(node, cx) {
  node.snapshot = node.money;
  node.listening = [...cx.peers];
  cx.broadcast("Marker", {});
}
protocol({
  assumes: ["no-crashes", "no-loss", "no-duplicates"],
  scenario: { network: { order: "fifo" } },
  start(cx) {
    cx.setTimer("pay", [1, 20]);
    if (cx.index === 0) cx.setTimer("begin", [10, 60]);
    return { money: 10, payments: 0, snapshot: null, listening: [] };
  },
  timers: {
    begin: (node, _, cx) => record(node, cx),
    pay(node, _, cx) {
      node.money--;
      cx.send(cx.choose(cx.peers), "Coin", {});
      if (++node.payments < 5) cx.setTimer("pay", [1, 20]);
    },
  },
  messages: {
    Coin(node, _, cx) {
      node.money++;
      if (FIXED && node.listening.includes(cx.from)) node.snapshot++;
    },
    Marker(node, _, cx) {
      if (node.snapshot === null) record(node, cx);
      node.listening = node.listening.filter((id) => id !== cx.from);
    },
  },
  constraint: (node) => node.payments <= 1,
  always: {
    "the snapshot has all the money": (nodes) =>
      nodes.some((n) => n.snapshot === null || n.listening.length > 0) ||
      nodes.reduce((sum, n) => sum + n.snapshot, 0) === 10 * nodes.length,
  },
});
