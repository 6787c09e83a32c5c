// Viewstamped Replication Revisited.
// Mistake (section 5.2): state transfer first cuts the log back to the commit number.
const FIXED = false;
const primary = (view, cx) => cx.nodes[view % cx.nodes.length];
const quorum = (cx) => Math.floor(cx.nodes.length / 2) + 1;
const isPrimary = (r, cx) => primary(r.view, cx) === cx.id;
const patience = (cx) => cx.setTimer("suspect", [250, 400]);

function changeView(r, view, cx) {
  Object.assign(r, { view, status: "view-change", votes: [cx.id], logs: {}, oks: {}, waiting: {} });
  cx.broadcast("StartViewChange", { view });
  patience(cx);
}
function becomeNormal(r, view, log, commit, cx) {
  Object.assign(r, { view, log, status: "normal", lastNormal: view, votes: [], logs: {}, oks: {}, waiting: {} });
  r.commit = Math.max(r.commit, commit);
  patience(cx);
}
function prepare(r, cx) {
  cx.broadcast("Prepare", { view: r.view, op: r.log.length, value: r.log.at(-1) ?? null, commit: r.commit });
}

protocol({
  about: "VR Revisited without recovery",
  assumes: ["no-crashes"],
  start(cx) {
    patience(cx);
    cx.setTimer("beat", 100);
    return { view: 0, status: "normal", lastNormal: 0, log: [], commit: 0, votes: [], logs: {}, oks: {}, waiting: {} };
  },
  requests: {
    append(r, request, cx) {
      if (!isPrimary(r, cx)) return cx.redirect(request, primary(r.view, cx));
      if (r.status !== "normal") return cx.refuse(request);
      r.log.push(request.number);
      r.waiting[r.log.length] = request;
      prepare(r, cx);
    },
  },
  timers: {
    beat(r, _, cx) {
      if (r.status === "normal" && isPrimary(r, cx)) prepare(r, cx);
      cx.setTimer("beat", 100);
    },
    suspect(r, _, cx) {
      if (r.status === "normal" && isPrimary(r, cx)) return patience(cx);
      changeView(r, r.view + 1, cx);
    },
  },
  messages: {
    Prepare(r, m, cx) {
      if (m.view < r.view) return cx.send(cx.from, "StartViewChange", { view: r.view });
      patience(cx);
      if (m.view > r.view || r.status !== "normal") {
        if (!FIXED && r.status === "normal") becomeNormal(r, m.view, r.log.slice(0, r.commit), r.commit, cx);
        return cx.send(cx.from, "GetState", { view: m.view, op: r.commit });
      }
      if (m.op > r.log.length + 1) return cx.send(cx.from, "GetState", { view: m.view, op: r.commit });
      if (m.op === r.log.length + 1) r.log.push(m.value);
      r.commit = Math.max(r.commit, m.commit);
      cx.send(cx.from, "PrepareOk", { view: r.view, op: r.log.length });
    },
    PrepareOk(r, m, cx) {
      if (m.view !== r.view || r.status !== "normal") return;
      r.oks[cx.from] = Math.max(r.oks[cx.from] ?? 0, m.op);
      const ops = [r.log.length, ...Object.values(r.oks)].sort((a, b) => b - a);
      while (r.commit < (ops[quorum(cx) - 1] ?? 0)) {
        const request = r.waiting[++r.commit];
        if (request) cx.reply(request, r.commit);
        delete r.waiting[r.commit];
      }
    },
    GetState(r, m, cx) {
      if (m.view !== r.view || r.status !== "normal") return;
      cx.send(cx.from, "NewState", { view: r.view, op: m.op, tail: r.log.slice(m.op), commit: r.commit });
    },
    NewState(r, m, cx) {
      if (m.view < r.view) return;
      if (m.view === r.view && r.status === "normal" && m.op + m.tail.length <= r.log.length) return;
      becomeNormal(r, m.view, [...r.log.slice(0, m.op), ...m.tail], m.commit, cx);
      cx.send(cx.from, "PrepareOk", { view: r.view, op: r.log.length });
    },
    StartViewChange(r, m, cx) {
      if (m.view > r.view) changeView(r, m.view, cx);
      if (m.view !== r.view || r.status !== "view-change" || r.votes.includes(cx.from)) return;
      r.votes.push(cx.from);
      if (r.votes.length !== quorum(cx)) return;
      const { view, log, lastNormal, commit } = r;
      cx.send(primary(view, cx), "DoViewChange", { view, log, lastNormal, commit });
    },
    DoViewChange(r, m, cx) {
      if (m.view > r.view) changeView(r, m.view, cx);
      if (m.view !== r.view || r.status !== "view-change") return;
      r.logs[cx.from] = m;
      r.logs[cx.id] = { log: [...r.log], lastNormal: r.lastNormal, commit: r.commit };
      const all = Object.values(r.logs);
      if (all.length < quorum(cx)) return;
      const [best] = all.sort((a, b) => b.lastNormal - a.lastNormal || b.log.length - a.log.length);
      becomeNormal(r, r.view, best.log, Math.max(...all.map((d) => d.commit)), cx);
      cx.broadcast("StartView", { view: r.view, log: r.log, commit: r.commit });
    },
    StartView(r, m, cx) {
      if (m.view < r.view || (m.view === r.view && r.status === "normal")) return;
      becomeNormal(r, m.view, m.log, m.commit, cx);
      cx.send(cx.from, "PrepareOk", { view: r.view, op: r.log.length });
    },
  },
  constraint: (r) => r.view <= 2,
  always: {
    "committed operations are in the log": (nodes) => nodes.every((r) => r.commit <= r.log.length),
    "committed operations agree": (nodes) =>
      nodes.every((a) =>
        nodes.every((b) => a.log.slice(0, Math.min(a.commit, b.commit)).every((v, i) => v === b.log[i]))),
  },
  sometimes: { "two view changes": (nodes) => nodes.some((r) => r.lastNormal >= 2) },
});
