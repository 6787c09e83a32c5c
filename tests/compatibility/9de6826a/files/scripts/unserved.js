protocol({ start: () => ({}), requests: { ping: (node, request, cx) => cx.reply(request, 1), stuck() {} } });
