const FIXED = false;
// Workers read, change and write a counter under a lease. Without fencing tokens, a late worker loses an update.
// Source: Kleppmann, "How to do distributed locking" (2016), after HBase.

const LEASE = 200;

function fenced(node, token, cx) {
  if (!FIXED) return false;
  if (token < node.fence) return true;
  node.fence = token;
  cx.save(node);
  return false;
}

protocol({
  roles: {
    lock: {
      start(cx) {
        if (cx.saved?.holder) cx.setTimer("expire", LEASE);
        return cx.saved ?? { token: 0, holder: null };
      },
      timers: {
        expire(node, key, cx) {
          node.holder = null;
          cx.save(node);
        },
      },
      messages: {
        Acquire(node, { id }, cx) {
          if (node.holder) return cx.send(cx.from, "Busy", { id });
          node.holder = cx.from;
          node.token++;
          cx.save(node);
          cx.setTimer("expire", LEASE);
          cx.send(cx.from, "Granted", { id, token: node.token });
        },
        Release(node, { token }, cx) {
          if (token !== node.token) return;
          node.holder = null;
          cx.cancelTimer("expire");
          cx.save(node);
        },
      },
    },
    storage: {
      start: (cx) => cx.saved ?? { value: 0, fence: 0 },
      messages: {
        Read(node, { token }, cx) {
          if (!fenced(node, token, cx)) cx.send(cx.from, "Value", { token, value: node.value });
        },
        Write(node, { token, value }, cx) {
          if (fenced(node, token, cx)) return;
          node.value = value;
          cx.save(node);
          cx.send(cx.from, "Written", { token });
        },
      },
    },
    worker: {
      nodes: 2,
      start: () => ({ job: null }),
      requests: {
        increment(node, request, cx) {
          if (node.job) return cx.refuse(request);
          node.job = { request, since: cx.now() };
          cx.send(cx.roles.lock, "Acquire", { id: request.id });
          cx.setTimer("abandon", 2 * LEASE);
        },
      },
      timers: { abandon(node) { node.job = null; } },
      messages: {
        Busy(node, { id }, cx) {
          if (node.job?.request.id !== id || node.job.token) return;
          cx.refuse(node.job.request);
          node.job = null;
        },
        Granted(node, { id, token }, cx) {
          if (node.job?.request.id !== id || node.job.token) return;
          node.job.token = token;
          cx.send(cx.roles.storage, "Read", { token });
        },
        Value(node, { token, value }, cx) {
          if (node.job?.token !== token || node.job.value) return;
          if (cx.now() - node.job.since >= LEASE) return; // the check that does not help
          node.job.value = value + 1;
          cx.send(cx.roles.storage, "Write", { token, value: value + 1 });
        },
        Written(node, { token }, cx) {
          if (node.job?.token !== token) return;
          cx.reply(node.job.request, node.job.value);
          cx.send(cx.roles.lock, "Release", { token });
          node.job = null;
        },
      },
    },
  },
  always: {
    "no update is lost": (nodes, { history }) => {
      const results = history.filter((r) => r.status === "replied").map((r) => r.result);
      return new Set(results).size === results.length;
    },
  },
});
