
// The argument `cx` of handlers, and the arguments of properties. `splitbrain.d.ts` describes them for users.

/** @typedef {Definition["roles"][number]} Role */

/**
 * @param {boolean} isRight
 * @param {string} what
 * @param {unknown} value
 * @param {string} expected
 */
function checkArgument(isRight, what, value, expected) {
  if (!isRight) throw new Error(`found ${shown(value)} as ${what}, expected ${expected}`);
}

/**
 * @param {Role} role
 * @param {"messages" | "timers"} table
 * @param {any} name
 * @param {string} node
 */
function checkHandler(role, table, name, node) {
  if (typeof name === "string" && Object.hasOwn(role[table], name)) return;

  const [what, names] = [table === "messages" ? "message" : "timer", Object.keys(role[table])];
  checkArgument(typeof name === "string", `the name of a ${what}`, name, `a string, such as "${names[0] ?? "Ping"}"`);
  const why = names.length > 0 ? native.unknown(what, name, names) : `add \`${table}: { ${name}() { … } }\``;
  throw new Error(`${node}${role.name ? ` (${role.name})` : ""} has no handler for \`${name}\`: ${why}`);
}

/** @param {any} request */
function idOf(request) {
  const isRequest = typeof request?.id === "string" && typeof request.name === "string";
  checkArgument(isRequest, "a request", request, "the whole object that its handler has got");
  return request.id;
}

/** @type {Cx["reply"]} */
function reply(request, result) {
  requireHandler("cx.reply");
  const id = idOf(request);
  if (request.name === "put") return native.written(id);
  if (request.name !== "get") return native.answer(id, result);

  const isValue = result === undefined || result === null || (Number.isSafeInteger(result) && result >= 0);
  checkArgument(isValue, "the result of a get", result, "the `value` of a put, or null if the key has none");
  return native.read(id, result);
}

/** @param {any} among */
function choose(among) {
  requireHandler("cx.choose");
  const bound = Array.isArray(among) ? among.length : among;
  checkArgument(Number.isSafeInteger(bound) && bound >= 1, "the choices", among, "their number, or an array of them");
  return Array.isArray(among) ? among[native.choose(bound)] : native.choose(bound);
}

/** Marks the list of nodes that a property gets. */
const LISTED = Symbol();

/** The second argument of a property. */
class More {
  #given;
  /** @type {unknown} */
  #saved;

  /** @param {{ disks?: unknown[], history?: unknown }} given Receives what the property asks for. */
  constructor(given) {
    this.#given = given;
  }

  get settings() {
    return cluster.settings;
  }

  get saved() {
    return (this.#saved ??= cluster.listed((this.#given.disks = native.disks())));
  }

  get history() {
    return (this.#given.history ??= native.history());
  }
}

/** The nodes of one run. */
class Cluster {
  /** @type {Cx[]} By node, once it has needed one. */
  contexts = [];

  /**
   * @param {Role[]} roles
   * @param {number} size
   * @param {string} settings
   */
  constructor(roles, size, settings) {
    this.ids = Array.from({ length: size }, (_, index) => `n${index + 1}`);
    this.indexes = new Map(this.ids.map((id, index) => [id, index]));
    const listed = roles.flatMap((role) => Array(role.nodes).fill(role));
    /** @type {Role[]} By node. The last role has all remaining nodes. */
    this.roleAt = this.ids.map((_, index) => listed[index] ?? roles.at(-1));

    const idsOf = (/** @type {Role} */ role) => this.ids.filter((_, index) => this.roleAt[index] === role);
    this.roles = Object.fromEntries(roles.filter((role) => role.name).map((role) => [role.name, idsOf(role)]));
    this.roleNames = Object.keys(this.roles);
    this.settings = JSON.parse(settings);
    freezeAll([this.ids, this.roles, this.settings]);
    fixedOwners.clear();
    fixedOwners.set(this.roles, "cx.roles").set(this.settings, "cx.settings");
  }

  /** @param {any} id */
  indexOf(id) {
    const index = this.indexes.get(id);
    checkArgument(index !== undefined, "a node", id, `one of "n1" to "${this.ids.at(-1)}"`);
    return /** @type {number} */ (index);
  }

  /** @type {Cx["send"]} */
  send = (to, name, content) => {
    requireHandler("cx.send");
    const areSeveral = Array.isArray(to) || to instanceof Set;
    const receivers = areSeveral ? Array.from(to, (id) => this.indexOf(id)) : [this.indexOf(to)];
    for (const index of receivers) checkHandler(this.roleAt[index], "messages", name, this.ids[index]);
    if (receivers.length > 0) native.send(receivers, name, content);
  };

  /**
   * @param {number} index
   * @param {string} name
   * @param {any} key
   */
  timer(index, name, key) {
    requireHandler("cx");
    checkHandler(this.roleAt[index], "timers", name, this.ids[index]);
    if (key === undefined) return name;

    const isKey = Number.isFinite(key) || (typeof key === "string" && key.length <= 100);
    checkArgument(isKey, "the key of a timer", key, "a number or a short string");
    return `${name}(${JSON.stringify(key)})`;
  }

  /**
   * @param {number} index
   * @returns {Cx}
   */
  contextOf(index) {
    const { ids, roles, settings, send } = this;
    const peers = freeze(ids.filter((_, other) => other !== index));

    /** @type {Cx} */
    const cx = {
      id: ids[index], index, role: this.roleAt[index].name, nodes: ids, peers, roles, settings, send, reply, choose,
      get from() {
        if (sender === undefined) throw new Error("only the handler of a message has `cx.from`");
        return ids[sender];
      },
      get saved() {
        return native.saved();
      },
      broadcast: (name, content) => send(peers, name, content),
      setTimer: (name, after, key) => {
        const [timer, [min, max]] = [this.timer(index, name, key), Array.isArray(after) ? after : [after, after]];
        const isTime = typeof min === "number" && typeof max === "number" && min >= 0 && min <= max && max <= TIME_MAX;
        checkArgument(isTime, "the time of a timer", after, "milliseconds, such as 100 or [150, 300]");
        native.setTimer(timer, min, max);
      },
      cancelTimer: (name, key) => native.cancelTimer(this.timer(index, name, key)),
      save: (value) => {
        checkArgument(value !== undefined, "the value to save", value, "the node, or a part of it");
        native.save(value);
      },
      refuse: (request) => native.refuse(idOf(request)),
      redirect: (request, to) => native.redirect(idOf(request), this.indexOf(to)),
      now: () => native.now(),
    };
    freezeAll([cx]);
    fixedOwners.set(cx, "cx");
    return cx;
  }

  /**
   * Lists the values that exist. The list also has each by its node, and those of each role.
   * @param {unknown[]} values
   */
  listed(values) {
    /** @type {any} */
    const list = [];
    list[LISTED] = true;
    for (const name of this.roleNames) list[name] = [];
    for (let index = 0; index < values.length; index++) {
      const value = values[index];
      if (value === undefined) continue;

      const { name } = this.roleAt[index];
      list.push(value);
      list[this.ids[index]] = value;
      if (name) list[name].push(value);
    }
    return list;
  }
}
