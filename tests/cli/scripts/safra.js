const FIXED = false;
// Termination detection on a ring with message counters. A node that receives a message does not turn black, so
// counters read at different times can cancel out. Sources: Dijkstra, EWD 998, "Shmuel Safra's version of termination
// detection" (1987); Mattern, "Algorithms for distributed termination detection" (1987), on naive counting.

const next = (cx) => cx.nodes[(cx.index + 1) % cx.nodes.length];

function pass(node, cx) {
  if (node.active || !node.token) return;
  const { sum, black } = node.token;
  node.token = null;
  if (cx.index !== 0) cx.send(next(cx), "Token", { sum: sum + node.count, black: black || node.black });
  else if (!black && !node.black && sum + node.count === 0) node.terminated = true;
  else cx.send(next(cx), "Token", { sum: 0, black: false });
  node.black = false;
}

protocol({
  nodes: 3,
  assumes: ["no-crashes", "no-loss", "no-duplicates"],
  start(cx) {
    cx.setTimer("work", [1, 50]);
    const token = cx.index === 0 ? { sum: 0, black: true } : null;
    return { active: true, budget: 3, count: 0, black: false, token, terminated: false };
  },
  timers: {
    work(node, key, cx) {
      if (node.budget > 0 && cx.choose(2) === 1) {
        node.budget--;
        node.count++;
        cx.send(cx.choose(cx.peers), "Job", {});
        cx.setTimer("work", [1, 50]);
      } else {
        node.active = false;
        pass(node, cx);
      }
    },
  },
  messages: {
    Job(node, message, cx) {
      node.count--;
      node.active = true;
      if (FIXED) node.black = true;
      cx.setTimer("work", [1, 50]);
    },
    Token(node, token, cx) {
      node.token = token;
      pass(node, cx);
    },
  },
  always: {
    "termination is real": (nodes) =>
      !nodes.n1?.terminated || (nodes.every((n) => !n.active) && nodes.reduce((sum, n) => sum + n.count, 0) === 0),
  },
  eventually: { "termination is detected": (nodes) => nodes.n1?.terminated === true },
});
