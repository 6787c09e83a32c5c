// Uses each key of a protocol, and each member of `cx`.
protocol({
  about: "A front end counts requests at two back ends",
  assumes: ["no-crashes", "no-loss", "no-duplicates", "timing"],
  timeout: 50,
  timeLimit: 5000,
  settings: { step: 1 },
  scenario: { duration: "2s" },
  constraint: (node) => (node.count ?? 0) <= 1,
  roles: {
    front: {
      start: (cx) => ({ role: cx.role, open: new Map(), known: new Set(cx.nodes), last: 0 }),
      requests: {
        add(node, request, cx) {
          node.open.set(request.id, request);
          cx.send(cx.choose(cx.roles.back), "Add", { id: request.id, number: request.number });
          cx.setTimer("patience", [100, 200], request.id);
        },
        clock(node, request, cx) {
          if (cx.choose(4) === 0) return cx.refuse(request);
          cx.broadcast("Hello", { at: Date.now(), draw: Math.floor(Math.random() * 10) });
          cx.reply(request, cx.now());
        },
      },
      messages: {
        Added(node, { id, count }, cx) {
          if (!node.open.has(id)) return;
          cx.cancelTimer("patience", id);
          cx.reply(node.open.get(id), count);
          node.open.delete(id);
          node.last = count;
        },
      },
      timers: { patience: (node, id) => void node.open.delete(id) },
    },
    back: {
      nodes: 2,
      start: (cx) => cx.saved ?? { count: 0, index: cx.index, peers: cx.peers.length },
      requests: { clock: (node, request, cx) => cx.redirect(request, cx.roles.front[0]) },
      messages: {
        Add(node, { id }, cx) {
          node.count += cx.settings.step;
          cx.save(node);
          cx.send([cx.from], "Added", { id, count: node.count });
        },
        Hello: (node, { at, draw }, cx) => console.log(cx.id, at, draw),
      },
    },
  },
  always: { "counts are whole steps": (nodes, { settings, saved }) => saved.back.every((disk) => !disk || disk.count % settings.step === 0) },
  sometimes: { "a count is reported": (nodes) => nodes.n1.last > 0 },
  eventually: { "a back end counts": (nodes) => nodes.back.some((node) => node.count > 0) },
});
