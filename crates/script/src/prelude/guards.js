
// Operations that JavaScript allows, but whose result no state would keep, or that hide a mistake.

/** @param {unknown} value */
const isView = (value) => native.isFrozen(value) !== undefined;

/** @param {object} object */
const accessorOf = (object) =>
  Object.entries(Object.getOwnPropertyDescriptors(object)).find(([, field]) => !("value" in field))?.[0];

/**
 * Converts an object as JavaScript does, but not to a number by way of its text: `set > 1` would always be false.
 * @this {object}
 * @param {string} hint
 */
function toPrimitive(hint) {
  const value = hint === "string" ? this : this.valueOf();
  if (Object(value) !== value) return value;

  // `+` and `==` both give the hint "default".
  const isText = hint === "string" || !language.has(this.toString) || (hint === "default" && native.joinsText());
  if (isText) return this.toString();
  const found = `found ${shown(this)} in a comparison or a calculation`;
  throw new Error(`${found}, expected a number or a string, such as its \`length\`, its \`size\` or a field`);
}

/**
 * Replaces a function of `Object` and `Reflect`.
 * @param {string} name
 * @param {(original: Function, object: any, rest: any[]) => unknown} guarded
 */
function guard(name, guarded) {
  for (const holder of /** @type {any[]} */ ([Object, Reflect]).filter((each) => Object.hasOwn(each, name))) {
    const original = holder[name];
    holder[name] = (/** @type {any[]} */ ...all) => guarded(original, all[0], all.slice(1));
  }
}

function addGuards() {
  defineProperty(Object.prototype, Symbol.toPrimitive, { value: toPrimitive });
  for (const name of ["__defineGetter__", "__defineSetter__"]) Reflect.deleteProperty(Object.prototype, name);

  for (const name of ["defineProperty", "defineProperties", "preventExtensions", "seal", "setPrototypeOf"]) {
    guard(name, (original, object, rest) => {
      if (isView(object)) throw new Error(`\`${name}\` cannot change a state: assign its fields`);
      if (isInHandler) native.alter(object, name);
      return original(object, ...rest);
    });
  }
  guard("create", (_, prototype, [fields]) => {
    const object = setPrototypeOf({}, prototype);
    return fields ? Object.defineProperties(object, fields) : object;
  });

  // A view has no attributes that the interpreter could ask or change.
  guard("freeze", (original, object) => {
    if (isInHandler || isView(object)) native.freeze(object);
    return isView(object) ? object : original(object);
  });
  for (const name of ["isFrozen", "isSealed"]) guard(name, (ask, object) => native.isFrozen(object) ?? ask(object));
  guard("isExtensible", (ask, object) => !(native.isFrozen(object) ?? !ask(object)));
}
