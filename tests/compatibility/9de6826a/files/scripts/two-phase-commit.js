/// <reference path="splitbrain.d.ts" />
// Two-phase commit with presumed abort (Mohan, Lindsay & Obermarck 1986). The coordinator saves only its commits.

/** Tells the participants and the client how a transaction ends. */
function decide(node, id, outcome, cx) {
  if (outcome === "committed") {
    node.committed.add(id);
    cx.save(node.committed); // Try to leave this line out.
  }
  cx.send(cx.roles.participants, "Decision", { id, outcome });
  cx.cancelTimer("giveUp", id);

  const { request } = node.open[id];
  delete node.open[id];
  if (outcome === "committed") cx.reply(request);
  else cx.refuse(request);
}

const inDoubt = (node) => Object.keys(node.transactions).filter((id) => node.transactions[id] === "prepared");

protocol({
  about: "All participants commit a transaction, or none does",
  roles: {
    coordinator: {
      start: (cx) => ({ committed: cx.saved ?? new Set(), open: {} }),
      requests: {
        commit(node, request, cx) {
          node.open[request.number] = { request, missing: cx.roles.participants };
          cx.send(cx.roles.participants, "Prepare", { id: request.number });
          cx.setTimer("giveUp", 200, request.number);
        },
      },
      timers: { giveUp: (node, id, cx) => decide(node, id, "aborted", cx) },
      messages: {
        Vote(node, { id }, cx) {
          const open = node.open[id];
          if (!open) return;
          open.missing = open.missing.filter((participant) => participant !== cx.from);
          if (open.missing.length === 0) decide(node, id, "committed", cx);
        },
        // A transaction that the coordinator does not know can never commit.
        Inquire(node, { id }, cx) {
          if (node.open[id]) return;
          cx.send(cx.from, "Decision", { id, outcome: node.committed.has(id) ? "committed" : "aborted" });
        },
      },
    },

    participants: {
      nodes: 2,
      start(cx) {
        const node = cx.saved ?? { transactions: {} };
        for (const id of inDoubt(node)) cx.setTimer("inquire", 200, Number(id));
        return node;
      },
      timers: {
        // After its vote, a participant must not decide alone.
        inquire(_, id, cx) {
          cx.send(cx.roles.coordinator, "Inquire", { id });
          cx.setTimer("inquire", 200, id);
        },
      },
      messages: {
        Prepare(node, { id }, cx) {
          if (node.transactions[id]) return;
          node.transactions[id] = "prepared";
          cx.save(node);
          cx.send(cx.from, "Vote", { id });
          cx.setTimer("inquire", 200, id);
        },
        Decision(node, { id, outcome }, cx) {
          node.transactions[id] = outcome;
          cx.save(node);
          cx.cancelTimer("inquire", id);
        },
      },
    },
  },

  always: {
    "no transaction both commits and aborts": ({ participants }) =>
      participants.every(({ transactions }) => Object.keys(transactions).every((id) =>
        transactions[id] !== "aborted" || participants.every((other) => other.transactions[id] !== "committed"))),
  },
  eventually: { "nobody is in doubt": ({ participants }) => participants.every((node) => inDoubt(node).length === 0) },
  scenario: { faults: ["crash coordinator at 2s for 1s"] },
});
