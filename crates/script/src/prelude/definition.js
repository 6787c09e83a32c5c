
// Checks the argument of `protocol`, and lists its functions. `script.rs` reads the description.

const KEYS_OF_ROLE = ["nodes", "failures", "start", "messages", "timers", "requests"];
const KINDS_OF_PROPERTIES = ["always", "sometimes", "eventually"];
const OTHER_KEYS = [
  "about", "roles", "constraint", "settings", "timeout", "timeLimit", "assumes", "optional", "scenario",
];
const ASSUMPTIONS = ["no-crashes", "no-loss", "no-duplicates", "timing", "ordered-links"];
const NODES_MAX = 1000;
/** In milliseconds. */
const TIME_MAX = 1e9;

let source = "";

/**
 * Returns the place of the first match in the script that is not in a comment.
 * @param {RegExp} pattern
 */
function placeOf(pattern) {
  const lines = source.split("\n");
  const columns = lines.map((line) => (/^\s*(\/\/|\/?\*)/.test(line) ? -1 : line.search(pattern)));
  const index = columns.findIndex((column) => column >= 0);
  return index < 0 ? undefined : { line: index + 1, column: columns[index] + 1 };
}

/** @param {string} text */
const literally = (text) => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");

/**
 * Creates an error that points at a key.
 * @param {string} key
 * @param {string} message
 */
function mistakeAt(key, message) {
  const placeInScript = placeOf(new RegExp(`(?<![\\w.$])${literally(key)}["']?\\s*[:(]`));
  return Object.assign(new Error(message), { placeInScript });
}

/**
 * @param {boolean} isRight
 * @param {string} key
 * @param {unknown} value
 * @param {string} expected
 */
function expect(isRight, key, value, expected) {
  if (!isRight) throw mistakeAt(key, `\`${key}\`: found ${shown(value)}, expected ${expected}`);
}

/** @param {unknown} value */
const isPlainObject = (value) =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/**
 * @param {object} object
 * @param {string[]} allowed
 */
function checkKeys(object, allowed) {
  const key = Object.keys(object).find((each) => !allowed.includes(each));
  if (key !== undefined) throw mistakeAt(key, native.unknown("key", key, allowed));
}

/**
 * @param {string} key
 * @param {any} value
 * @param {number} most
 * @returns {number}
 */
function wholeNumber(key, value, most) {
  expect(Number.isInteger(value) && value >= 1 && value <= most, key, value, `a whole number from 1 to ${most}`);
  return value;
}

/**
 * @param {string} key
 * @param {unknown} value
 */
function plainData(key, value = {}) {
  expect(isPlainObject(value), key, value, "an object");
  return JSON.parse(JSON.stringify(value, (inner, part) => {
    const isData = typeof part === "object" ? part === null || Array.isArray(part) || isPlainObject(part)
      : typeof part === "string" || typeof part === "boolean" || Number.isFinite(part);
    expect(isData, inner, part, "a value that JSON can have");
    return part;
  }));
}

/** @param {{ failures?: any }} written The protocol, or a role. */
function failuresOf({ failures }) {
  const isRight = failures === undefined || (Number.isInteger(failures) && failures >= 0 && failures <= NODES_MAX);
  expect(isRight, "failures", failures, `the number of nodes that may crash, from 0 to ${NODES_MAX}`);
  return failures;
}

class Definition {
  /** @type {Function[]} */
  functions = [];
  /** @type {string[][]} For each function, the keys that lead to it. */
  paths = [];

  /** @param {any} written */
  constructor(written) {
    expect(isPlainObject(written), "protocol", written, "an object with handlers and properties");
    checkKeys(written, [...KEYS_OF_ROLE, ...KINDS_OF_PROPERTIES, ...OTHER_KEYS]);
    this.written = written;
    this.roles = written.roles === undefined ? [this.role(undefined, written, 3)] : this.namedRoles(written);

    const requests = this.roles.flatMap((role) => Object.keys(role.requests));
    const [get, put] = ["get", "put"].map((name) => requests.includes(name));
    const why = "`get` and `put` are the requests of a key-value store: expected both, or other names";
    if (get !== put) throw mistakeAt(get ? "get" : "put", why);

    this.always = this.properties("always");
    this.sometimes = this.properties("sometimes");
    this.eventually = this.properties("eventually");
    this.constraint = written.constraint === undefined ? undefined : this.add("constraint", written.constraint, []);
  }

  /**
   * @param {string} key
   * @param {any} code
   * @param {string[]} path The keys that lead to the object with this one.
   */
  add(key, code, path) {
    expect(typeof code === "function", key, code, "a function");
    if (Object.getPrototypeOf(code) !== Function.prototype) {
      throw mistakeAt(key, `\`${key}\` cannot wait: leave out \`async\` and \`*\`, and go on in another handler`);
    }
    this.paths.push([...path, key]);
    return this.functions.push(code) - 1;
  }

  /**
   * @param {string} key
   * @param {string[]} path
   * @param {any} table
   * @returns {Record<string, number>}
   */
  table(key, path, table = {}) {
    expect(isPlainObject(table), key, table, "an object with a function for each name");
    const added = Object.entries(table).map(([name, code]) => [name, this.add(name, code, [...path, key])]);
    return Object.fromEntries(added);
  }

  /** @param {string} kind */
  properties(kind) {
    const table = this.table(kind, [], this.written[kind]);
    return Object.entries(table).map(([name, index]) => ({ name, function: index }));
  }

  /** @param {any} written */
  namedRoles(written) {
    const { roles } = written;
    expect(isPlainObject(roles) && Object.keys(roles).length > 0, "roles", roles, "an object with at least one role");
    const stray = KEYS_OF_ROLE.find((key) => key in written && key !== "failures");
    if (stray) throw mistakeAt(stray, `with \`roles\`, each role has its own \`${stray}\`: move it there`);

    return Object.entries(roles).map(([name, role]) => {
      expect(isPlainObject(role), name, role, "an object with `start` and handlers");
      checkKeys(role, KEYS_OF_ROLE);
      // A property gets the nodes as an array, with a field for each role.
      if (name in []) throw mistakeAt(name, `a role cannot have the name \`${name}\`, because every array has it`);
      return this.role(name, role, 1);
    });
  }

  /**
   * @param {string | undefined} name
   * @param {any} role
   * @param {number} usualNodes
   */
  role(name, role, usualNodes) {
    if (role.start === undefined) {
      throw mistakeAt(name ?? "protocol", "`start` is missing: expected a function that returns the state of a node");
    }
    const path = name === undefined ? [] : ["roles", name];
    const [messages, timers, requests] = ["messages", "timers", "requests"].map((key) => {
      const table = this.table(key, path, role[key]);
      const wrong = Object.keys(table).find((each) => !/^[A-Za-z]\w*$/.test(each));
      if (wrong === undefined) return table;
      throw mistakeAt(wrong, `found the name \`${wrong}\`, expected a letter, and then letters, digits and \`_\``);
    });

    const nodes = wholeNumber("nodes", role.nodes ?? usualNodes, NODES_MAX);
    const [failures, start] = [failuresOf(role), this.add("start", role.start, path)];
    return { name, nodes, failures, start, messages, timers, requests };
  }

  describe() {
    const { roles, always, sometimes, eventually, constraint } = this;
    const { about, settings, timeout = 100, timeLimit, assumes = [], optional = [], scenario } = this.written;
    expect(about === undefined || typeof about === "string", "about", about, "a string");
    expect(Array.isArray(assumes), "assumes", assumes, `an array with some of ${ASSUMPTIONS.join(", ")}`);
    for (const each of assumes) {
      if (!ASSUMPTIONS.includes(each)) throw mistakeAt("assumes", native.unknown("assumption", each, ASSUMPTIONS));
    }

    expect(Array.isArray(optional), "optional", optional, "an array with names of fields and handlers");
    const handlers = roles.flatMap((role) => Object.keys({ ...role.messages, ...role.timers, ...role.requests }));
    const names = [...handlers, ...words, ...always.map((property) => property.name)];
    for (const name of optional) {
      // One such string is the entry of this list.
      const isString = source.split(new RegExp(`["'\`]${literally(String(name))}["'\`]`)).length > 2;
      const wanted = "a field, a string or a handler of the script, or a property of `always`";
      expect(names.includes(name) || isString, "optional", name, wanted);
    }

    const keys = plainData("scenario", scenario);
    const taken = ["protocol", "config"].find((key) => key in keys);
    if (taken) throw mistakeAt(taken, `the script itself is the \`${taken}\` of its scenario: leave this key out`);

    const defaults = plainData("settings", settings);
    if ("script" in defaults) throw mistakeAt("script", "`config.script` is the script itself: expected another name");

    const place = (/** @type {any} */ code) => ({ line: code.lineNumber ?? 1, column: code.columnNumber ?? 1 });
    return {
      about, roles, always, sometimes, eventually, constraint, assumes, optional,
      failures: failuresOf(this.written),
      nodes: roles.reduce((sum, role) => sum + role.nodes, 0),
      settings: defaults,
      timeout: wholeNumber("timeout", timeout, TIME_MAX / 1000),
      timeLimit: wholeNumber("timeLimit", timeLimit ?? 100 * Math.max(timeout, 100), TIME_MAX),
      scenario: keys,
      places: this.functions.map(place),
      texts: this.functions.map(String),
      place: placeOf(/\bprotocol\s*\(/) ?? { line: 1, column: 1 },
    };
  }
}
