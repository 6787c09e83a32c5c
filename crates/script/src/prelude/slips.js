
// Finds the fields that a script reads although nothing defines them. JavaScript would give `undefined` without a word,
// and a property with such a slip may hold in every run.

/** The fields that the simulator gives to requests, to the arguments of properties, and to the results of patterns. */
const GIVEN_FIELDS = ["id", "name", "number", "key", "value", "saved", "settings", "index", "input", "groups", "done"];

const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\[^]|[^`\\])*`/g;
/** A name after a single dot, unless it gets a value there. */
const FIELD_READ = /(?<=[\w$)\]?]\s*\.)[A-Za-z_$][\w$]*(?![\w$]|\s*(?:\?\?|\|\|)?=(?!=))/g;

/** @param {string} text */
const blank = (text) => text.replaceAll(/[^\n]/g, " ");

/**
 * Returns a warning for each such field, with its line.
 * @param {Cx} cx
 */
function slips(cx) {
  const code = source.replaceAll(COMMENT_OR_STRING, blank);
  const reads = [...code.matchAll(FIELD_READ)];

  // A string can be the name of a field too.
  const others = source.replaceAll(COMMENT_OR_STRING, (text) => (text.startsWith("/") ? "" : text));
  const own = new Set([...others.replaceAll(FIELD_READ, "").match(/[A-Za-z_$][\w$]*/g) ?? [], ...Object.keys(cx)]);
  const known = new Set([...own, ...GIVEN_FIELDS]);

  const warnings = [];
  for (const { 0: name, index } of reads) {
    if (known.has(name) || /^n\d+$/.test(name)) continue;
    known.add(name);
    if (isOfLanguage(name)) continue;

    const before = code.slice(0, index);
    const similar = native.nearest(name, /\bcx\.$/.test(before.slice(-4)) ? Object.keys(cx) : [...own]);
    const advice = similar ? `; did you mean \`${similar}\`?` : "";
    warnings.push({ line: before.split("\n").length, message: `nothing defines the field \`${name}\`${advice}` });
  }
  return warnings.slice(0, 10);
}

/** @param {string} name */
function isOfLanguage(name) {
  for (const object of language) if (Object.hasOwn(/** @type {object} */ (object), name)) return true;
  return false;
}
