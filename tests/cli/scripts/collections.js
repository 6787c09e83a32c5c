// Changes collections in the state at random, and requires that they end up like ordinary ones with the same changes.
// `settings.size` decides whether they are long enough for a view.
const numbers = (size) => Array.from({ length: size }, (_, index) => index);

function first(size) {
  const entries = () => numbers(size).map((index) => [index % 2 ? index : `k${index}`, { index }]);
  return {
    list: numbers(size).map((index) => ({ index })),
    plain: numbers(size),
    table: Object.fromEntries(entries()),
    set: new Set(numbers(size)),
    map: new Map(entries()),
  };
}

const CHANGES = [
  (s, x) => s.list.push({ index: x }),
  (s, x) => s.list[x] && s.list[x].index++,
  (s, x) => (s.list[x % s.list.length] = s.list.at(-1)),
  (s, x) => (s.table[x] = s.list[x] ?? null),
  (s, x) => s.list.splice(x, 1),
  (s, x) => s.list.slice(x, x + 2).concat(s.plain).length,
  (s) => [s.list.pop(), Array.isArray(s.list), Object.keys(s.plain).length],
  (s, x) => (s.plain[x] = -x),
  (s, x) => [delete s.plain[x], x in s.plain, s.plain.indexOf(x + 1)],
  (s) => (s.plain.length -= 1),
  (s) => s.plain.sort((one, other) => other - one)[0],
  (s, x) => (s.table[`k${x}`] = { index: -x }),
  (s, x) => [delete s.table[x], delete s.table[`k${x}`], Object.hasOwn(s.table, x + 1)],
  (s, x) => [s.table[x] && s.table[x].index++, Object.entries(s.table).at(-1), Object.keys({ ...s.table })[0]],
  (s, x) => [s.set.add(x).add(x + 0.5).size, s.set.has(-0), s.set instanceof Set],
  (s, x) => [s.set.delete(x), s.set.has(x), [...s.set].at(-1)],
  (s, x) => [s.set.add(s.list[x] ?? x).has(s.list[x]), new Set([x]).isSubsetOf(s.set)],
  (s, x) => [s.map.get(x) && s.map.get(x).index++, s.map.set(`k${x}`, s.list[x] ?? null).size],
  (s, x) => [s.map.delete(x), s.map.has(x), s.map.set(x, { index: 0 }).get(x)],
];

const asArray = (_, part) => (part instanceof Set || part instanceof Map ? [...part] : part);
const text = (value) => JSON.stringify(value, asArray);

protocol({
  nodes: 1,
  settings: { size: 30 },
  start(cx) {
    cx.setTimer("change", 1);
    return { data: first(cx.settings.size), done: [], last: "" };
  },
  timers: {
    change(node, _, cx) {
      const change = [cx.choose(CHANGES.length), cx.choose(cx.settings.size + 3)];
      node.done.push(change);
      node.last += text(CHANGES[change[0]](node.data, change[1]));
      cx.setTimer(node.done.length < 25 ? "change" : "compare", 1);
    },
    compare(node, _, cx) {
      const data = first(cx.settings.size);
      const results = node.done.map(([kind, x]) => `${text(CHANGES[kind](data, x))}`).join("");
      node.isSame = results === node.last && text(data) === text(node.data);
    },
  },
  always: { "they are the same": (nodes) => nodes.every((node) => node.isSame !== false) },
  eventually: { "they are compared": (nodes) => nodes.n1.isSame !== undefined },
});
