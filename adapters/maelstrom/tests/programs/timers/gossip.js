#!/usr/bin/env node
// A broadcast with a timer that gossips. With `gives-up`, the timer stops after two seconds.
"use strict";

const { randomInt } = require("node:crypto");
const known = new Set();
const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));

function gossip(me, nodes, start) {
  send(me, nodes[randomInt(nodes.length)], { type: "gossip", all: [...known] });
  if (process.argv.length === 2 || Date.now() < start + 2000) {
    setTimeout(gossip, 100 + Math.random() * 200, me, nodes, start);
  }
}

require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "gossip") {
    body.all.forEach((value) => known.add(value));
    return;
  }
  if (body.type === "init") setTimeout(gossip, 100, dest, body.node_ids, Date.now());
  if (body.type === "broadcast") known.add(body.message);
  if (body.type === "read") reply.messages = [...known];
  send(dest, src, reply);
});
