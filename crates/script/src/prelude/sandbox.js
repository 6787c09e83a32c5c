
// The world of a script: the language, with the clock and the random numbers of the simulator. None of it can change.

/** A script must not make one, because nobody could copy it. */
const OwnProxy = Proxy;
/** A script gets those of `guards.js`. */
const { defineProperty, freeze: freezeFields, setPrototypeOf } = Object;

/** Whether a handler is running. Only then is there a node with a clock. */
let isInHandler = false;

/** @param {string} name */
function requireHandler(name) {
  if (!isInHandler) throw new Error(`only a handler can use \`${name}\``);
}

/** @param {unknown} value */
function shown(value) {
  if (typeof value === "function") return "a function";
  const text =
    typeof value === "object" || typeof value === "string" ? JSON.stringify(value, collections) : String(value);
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}

/** @type {(key: string, value: unknown) => unknown} */
const collections = (_, value) => (value instanceof Set || value instanceof Map ? [...value] : value);

/**
 * `Object.freeze` does not stop the methods of a collection, so a frozen one gets a prototype without them.
 * @param {object} prototype
 * @param {string[]} methods
 */
function withoutMethods(prototype, methods) {
  const refuse = () => {
    throw new TypeError("this collection is read-only");
  };
  return Object.create(prototype, Object.fromEntries(methods.map((name) => [name, { value: refuse }])));
}

const FROZEN_SET = withoutMethods(Set.prototype, ["add", "delete", "clear"]);
const FROZEN_MAP = withoutMethods(Map.prototype, ["set", "delete", "clear", "getOrInsert", "getOrInsertComputed"]);

/** @type {<T extends object>(object: T) => T} */
function freeze(object) {
  const prototype = Object.getPrototypeOf(object);
  const frozen = prototype === Set.prototype ? FROZEN_SET : prototype === Map.prototype ? FROZEN_MAP : undefined;
  if (frozen && object !== frozen && !Object.hasOwn(object, "size") && Object.isExtensible(object)) {
    setPrototypeOf(object, frozen);
  }
  return freezeFields(object);
}

/** @type {Set<unknown>} All that belongs to the language. */
let language = new Set();

/**
 * Freezes all that these values lead to.
 * @param {unknown[]} values
 */
function freezeAll(values) {
  const seen = new Set();
  for (const open = [...values]; open.length > 0;) {
    const value = open.pop();
    if (Object(value) !== value || seen.has(value) || language.has(value)) continue;

    // Even `replace` writes to the `lastIndex` of its pattern.
    const object = value instanceof RegExp ? Object.seal(value) : freeze(/** @type {object} */ (value));
    seen.add(object);
    // What comes after `Object.prototype` must stay able to pass new fields on to their objects.
    if (object !== Object.prototype) open.push(Object.getPrototypeOf(object));
    for (const key of Reflect.ownKeys(object)) {
      const { value: part, get, set } = Reflect.getOwnPropertyDescriptor(object, key) ?? {};
      open.push(part, get, set);
    }
    const isPrototype = object === FROZEN_SET || object === FROZEN_MAP || object === LONG_SET || object === LONG_MAP;
    if (!isPrototype && (object instanceof Set || object instanceof Map)) {
      for (const item of object) open.push(item);
    }
  }
  return seen;
}

/**
 * JavaScript refuses an assignment to a field that a frozen prototype has, such as the `name` of a new error.
 * @param {object} prototype
 * @param {string[]} keys
 */
function allowOwn(prototype, keys) {
  for (const key of keys) {
    const inherited = Reflect.get(prototype, key);
    freezeLater.push(inherited);
    Object.defineProperty(prototype, key, {
      get: () => inherited,
      set(value) {
        if (Object.isFrozen(this)) throw new TypeError(`'${key}' is read-only`);
        defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
      },
    });
  }
}

/** @type {unknown[]} The values that only a getter leads to. */
const freezeLater = [];

/** The globals that other JavaScript has, each with what a script does instead. */
const ABSENT = {
  "setTimeout setInterval setImmediate queueMicrotask": "use `cx.setTimer`",
  "clearTimeout clearInterval": "use `cx.cancelTimer`",
  Promise: "send a message or set a timer, and go on in its handler",
  "WeakMap WeakSet": "use a `Map` or a `Set` in the state of the node",
  "fetch XMLHttpRequest WebSocket": "a script reaches only its nodes, with `cx.send`",
  "require process": "a script is a single file, and reaches nothing outside",
  Proxy: "keep plain data in the state of the node",
  crypto: "use `cx.choose`",
};

/** @param {Record<string, unknown>} globals */
function buildSandbox(globals) {
  const now = () => (requireHandler("Date.now"), native.now());
  const date = function Date() {
    throw new Error("a script has no calendar: `cx.now()` returns the milliseconds on the clock of the node");
  };
  const log = (/** @type {unknown[]} */ ...values) => {
    if (isInHandler) native.log(values.map((value) => (typeof value === "string" ? value : shown(value))).join(" "));
  };

  Object.assign(Math, { random: () => (requireHandler("Math.random"), native.random()) });
  Object.assign(globalThis, globals, {
    Date: Object.assign(date, { now: () => Math.floor(now()) }),
    performance: { now },
    console: { log, debug: log, info: log, warn: log, error: log },
    structuredClone: (/** @type {unknown} */ value) => native.clone(value),
  });
  for (const [names, advice] of Object.entries(ABSENT)) {
    for (const name of names.split(" ")) {
      const get = () => {
        throw new Error(`\`${name}\` does not exist here: ${advice}`);
      };
      Reflect.deleteProperty(globalThis, name);
      Object.defineProperty(globalThis, name, { get });
    }
  }

  allowOwn(Object.prototype, Object.getOwnPropertyNames(Object.prototype).filter((key) => key !== "__proto__"));
  for (const { prototype } of [Error, TypeError, RangeError]) allowOwn(prototype, ["name", "message"]);

  // These are setters, which freezing does not stop.
  for (const key of ["stackTraceLimit", "prepareStackTrace"]) Reflect.deleteProperty(Error, key);
  // No global leads to the prototypes of these values.
  const iterators = [[].values(), new Set().values(), new Map().values(), ""[Symbol.iterator](), "".matchAll(/./g)];
  const kindsOfFunction = [function* () {}, async () => {}];
  const prototypes = [FROZEN_SET, FROZEN_MAP, LONG_SET, LONG_MAP, More.prototype];
  language = freezeAll([globalThis, ...prototypes, ...freezeLater, ...iterators, ...kindsOfFunction]);
}
