/// <reference path="splitbrain.d.ts" />
// The ABD register with many writers (Attiya, Bar-Noy & Dolev 1995; Lynch & Shvartsman 1997). Each request first asks a
// majority for the latest value, and then stores a value at a majority. Splitbrain checks that this is linearizable.

/** A value with its tag. The index of the writer breaks ties. */
const NOTHING = { version: 0, writer: 0, value: null };

const isLater = (one, other) =>
  one.version > other.version || (one.version === other.version && one.writer > other.writer);
const isMajority = (heard, cx) => heard.length > cx.nodes.length / 2;

/** Keeps a value, unless the node has a later one. */
function keep(node, key, tagged, cx) {
  if (!isLater(tagged, node.values[key] ?? NOTHING)) return;
  node.values[key] = tagged;
  cx.save(node.values);
}

function query(node, request, cx) {
  node.open[request.id] = { request, phase: "query", latest: NOTHING, heard: [cx.id] };
  cx.broadcast("Query", { id: request.id, key: request.key });
}

function store(node, open, cx) {
  const { id, key } = open.request;
  Object.assign(open, { phase: "store", heard: [cx.id] });
  keep(node, key, open.latest, cx);
  cx.broadcast("Store", { id, key, tagged: open.latest });
}

function finish(node, open, cx) {
  cx.reply(open.request, open.latest.value);
  delete node.open[open.request.id];
}

/** Counts the answer of a node. Returns its request, unless that has moved on. */
function heard(node, id, phase, cx) {
  const open = node.open[id];
  if (open?.phase !== phase || open.heard.includes(cx.from)) return undefined;
  open.heard.push(cx.from);
  return open;
}

protocol({
  about: "A register stays linearizable without a leader, as long as a majority is up",
  nodes: 3,
  start: (cx) => ({ values: cx.saved ?? {}, open: {} }),

  requests: { get: query, put: query },

  messages: {
    Query(node, { id, key }, cx) {
      cx.send(cx.from, "Has", { id, tagged: node.values[key] ?? NOTHING });
    },
    Has(node, { id, tagged }, cx) {
      const open = heard(node, id, "query", cx);
      if (!open) return;

      for (const known of [tagged, node.values[open.request.key] ?? NOTHING]) {
        if (isLater(known, open.latest)) open.latest = known;
      }
      if (!isMajority(open.heard, cx)) return;

      if (open.request.name === "put") {
        open.latest = { version: open.latest.version + 1, writer: cx.index, value: open.request.value };
        store(node, open, cx);
      } else {
        store(node, open, cx); // Why must a get write? Try `finish(node, open, cx);` instead.
      }
    },
    Store(node, { id, key, tagged }, cx) {
      keep(node, key, tagged, cx);
      cx.send(cx.from, "Stored", { id });
    },
    Stored(node, { id }, cx) {
      const open = heard(node, id, "store", cx);
      if (open && isMajority(open.heard, cx)) finish(node, open, cx);
    },
  },

  scenario: { workload: { keys: 1 }, faults: ["crash n2 at 2s for 1s"] },
});
