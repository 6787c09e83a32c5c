protocol({
  roles: {
    shop: {
      start: () => ({ sold: [], open: {} }),
      requests: {
        buy(node, request, cx) {
          node.open[request.id] = request;
          cx.send(cx.roles.printer, "Print", { id: request.id });
        },
      },
      messages: {
        Printed(node, { id, ticket }, cx) {
          if (!node.open[id]) return; // a duplicate
          node.sold.push(ticket);
          cx.reply(node.open[id], ticket);
          delete node.open[id];
        },
      },
    },
    printer: {
      start: (cx) => cx.saved ?? { next: 1 },
      messages: {
        Print(node, { id }, cx) {
          cx.send(cx.from, "Printed", { id, ticket: node.next++ });
          cx.save(node);
        },
      },
    },
  },
  always: { "tickets are unique": (nodes) => nodes.shop.every(({ sold }) => new Set(sold).size === sold.length) },
});
