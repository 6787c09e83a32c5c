// Chord's ring, after Zave. n1, n4 and n5 are the stable base. n2 and n3 join, and n3 fails for good.
// Mistake: a node joins with one successor, and adopts a new successor without asking whether it lives.
const FIXED = false;
const BASE = { n1: ["n4", "n5"], n4: ["n5", "n1"], n5: ["n1", "n4"] };
const between = (a, x, b) => (a < b ? a < x && x < b : a < x || x < b);
const member = (handler) => (node, m, cx) => (node.role === "member" ? handler(node, m, cx) : undefined);

protocol({
  about: "Chord's ring maintenance",
  nodes: 5,
  assumes: ["no-crashes", "no-loss", "timing"],
  start(cx) {
    cx.setTimer("tick", BASE[cx.id] ? [50, 200] : [50, 1500]);
    if (cx.id === "n3") cx.setTimer("fail", [500, 2500]);
    const pred = Object.keys(BASE).find((id) => BASE[id][0] === cx.id) ?? null;
    const role = BASE[cx.id] ? "member" : "outside";
    return { id: cx.id, role, succ: [...(BASE[cx.id] ?? [])], pred, asked: null, quiet: 0 };
  },
  timers: {
    fail(node, _, cx) {
      node.role = "failed";
      cx.cancelTimer("tick");
    },
    tick(node, _, cx) {
      cx.setTimer("tick", [150, 250]);
      if (node.role === "outside") return cx.send("n1", "Find", { id: cx.id });
      if (node.asked === node.succ[0]) node.succ.shift();
      if (++node.quiet > 3) Object.assign(node, { pred: null, quiet: 0 });
      node.asked = node.succ[0] ?? null;
      if (node.asked) cx.send(node.asked, "Ask", {});
    },
  },
  messages: {
    Find: member((node, { id }, cx) => {
      if (node.succ.length === 0 || id === cx.id) return;
      if (between(cx.id, id, node.succ[0])) cx.send(id, "Found", { succ: node.succ });
      else cx.send(node.succ[0], "Find", { id });
    }),
    Found(node, { succ }) {
      if (node.role === "outside") Object.assign(node, { role: "member", succ: FIXED ? succ : succ.slice(0, 1) });
    },
    Ask: member((node, _, cx) => cx.send(cx.from, "Answer", { pred: node.pred, succ: node.succ })),
    Answer: member((node, { pred, succ }, cx) => {
      if (cx.from === node.asked) node.asked = null;
      if (cx.from !== node.succ[0] && !between(cx.id, cx.from, node.succ[0])) return;
      node.succ = [cx.from, ...succ.slice(0, 1)];
      if (pred && between(cx.id, pred, cx.from)) {
        if (FIXED) cx.send(pred, "Ask", {});
        else node.succ = [pred, cx.from];
      }
      cx.send(node.succ[0], "Notify", {});
    }),
    Notify: member((node, _, cx) => {
      if (!node.pred || between(node.pred, cx.from, cx.id)) node.pred = cx.from;
      if (node.pred === cx.from) node.quiet = 0;
    }),
  },
  always: {
    "every member has a live successor": (nodes) =>
      nodes.every((node) => node.role !== "member" || node.succ.some((id) => nodes[id].role === "member")),
  },
  sometimes: { "all five are members": (nodes) => nodes.every((node) => node.role === "member") },
  eventually: {
    "the ring is ideal": (nodes) =>
      ["n1", "n2", "n4", "n5"].every((id, i, ring) => nodes[id].succ[0] === ring[(i + 1) % 4]) &&
      nodes.n3.role === "failed",
  },
});
