// Saves many results of every function of `Math`, so that its digest shows a difference in any last bit.
const isFunction = (name) => typeof Math[name] === "function" && name !== "sumPrecise";
const NAMES = Object.getOwnPropertyNames(Math).filter(isFunction);

protocol({
  nodes: 1,
  start(cx) {
    cx.setTimer("compute", 10);
    return { rounds: 0 };
  },
  timers: {
    compute(node, _, cx) {
      const pairs = Array.from({ length: 100 }, () => [Math.random() * 3, Math.random() * 7]);
      const results = (x, y) => [x ** y, ...NAMES.map((name) => Math[name](x, y))];
      cx.save(pairs.map(([x, y]) => results(x, y).map((result) => (Number.isNaN(result) ? null : result))));
      if (++node.rounds < 20) cx.setTimer("compute", 10);
    },
  },
  eventually: { "all rounds end": (nodes) => nodes.n1.rounds === 20 },
});
