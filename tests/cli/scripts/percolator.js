// Percolator with parallel prewrites, as in TiKV. Mistake: a rollback leaves no record, so a late prewrite locks again.
const FIXED = false;

function commit(s, ts, commitTs, cx) {
  if (s.lock !== ts) return;
  Object.assign(s, { lock: null, newest: commitTs });
  s.committed[ts] = commitTs;
  cx.cancelTimer("ttl");
  cx.save(s);
}
function rollBack(s, ts, cx) {
  if (s.lock === ts) {
    s.lock = null;
    s.undone.push(ts); // only for the property
    cx.cancelTimer("ttl");
  }
  if (FIXED && !s.tombstones.includes(ts)) s.tombstones.push(ts);
  cx.save(s);
}
function drive(c, cx) {
  const t = c.txn;
  if (t.phase === "start" || t.phase === "commit-ts")
    cx.send(cx.roles.oracle, "GetTs", { id: t.request.id, phase: t.phase });
  if (t.phase === "prewrite") cx.send(cx.roles.shard.filter((id) => !t.locked.includes(id)), "Prewrite", { ts: t.ts });
  if (t.phase === "commit") cx.send(cx.roles.shard[0], "Commit", { ts: t.ts, commitTs: t.commitTs });
  cx.setTimer("retry", 100);
}
function end(c, cx) {
  c.txn = null;
  cx.cancelTimer("retry");
}

protocol({
  about: "Percolator's commit over two shards",
  roles: {
    oracle: {
      start: (cx) => cx.saved ?? { ts: 0 },
      messages: {
        GetTs(o, m, cx) {
          o.ts++;
          cx.save(o);
          cx.send(cx.from, "Ts", { ...m, ts: o.ts });
        },
      },
    },
    shard: {
      nodes: 2,
      start(cx) {
        if (cx.saved?.lock) cx.setTimer("ttl", 200);
        return cx.saved ?? { lock: null, newest: 0, committed: {}, tombstones: [], undone: [] };
      },
      timers: {
        ttl(s, _, cx) {
          cx.send(cx.roles.shard[0], "Check", { ts: s.lock });
          cx.setTimer("ttl", 200);
        },
      },
      messages: {
        Prewrite(s, { ts }, cx) {
          if (s.lock === null && s.newest < ts && !s.tombstones.includes(ts)) {
            s.lock = ts;
            cx.save(s);
            cx.setTimer("ttl", 200);
          }
          cx.send(cx.from, "Prewritten", { ts, ok: s.lock === ts });
        },
        Commit(s, { ts, commitTs }, cx) {
          commit(s, ts, commitTs, cx);
          cx.send(cx.from, "Committed", { ts, ok: ts in s.committed });
        },
        Check(s, { ts }, cx) {
          if (!(ts in s.committed)) rollBack(s, ts, cx);
          cx.send(cx.from, "Resolve", { ts, commitTs: s.committed[ts] ?? null });
        },
        Resolve(s, { ts, commitTs }, cx) {
          if (commitTs) commit(s, ts, commitTs, cx);
          else rollBack(s, ts, cx);
        },
      },
    },
    coordinator: {
      start: () => ({ txn: null }),
      requests: {
        transfer(c, request, cx) {
          if (c.txn) return cx.refuse(request);
          c.txn = { request, phase: "start", ts: 0, commitTs: 0, locked: [] };
          drive(c, cx);
        },
      },
      timers: { retry: (c, _, cx) => drive(c, cx) },
      messages: {
        Ts(c, m, cx) {
          if (c.txn?.request.id !== m.id || c.txn.phase !== m.phase) return;
          const next = m.phase === "start" ? { phase: "prewrite", ts: m.ts } : { phase: "commit", commitTs: m.ts };
          Object.assign(c.txn, next);
          drive(c, cx);
        },
        Prewritten(c, { ts, ok }, cx) {
          if (c.txn?.ts !== ts || c.txn.phase !== "prewrite" || c.txn.locked.includes(cx.from)) return;
          if (!ok) {
            cx.refuse(c.txn.request);
            return end(c, cx);
          }
          if (c.txn.locked.push(cx.from) < cx.roles.shard.length) return;
          c.txn.phase = "commit-ts";
          drive(c, cx);
        },
        Committed(c, { ts, ok }, cx) {
          if (c.txn?.ts !== ts) return;
          if (ok) {
            cx.send(cx.roles.shard.slice(1), "Resolve", { ts, commitTs: c.txn.commitTs });
            cx.reply(c.txn.request, c.txn.commitTs);
          }
          end(c, cx);
        },
      },
    },
  },
  constraint: (node) => (node.ts ?? 0) <= 2,
  always: {
    "a committed transaction is whole": (_, { saved }) =>
      saved.shard.every((a) =>
        Object.keys(a.committed).every((ts) => saved.shard.every((b) => ts in b.committed || b.lock === Number(ts)))),
  },
  sometimes: { "a lock is rolled back": (nodes) => nodes.shard.some((s) => s.undone.length > 0) },
});
