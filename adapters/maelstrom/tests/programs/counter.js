#!/usr/bin/env node
// A replicated counter: each node sends its own sum, with a version, until the others confirm it.
//
// The first argument plants a mistake:
//   not-saved          the sums are only in memory
//   version-not-saved  a restarted node numbers its versions from 0 again, so the others ignore them
//   merged-by-maximum  the larger sum wins, which is right only for counters that never decrease
const fs = require("fs");
const readline = require("readline");

const bug = process.argv[2];
const saved = fs.existsSync("sums") ? fs.readFileSync("sums", "utf8").trim().split("\n") : [];
const sums = Object.fromEntries(saved.map((line) => JSON.parse(line)));
let me, peers, unconfirmed;
let isSleeping = false;

const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
const sumOf = (node) => sums[node] ?? { version: 0, sum: 0 };

function store(node, version, sum) {
  sums[node] = { version, sum };
  if (bug !== "not-saved") fs.appendFileSync("sums", JSON.stringify([node, sums[node]]) + "\n");
}

const handlers = {
  init({ node_id, node_ids }) {
    [me, peers] = [node_id, node_ids.filter((node) => node !== node_id)];
    unconfirmed = new Set(peers);
    if (bug === "version-not-saved") sumOf(me).version = 0;
    console.error(`starting with ${JSON.stringify(sums)}`);
  },
  add({ delta }) {
    store(me, sumOf(me).version + 1, sumOf(me).sum + delta);
    unconfirmed = new Set(peers);
  },
  read: () => ({ value: Object.values(sums).reduce((total, { sum }) => total + sum, 0) }),
  update({ version, sum }, source) {
    const isNewer = bug === "merged-by-maximum" ? sum > sumOf(source).sum : version > sumOf(source).version;
    if (isNewer) store(source, version, sum);
    send(source, { type: "confirm", version });
  },
  confirm({ version }, source) {
    if (version === sumOf(me).version) unconfirmed.delete(source);
  },
  sleep_ok() {
    isSleeping = false;
    for (const peer of unconfirmed) send(peer, { type: "update", ...sumOf(me) });
  },
};

readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, body } = JSON.parse(line);
  const reply = handlers[body.type](body, src);
  if (body.msg_id) send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...reply });
  if (!isSleeping && unconfirmed.size > 0) {
    isSleeping = true;
    send("sim-clock", { type: "sleep", ms: 300 });
  }
});
