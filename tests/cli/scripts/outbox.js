// A transactional outbox. Mistake: the relay polls "id > cursor", but ids are given out before the commit.
const FIXED = false;

protocol({
  about: "An outbox that is polled by its sequence number",
  roles: {
    db: {
      start: (cx) => ({ sequence: 0, rows: [], ...cx.saved, open: {} }),
      timers: { abort: (db, key) => void delete db.open[key] },
      messages: {
        Insert(db, { key }, cx) {
          if (db.open[key] || db.rows.some((row) => row.key === key)) return;
          db.open[key] = ++db.sequence;
          cx.save({ sequence: db.sequence, rows: db.rows });
          cx.setTimer("abort", 400, key);
          cx.send(cx.from, "Inserted", { key });
        },
        Commit(db, { key }, cx) {
          if (!db.open[key]) return;
          db.rows.push({ id: db.open[key], key });
          delete db.open[key];
          cx.cancelTimer("abort", key);
          cx.save({ sequence: db.sequence, rows: db.rows });
          cx.send(cx.from, "Committed", { key });
        },
        Poll(db, { after }, cx) {
          const horizon = FIXED ? Math.min(...Object.values(db.open)) : Infinity;
          const rows = db.rows.filter((row) => row.id > after && row.id < horizon);
          if (rows.length > 0) cx.send(cx.from, "Rows", { after, rows });
        },
      },
    },
    relay: {
      start(cx) {
        cx.setTimer("poll", 100);
        return cx.saved ?? { cursor: 0, published: [] };
      },
      timers: {
        poll(relay, _, cx) {
          cx.send(cx.roles.db, "Poll", { after: relay.cursor });
          cx.setTimer("poll", 100);
        },
      },
      messages: {
        Rows(relay, { after, rows }, cx) {
          if (after !== relay.cursor) return;
          relay.published.push(...rows.map((row) => row.key));
          relay.cursor = Math.max(...rows.map((row) => row.id));
          cx.save(relay);
        },
      },
    },
    app: {
      nodes: 2,
      start: () => ({ open: {} }),
      requests: {
        order(app, request, cx) {
          app.open[request.id] = request;
          cx.send(cx.roles.db, "Insert", { key: request.id });
        },
      },
      messages: {
        Inserted: (app, { key }, cx) => cx.send(cx.from, "Commit", { key }),
        Committed(app, { key }, cx) {
          if (app.open[key]) cx.reply(app.open[key], "ok");
          delete app.open[key];
        },
      },
    },
  },
  always: {
    "nothing is published twice": (nodes) => nodes.relay.every((r) => new Set(r.published).size === r.published.length),
  },
  eventually: {
    "every order is published": (nodes) => nodes.n1.rows.every((row) => nodes.n2.published.includes(row.key)),
  },
});
