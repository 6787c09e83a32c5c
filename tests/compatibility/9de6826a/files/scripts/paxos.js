/// <reference path="splitbrain.d.ts" />
// Single-decree Paxos (Lamport 2001, "Paxos Made Simple"). Every node proposes its own name, accepts and learns.

/** A node that has learned nothing for so many milliseconds tries a higher ballot. */
const PATIENCE = [50, 400];

function remember({ promised, accepted, round, learned }, cx) {
  cx.save({ promised, accepted, round, learned });
}

/** Counts an answer to the node's current attempt. Returns whether it has just completed a majority. */
function completesMajority(attempt, ballot, phase, cx) {
  if (attempt?.ballot !== ballot || attempt.phase !== phase || attempt.heard.includes(cx.from)) return false;
  attempt.heard.push(cx.from);
  return attempt.heard.length > cx.nodes.length / 2;
}

protocol({
  about: "Three nodes agree on one value, although all of them propose",
  nodes: 3,

  start(cx) {
    cx.setTimer("propose", PATIENCE);
    return { promised: 0, accepted: null, round: 0, learned: null, attempt: null, ...cx.saved };
  },

  timers: {
    // Phase 1a. No two attempts have the same ballot.
    propose(node, _, cx) {
      if (node.learned !== null) return;
      node.round = Math.max(node.round, Math.floor(node.promised / cx.nodes.length)) + 1;
      node.attempt = { ballot: node.round * cx.nodes.length + cx.index, phase: 1, heard: [], highest: null };
      remember(node, cx);
      cx.send(cx.nodes, "Prepare", { ballot: node.attempt.ballot });
      cx.setTimer("propose", PATIENCE);
    },
  },

  messages: {
    // Phase 1b.
    Prepare(node, { ballot }, cx) {
      if (ballot < node.promised) return;
      node.promised = ballot;
      remember(node, cx);
      cx.send(cx.from, "Promise", { ballot, accepted: node.accepted });
    },
    // Phase 2a. A value that a majority may have accepted must stay.
    Promise({ attempt }, { ballot, accepted }, cx) {
      if (attempt?.ballot !== ballot || attempt.phase !== 1) return;
      if (accepted && accepted.ballot > (attempt.highest?.ballot ?? 0)) attempt.highest = accepted;
      if (!completesMajority(attempt, ballot, 1, cx)) return;

      const value = attempt.highest?.value ?? cx.id; // Try `const value = cx.id;` instead.
      Object.assign(attempt, { phase: 2, heard: [] });
      cx.send(cx.nodes, "Accept", { ballot, value });
    },
    // Phase 2b.
    Accept(node, { ballot, value }, cx) {
      if (ballot < node.promised) return;
      Object.assign(node, { promised: ballot, accepted: { ballot, value } });
      remember(node, cx);
      cx.send(cx.from, "Accepted", { ballot, value });
    },
    Accepted(node, { ballot, value }, cx) {
      if (!completesMajority(node.attempt, ballot, 2, cx)) return;
      Object.assign(node, { learned: value, attempt: null });
      remember(node, cx);
    },
  },

  always: {
    "all learn the same value": (_, { saved }) =>
      new Set(saved.map((node) => node.learned).filter((value) => value !== null)).size <= 1,
  },
  eventually: { "all learn a value": (nodes) => nodes.every((node) => node.learned !== null) },
  // Ballots grow without end, so `explore` needs a limit: only the first ballots of n1 and n2.
  // Even so, it needs `--crashes 0` or `--states 3000000`.
  constraint: (node) => node.round <= 1 && (node.attempt?.ballot ?? 0) <= 4,
  scenario: { network: { loss: "20%" }, run: { for: "3s" } },
});
