
// Long arrays, sets and maps, whose entries stay in Rust until the script needs them. Also the reads that find nothing.

/** A long array becomes an ordinary one after so many reads, because a loop over all of it has probably begun. */
const READS_MAX = 32;

/** @type {(key: PropertyKey) => key is string} */
const isIndex = (key) => typeof key === "string" && key.charCodeAt(0) <= 57 && `${Number(key) >>> 0}` === key;

/** The handler of the proxy for a long array. Its target is empty until it has `opened`. */
class LongArray {
  /**
   * @param {any} view
   * @param {number} length
   * @param {boolean} isExplaining Whether the view must see every read, for the evidence.
   */
  constructor(view, length, isExplaining) {
    this.reads = isExplaining ? -Infinity : 0;
    this.view = view;
    this.length = length;
  }

  /**
   * Fills the target, and removes all traps.
   * @param {any[]} target
   */
  opened(target) {
    const items = native.whole(this.view);
    items.forEach((/** @type {unknown} */ item, /** @type {number} */ index) => (target[index] = item));
    target.length = items.length;
    setPrototypeOf(this, null).view = undefined;
    return Object.isFrozen(items) ? freezeFields(target) : target;
  }

  /** @type {Required<ProxyHandler<any>>["get"]} */
  get(target, key) {
    if (key === "length") return this.length;
    if (!isIndex(key)) return target[key];
    return ++this.reads > READS_MAX ? this.opened(target)[Number(key)] : this.view[key];
  }

  /** @type {Required<ProxyHandler<any>>["set"]} */
  set(target, key, value, receiver) {
    // An object that inherits from the array gets its own field.
    if (!Array.isArray(receiver)) return Reflect.set(this.opened(target), key, value, receiver);
    if (key === "length" && value === this.length) return true;
    const isNext = isIndex(key) && Number(key) === this.length;
    if (!isNext && !(isIndex(key) && key in this.view)) return Reflect.set(this.opened(target), key, value);

    this.view[key] = value;
    if (isNext) this.length++;
    return true;
  }

  /** @type {Required<ProxyHandler<any>>["has"]} */
  has(target, key) {
    return key in (isIndex(key) ? this.view : target);
  }
}

Object.setPrototypeOf(LongArray.prototype, null);
for (const trap of ["defineProperty", "deleteProperty", "getOwnPropertyDescriptor", "ownKeys", "preventExtensions"]) {
  const traps = /** @type {any} */ (LongArray.prototype);
  traps[trap] = function (/** @type {any[]} */ target, /** @type {any[]} */ ...rest) {
    return /** @type {any} */ (Reflect)[trap](this.opened(target), ...rest);
  };
}

/** A long set or map. Only keys that are no objects can be found without the whole. */
class LongCollection {
  #view;
  /** @type {any} The ordinary collection, once a method has needed it. */
  #whole;

  /** @param {unknown} view */
  constructor(view) {
    this.#view = view;
  }

  /** @type {(long: LongCollection) => any} */
  static whole = (long) => (long.#whole ??= native.whole(long.#view));
  /** @type {(long: LongCollection, key?: unknown) => unknown} Returns the view, if it can answer for this key. */
  static view = (long, key) => (long.#whole || Object(key) === key ? undefined : long.#view);
  /** @type {(value: object) => value is LongCollection} */
  static is = (value) => #view in value;
}

/**
 * Creates the prototype of long sets or maps.
 * @param {any} ordinary Their class.
 * @param {Record<string, (view: unknown, key: unknown, value: unknown) => unknown>} quick Methods that need no whole.
 */
function longPrototype(ordinary, quick) {
  const { view, whole } = LongCollection;
  const size = {
    /** @this {LongCollection} */
    get() {
      return view(this) ? native.size(view(this)) : whole(this).size;
    },
  };
  const prototype = Object.create(ordinary.prototype, { size });

  for (const name of Reflect.ownKeys(ordinary.prototype)) {
    const { value: method } = Reflect.getOwnPropertyDescriptor(ordinary.prototype, name) ?? {};
    if (typeof method !== "function" || name === "constructor") continue;

    const [quickly, isChained] = [Object.hasOwn(quick, name) && quick[String(name)], name === "add" || name === "set"];
    /** @type {(this: LongCollection, ...all: unknown[]) => unknown} */
    const value = function (...all) {
      const own = quickly && view(this, all[0]);
      const result = own && quickly(own, all[0], all[1]);
      if (isChained) return (result || whole(this)[name](...all), this);
      return own ? result : whole(this)[name](...all);
    };
    Object.defineProperty(prototype, name, { value });
  }
  return prototype;
}

const LONG_SET = longPrototype(Set, { has: native.has, add: native.set, delete: native.remove });
const LONG_MAP = longPrototype(Map, { has: native.has, get: native.get, set: native.set, delete: native.remove });

/**
 * Says what an object is, and returns its content if it can be copied.
 * @param {any} object
 * @returns {[string, unknown?]}
 */
function unpack(object) {
  if (typeof object === "function") return ["a function"];

  const prototype = Object.getPrototypeOf(object);
  const kind = prototype === Set.prototype || prototype === FROZEN_SET || prototype === LONG_SET ? "Set"
    : prototype === Map.prototype || prototype === FROZEN_MAP || prototype === LONG_MAP ? "Map" : undefined;
  if (!kind) return [`an object of the class ${object.constructor?.name || "without a name"}`];

  const [key] = Reflect.ownKeys(object);
  if (key !== undefined) return [`a ${kind} with the field \`${String(key)}\`, which is not one of its items`];
  const view = LongCollection.is(object) && LongCollection.view(object);
  return view ? ["view", view] : [kind.toLowerCase(), [...object]];
}

/** @type {Map<object, string>} The names of the simulator's objects, as `review.rs` knows them. */
const fixedOwners = new Map();

/** @param {any} value */
function ownerOf(value) {
  if (Array.isArray(value)) return Object.hasOwn(value, LISTED) ? "nodes" : "Array";
  if (typeof value !== "object") return (typeof value).replace(/^./, (letter) => letter.toUpperCase());
  const name = value instanceof Set ? "Set" : value instanceof Map ? "Map" : value instanceof More ? "more" : "object";
  return fixedOwners.get(value) ?? name;
}

/** Notes every read of a name of the script that finds nothing, unless a view does that itself. */
function observeMisses() {
  const numbers = new Map(words.map((word, number) => [word, number]));
  /** @type {ProxyHandler<object>["get"]} */
  const get = (_, key, receiver) => {
    const number = numbers.get(/** @type {string} */ (key));
    const isCollection = receiver instanceof Map || receiver instanceof Set;
    if (isCollection && typeof key === "string" && key !== "toJSON" && (number === undefined || /^n\d+$/.test(key))) {
      const expected = receiver instanceof Map ? "get" : "has";
      throw new Error(`found \`[${JSON.stringify(key)}]\` on a ${ownerOf(receiver)}, expected \`.${expected}(…)\``);
    }
    if (number !== undefined) native.missed(ownerOf(receiver), number);
  };
  // A name that is no variable must remain an error.
  Object.setPrototypeOf(globalThis, null);
  native.endAllChainsIn(new OwnProxy(Object.create(null), Object.assign(Object.create(null), { get })));

  // The interpreter would ask a view twice for each key.
  const { keys, values, entries } = Object;
  Object.keys = (/** @type {any} */ object) => native.keys(object) ?? keys(object);
  Object.values = (/** @type {any} */ object) => native.keys(object)?.map((key) => object[key]) ?? values(object);
  Object.entries = (/** @type {any} */ object) =>
    native.keys(object)?.map((key) => /** @type {[string, any]} */ ([key, object[key]])) ?? entries(object);
}
