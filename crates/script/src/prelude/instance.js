
// Runs the top of a script, and then its functions. `interpreter.rs` calls the object `host`.

/** @type {() => (code: string) => any} Runs the top of the script, and returns a function that evaluates code there. */
let script;
/** @type {unknown[] | undefined} The arguments of `protocol`, while the top is running. */
let defined;
/** @type {string[][]} For each function, the keys that lead to it in the argument of `protocol`. */
let paths;
/** The names of the script's globals, and of those among them that can be assigned to. */
let [globals, variables] = [/** @type {string[]} */ ([]), /** @type {string[]} */ ([])];

/** @param {unknown} written */
function protocol(written) {
  if (defined?.length !== 0) throw new Error("a script calls `protocol` once, and not in a handler");
  // The first run of the top checks the definition here, so that an error has the line of this call.
  defined.push(paths ? written : new Definition(written));
}

function runTop() {
  isInHandler = false;
  defined = [];
  try {
    const evaluate = script();
    if (typeof evaluate !== "function") throw new Error("a script cannot `return` outside of a function");
    if (defined.length === 0) throw new Error("the script defines no protocol: expected a call `protocol({ … })`");
    return { evaluate, written: /** @type {any} */ (defined[0]) };
  } finally {
    defined = undefined;
  }
}

/** @param {(code: string) => any} evaluate */
function findGlobals(evaluate) {
  const works = (/** @type {string} */ code) => {
    try {
      return evaluate(code) !== false;
    } catch {
      return false;
    }
  };
  const isOwn = (/** @type {string} */ word) =>
    // Only a name can be a parameter.
    works(`(${word}) => 0`) && works(`${word}, true`) &&
    !(word in globalThis && works(`Object.is(${word}, globalThis.${word})`));

  globals = [...new Set(source.match(/[\p{ID_Start}_$][\p{ID_Continue}$]*/gu))].filter(isOwn);
  variables = globals.filter((name) => works(`${name} = ${name}, true`));
}

/** @type {(written: any, path: string[]) => Function} */
const follow = (written, path) => path.reduce((part, key) => part[key], written);

/** The script after its top has run. */
class Instance {
  constructor() {
    const { evaluate, written } = runTop();
    const [readVariables, values] = evaluate(`[() => [${variables}], [${globals}]]`);
    /** @type {() => unknown[]} */
    this.readVariables = readVariables;
    this.firstValues = this.readVariables();
    this.functions = paths.map((path) => follow(written, path));
    this.patterns = [...freezeAll(values)].filter((value) => value instanceof RegExp);
    for (const [name, ...keys] of compared) {
      const value = keys.reduce((part, key) => part?.[key], values[globals.indexOf(name)]);
      native.compared(value, [name, ...keys].join("."));
    }
  }

  checkVariables() {
    if (this.patterns.length > 0 && this.patterns.some((pattern) => pattern.lastIndex !== 0)) {
      throw new Error("a global pattern remembers its last match for all nodes: leave out its flag `g` or `y`");
    }
    const values = this.readVariables();
    for (let index = 0; index < values.length; index++) {
      if (Object.is(values[index], this.firstValues[index])) continue;

      const name = variables[index];
      const why = `the global variable \`${name}\` has changed. All nodes share it, and it survives crashes: ` +
        "keep it in the state of the node";
      const declaration = new RegExp(`(?<=\\b(let|var|function)\\b.*)(?<![\\w$])${literally(name)}(?![\\w$])`);
      throw Object.assign(new Error(why), { placeInScript: placeOf(declaration) });
    }
  }
}

/** @type {number | undefined} The index of the node whose message is being handled. */
let sender;
/** @type {Instance} */
let instance;
/** @type {Cluster} */
let cluster;

/**
 * @param {number} index
 * @param {boolean} isRepeat Whether to take it from a new instance.
 */
function functionAt(index, isRepeat) {
  // The last handler may have ended at a limit or an open choice, which not even `finally` sees.
  isInHandler = false;
  if (instance.patterns.length > 0) for (const pattern of instance.patterns) pattern.lastIndex = 0;
  return isRepeat ? follow(runTop().written, paths[index]) : instance.functions[index];
}

/**
 * @param {Function} start
 * @param {Cx} cx
 */
function started(start, cx) {
  const state = start(cx);
  checkArgument(isPlainObject(state), "the result of `start`", state, "the state of the node, as a plain object");
  return state;
}

/**
 * An arrow function may return anything by accident, but a whole state is meant to replace the old one.
 * @param {any} result
 * @param {object} state
 */
function checkResult(result, state) {
  if (result === state || !isPlainObject(result)) return;
  const keys = Object.keys(state);
  if (keys.length > 0 && keys.every((key) => key in result)) {
    throw new Error("a handler returns no new state: change the fields of its first argument");
  }
}

/** @param {unknown} result */
function verdict(result) {
  instance.checkVariables();
  checkArgument(typeof result === "boolean", "its result", result, "true or false");
  return result;
}

/** @type {Role[]} */
let roles;

const host = {
  unpack,
  freeze,
  freezeFields,
  accessorOf,
  /** @type {(object: object, key: PropertyKey, value: unknown) => boolean} */
  setOwn: (object, key, value) => Reflect.set(Object.create(null), key, value, object),
  viewOf: (/** @type {object} */ value) => (LongCollection.is(value) ? LongCollection.view(value) : undefined),
  /** @type {(view: unknown, length: number, isExplaining: boolean) => unknown[]} */
  longArray: (view, length, isExplaining) => new OwnProxy([], new LongArray(view, length, isExplaining)),
  longSet: (/** @type {unknown} */ view) => setPrototypeOf(new LongCollection(view), LONG_SET),
  longMap: (/** @type {unknown} */ view) => setPrototypeOf(new LongCollection(view), LONG_MAP),
  toSet: (/** @type {unknown[]} */ items) => new Set(items),
  toMap: (/** @type {[unknown, unknown][]} */ entries) => new Map(entries),

  /** @type {(code: typeof script, text: string) => string} */
  load(code, text) {
    [script, source] = [code, text];
    /** @type {{ evaluate: (code: string) => any, written: Definition }} */
    const { evaluate, written: definition } = runTop();
    findGlobals(evaluate);
    ({ paths, roles } = definition);
    return JSON.stringify(definition.describe());
  },

  /** @type {(size: number, settings: string) => void} */
  prepare(size, settings) {
    instance = new Instance();
    if (cluster?.ids.length !== size || JSON.stringify(cluster.settings) !== settings) {
      cluster = new Cluster(roles, size, settings);
    }
  },

  /**
   * @type {(index: number, isRepeat: boolean, node: number, from?: number, state?: object, argument?: any) => object}
   */
  handle(index, isRepeat, node, from, state, argument) {
    const [handler, cx] = [functionAt(index, isRepeat), cluster.contexts[node] ??= cluster.contextOf(node)];
    sender = from;
    isInHandler = true;
    if (state === undefined) state = started(handler, cx);
    else checkResult(handler(state, argument, cx), state);
    isInHandler = false;
    instance.checkVariables();
    return /** @type {object} */ (state);
  },

  /** @type {(index: number, isRepeat: boolean, memories: unknown[], given?: any) => unknown} */
  holds(index, isRepeat, memories, given = {}) {
    given.memories = memories;
    return verdict(functionAt(index, isRepeat)(cluster.listed(memories), new More(given)));
  },

  /** @type {(index: number, memories: unknown[]) => boolean} */
  takesNode(index, memories) {
    let hasTaken = false;
    /** @type {(list: any) => unknown} */
    const watched = (list) =>
      new OwnProxy([], {
        has: (_, key) => key in list,
        get(_, key) {
          const value = list[key];
          hasTaken ||= value !== undefined && memories.includes(value);
          return Array.isArray(value) ? watched(value) : value;
        },
      });
    functionAt(index, false)(watched(cluster.listed(memories)), new More({}));
    return hasTaken;
  },

  /** @type {(index: number, isRepeat: boolean, state: object) => unknown} */
  isWithin: (index, isRepeat, state) => verdict(functionAt(index, isRepeat)(state)),
};

observeMisses();
addGuards();
buildSandbox({ protocol });
