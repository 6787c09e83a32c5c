/// <reference path="splitbrain.d.ts" />
// An election with terms, as in Raft (Ongaro & Ousterhout 2014, section 5.2). A node votes once in each term.

/** A node that hears no leader for so many milliseconds stands for election. */
const PATIENCE = [150, 300];

/** Only the term and the vote must survive a crash. */
function remember(node, cx) {
  cx.save({ term: node.term }); // Try to save only the term.
}

/** A message from a later term makes every node a follower. */
function catchUp(node, term, cx) {
  if (term <= node.term) return;
  Object.assign(node, { role: "follower", term, votedFor: null, votes: [] });
  remember(node, cx);
}

protocol({
  about: "Three nodes elect a leader, and another one when it crashes",
  nodes: 3,

  start(cx) {
    cx.setTimer("election", PATIENCE);
    return { role: "follower", term: 0, votedFor: null, votes: [], ...cx.saved };
  },

  timers: {
    election(node, _, cx) {
      cx.setTimer("election", PATIENCE);
      if (node.role === "leader") return;

      Object.assign(node, { role: "candidate", term: node.term + 1, votedFor: cx.id, votes: [cx.id] });
      remember(node, cx);
      cx.broadcast("RequestVote", { term: node.term });
    },
    heartbeat(node, _, cx) {
      if (node.role !== "leader") return;
      cx.broadcast("Heartbeat", { term: node.term });
      cx.setTimer("heartbeat", 50);
    },
  },

  messages: {
    RequestVote(node, { term }, cx) {
      catchUp(node, term, cx);
      if (term < node.term || (node.votedFor !== null && node.votedFor !== cx.from)) return;

      node.votedFor = cx.from;
      remember(node, cx);
      cx.setTimer("election", PATIENCE);
      cx.send(cx.from, "Vote", { term });
    },
    Vote(node, { term }, cx) {
      if (node.role !== "candidate" || term !== node.term || node.votes.includes(cx.from)) return;

      node.votes.push(cx.from);
      if (node.votes.length <= cx.nodes.length / 2) return;
      node.role = "leader";
      cx.setTimer("heartbeat", 0);
    },
    Heartbeat(node, { term }, cx) {
      catchUp(node, term, cx);
      if (term < node.term) return;

      node.role = "follower";
      cx.setTimer("election", PATIENCE);
    },
  },

  always: {
    "one leader in a term"(nodes) {
      const terms = nodes.filter((node) => node.role === "leader").map((node) => node.term);
      return new Set(terms).size === terms.length;
    },
  },
  eventually: { "a node leads": (nodes) => nodes.some((node) => node.role === "leader") },
  // Terms grow without end, so `explore` needs a limit.
  constraint: (node) => node.term <= 1,
  scenario: { faults: ["crash all at 2s for 200ms", "isolate n1 at 4s for 1s"] },
});
