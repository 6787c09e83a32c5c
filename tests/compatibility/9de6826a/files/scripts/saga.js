/// <reference path="splitbrain.d.ts" />
// A saga with an outbox. An order is charged, and then its goods are reserved. If that takes too long, both are undone.

/** Payments and stock work alike. Both must expect a message twice, and late. */
const service = {
  start: (cx) => cx.saved ?? { holds: {} },
  messages: {
    Do(node, { order }, cx) {
      node.holds[order] ??= true;
      cx.save(node);
      if (node.holds[order]) cx.send(cx.from, "Done", { order });
    },
    Undo(node, { order }, cx) {
      node.holds[order] = false; // Try `delete node.holds[order];` instead.
      cx.save(node);
      cx.send(cx.from, "Undone", { order });
    },
  },
};

/** Saves the next step of an order, and sends it. The timer `relay` repeats it until it is answered. */
function begin(node, order, step, to, cx) {
  Object.assign(node.outbox[order], { step, to });
  cx.save(node);
  cx.send(to, step, { order });
}

function finish(node, order, phase, cx) {
  const { request } = node.outbox[order];
  node.phases[order] = phase;
  delete node.outbox[order];
  cx.save(node);
  if (phase === "completed") cx.reply(request);
  else cx.refuse(request);
}

protocol({
  about: "A saga charges an order and reserves its goods, or undoes both",
  roles: {
    orders: {
      start(cx) {
        const node = cx.saved ?? { phases: {}, outbox: {} };
        for (const order of Object.keys(node.outbox)) cx.setTimer("deadline", 300, Number(order));
        cx.setTimer("relay", 100);
        return node;
      },
      requests: {
        order(node, request, cx) {
          node.phases[request.number] = "running";
          node.outbox[request.number] = { request };
          begin(node, request.number, "Do", cx.roles.payments, cx);
          cx.setTimer("deadline", 300, request.number);
        },
      },
      timers: {
        relay(node, _, cx) {
          for (const [order, { step, to }] of Object.entries(node.outbox)) cx.send(to, step, { order: Number(order) });
          cx.setTimer("relay", 100);
        },
        deadline(node, order, cx) {
          if (node.phases[order] !== "running") return;
          node.phases[order] = "undoing";
          begin(node, order, "Undo", [...cx.roles.payments, ...cx.roles.stock], cx);
        },
      },
      messages: {
        Done(node, { order }, cx) {
          if (node.phases[order] !== "running" || !node.outbox[order].to.includes(cx.from)) return;
          if (cx.roles.payments.includes(cx.from)) return begin(node, order, "Do", cx.roles.stock, cx);
          cx.cancelTimer("deadline", order);
          finish(node, order, "completed", cx);
        },
        Undone(node, { order }, cx) {
          if (node.phases[order] !== "undoing") return;
          const open = node.outbox[order];
          open.to = open.to.filter((id) => id !== cx.from);
          if (open.to.length === 0) finish(node, order, "cancelled", cx);
        },
      },
    },
    payments: service,
    stock: service,
  },

  always: {
    "a cancelled order holds nothing": ({ orders, payments, stock }) =>
      orders.every(({ phases }) => Object.keys(phases).every((order) =>
        phases[order] !== "cancelled" || !(payments[0]?.holds[order] || stock[0]?.holds[order]))),
  },
  sometimes: { "an order is cancelled": ({ orders }) => Object.values(orders[0].phases).includes("cancelled") },
  eventually: { "every order ends": ({ orders }) => orders.every(({ outbox }) => Object.keys(outbox).length === 0) },
  scenario: { faults: ["crash stock at 2s for 1s"] },
});
