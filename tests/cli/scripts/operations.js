// Applies generated operations to the objects of a state, one in each step. A property repeats them all on plain
// objects, and requires the same results and the same objects. `settings.size` decides whether collections are long.
const STEPS = 40;
const KEYS = ["a", "b", "0", "1", "7", "100", "constructor", "hasOwnProperty"];

const isObject = (value) => Object(value) === value;
const isSetOrMap = (value) => value instanceof Set || value instanceof Map;
const entriesOf = (value) => (isSetOrMap(value) ? [...value.entries()] : Object.entries(value));
const contains = (value, part) => value === part || (isObject(value) && entriesOf(value).some(has(part)));
const has = (part) => (entry) => contains(entry[0], part) || contains(entry[1], part);

function first(size) {
  const numbers = Array.from({ length: size }, (_, index) => index);
  const bare = Object.assign(Object.create(null), { a: [{}] });
  const map = new Map(numbers.map((number) => [number, number < 2 ? { b: number } : number]));
  return { a: { a: { b: 1 }, b: bare }, b: [{ a: 1 }, ...numbers], 0: new Set(numbers), 1: map, 7: bare };
}

/** Writes a value. An object that occurs again is the number of its first occurrence. */
function text(value, seen = new Map()) {
  if (!isObject(value)) return Object.is(value, -0) ? "-0" : `${typeof value} ${value}`;
  if (typeof value === "function") return "function";
  if (seen.has(value)) return `#${seen.get(value)}`;

  seen.set(value, seen.size);
  const kind = Array.isArray(value) ? value.length : [value instanceof Set, value instanceof Map, "valueOf" in value];
  const part = (item) => (typeof item === "number" && item !== 0 ? item : text(item, seen));
  return `${kind}(${entriesOf(value).map((entry) => `${part(entry[0])}:${part(entry[1])}`)})`;
}

/** Follows a few keys from the root. It touches nothing else, so that the rest stays outside of the interpreter. */
function pick(root, number) {
  let object = root;
  for (let rest = number; rest > 0; rest = Math.floor(rest / 6)) {
    if (object instanceof Set) return object;
    const part = object instanceof Map ? object.get(rest % 2) : object[KEYS[rest % 5]];
    if (isObject(part)) object = part;
  }
  return object;
}

function forIn(object) {
  const keys = [];
  for (const key in object) keys.push(key);
  return keys;
}

const ON_ALL = [
  (it) => [Object.isFrozen(it), Object.isSealed(it), Object.isExtensible(it), Object.prototype.toString.call(it)],
  (it, key) => key === "a" && Object.freeze(it) === it,
  (it) => text(structuredClone(it)),
];

const ON_FIELDS = [
  (it, key) => [it[key], key in it, Object.hasOwn(it, key), Reflect.get(it, key)],
  (it, key, value) => (it[key] = value),
  (it, key, value) => (it[key] ??= value),
  (it, key, value) => Object.assign(it, { [key]: value }) === it,
  (it, key) => delete it[key],
  (it, key) => Object.getOwnPropertyDescriptor(it, key),
  (it) => [Object.keys(it), Reflect.ownKeys(it), forIn(it), Object.values(it).length, Object.keys({ ...it })],
  (it) => [JSON.stringify(it), Object.getPrototypeOf(it) === null, it instanceof Object, it.__proto__ === {}.__proto__],
  (it, key, value) => {
    const overlay = Object.create(it);
    overlay[key] = value;
    return [Object.keys(overlay), overlay[key], overlay[0], forIn(overlay)];
  },
];

const ON_ARRAYS = [
  (it, key, value) => it.push(value),
  (it, key, value) => it.unshift(value),
  (it) => [it.pop(), it.shift()],
  (it, key, value) => it.splice(key % 3, 1, value, value),
  (it, key, value) => [it.includes(value), it.lastIndexOf(value), new Set(it).size, it.at(-1)],
  (it, key) => (it.length = Number(key)),
  (it) => it.reverse() === it,
  (it) => it.sort((one, other) => isObject(other) - isObject(one)) === it,
];

const ON_SETS_AND_MAPS = [
  (it, key, value) => (it instanceof Set ? it.add(value) : it.set(Number(key) || key, value)) === it,
  (it, key, value) => (it instanceof Set ? it.add(Number(key) || 0) : it.set(value, key)).size,
  (it, key, value) => [it.has(value), it.has(Number(key)), it.delete(value), it.size],
  (it, key) => [it.delete(Number(key)), [...it.keys()].at(-1)],
  (it, key) => key === "a" && it.clear(),
];

function apply(root, [operation, path, key, source]) {
  const it = pick(root, path);
  const [isArray, other] = [Array.isArray(it), pick(root, Math.floor(source / 10))];
  const own = isSetOrMap(it) ? ON_SETS_AND_MAPS : isArray ? [...ON_ARRAYS, ...ON_FIELDS] : ON_FIELDS;
  const all = [...ON_ALL, ...own, ...own];

  const fresh = [source, -0, undefined, {}, [], Object.create(null), Object.freeze({ a: [] }), Object.freeze([{}])];
  const value = source % 10 < 5 && !contains(other, it) ? other : fresh[source % fresh.length];
  try {
    // An array has only indexes.
    return text(all[operation % all.length](it, KEYS[isArray ? 2 + (key % 4) : key], value));
  } catch (error) {
    return error.name;
  }
}

protocol({
  nodes: 1,
  settings: { size: 3 },
  start(cx) {
    cx.setTimer("change", 1);
    return { data: first(cx.settings.size), done: [], results: [] };
  },
  timers: {
    change(node, _, cx) {
      const change = [1000, 36, KEYS.length, 360].map((bound) => Math.floor(Math.random() * bound));
      node.done.push(change);
      node.results.push(apply(node.data, change));
      if (node.done.length < STEPS) cx.setTimer("change", 1);
      else node.seen = text(node.data);
    },
  },
  always: {
    "the state is like plain objects": (nodes, { settings }) =>
      nodes.every((node) => {
        if (node.seen === undefined) return true;
        const data = first(settings.size);
        const agrees = node.done.every((change, step) => apply(data, change) === node.results[step]);
        return agrees && text(data) === node.seen && text(node.data) === node.seen;
      }),
  },
  eventually: { "they are compared": (nodes) => nodes.n1.seen !== undefined },
});
