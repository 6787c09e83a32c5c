
// What a text in the editor is: a script or a scenario, and perhaps an example of the site.

/** @typedef {{ text: string, origin: string }} Written A script with the name of its file, or a scenario. */
/** @typedef {Written & { source: string, name: string }} Original An example. `source` is its id, as in the menu. */

/**
 * Returns what the user has written. A shrunk run carries its script.
 * @param {Written} start
 * @returns {Written}
 */
function writtenOf({ text, origin }) {
  try {
    const { file, source } = JSON.parse(text).config.script;
    if (isScript(file) && typeof source === "string") return { text: source, origin: file };
  } catch {
    // It is no such run.
  }
  return { text, origin };
}

/** @param {string} text */
const aboutOf = (text) => /\babout"?:\s*(["'`])(.*?)\1/.exec(text)?.[2] ?? /^about:(.*)/m.exec(text)?.[1].trim() ?? "";

/**
 * Returns whether a text is JavaScript. It may have mistakes, so no parser can decide.
 * @param {string} text
 */
function isJavaScript(text) {
  const code = text.replace(/^(\s|\/\/.*|\/\*[^]*?\*\/)*/, "");
  const beginsAsScenario = /^($|#(?!!)|---|\{|["']?[\w$.-]+["']?\s*:)/.test(code);
  if (beginsAsScenario) return false;
  if (/^(?!about:).*\bprotocol\s*\(/m.test(code)) return true;

  const hasKeyOfScenario = /^[\w.-]+:/m.test(code);
  return !hasKeyOfScenario;
}

/**
 * Returns the name under which the simulator reads a text. A script keeps its name as long as its sentence stays.
 * @param {Draft} draft
 */
function originOf({ text, origin, about }) {
  if (!isJavaScript(text)) return "scenario";
  if (isScript(origin) && aboutOf(text) === about) return origin;

  const name = /^(?:(?:an?|the) )?([a-z\d]+)/.exec(aboutOf(text).toLowerCase())?.[1];
  return `${name ?? "script"}.js`;
}

/**
 * @param {Catalog} catalog
 * @returns {Original[]}
 */
function originalsOf({ lessons, scripts, examples }) {
  const originals = [{ source: "door", name: DOOR.origin, origin: DOOR.origin, text: DOOR.text }];
  for (const { name, text } of scripts) {
    originals.push({ source: `${name}.js`, name: `${name}.js`, origin: `${name}.js`, text });
  }
  for (const { name, text } of examples) originals.push({ source: name, name, origin: `scenarios/${name}.json`, text });
  for (const { name, script } of lessons) {
    if (!script) continue;
    const { text } = script;
    originals.push({ source: `lesson=${name}`, name: `lesson ${name}`, origin: `${script.name}.js`, text });
  }
  return originals;
}

/**
 * Returns a text for the editor. Its first change makes it a draft.
 * @param {Written & Partial<Original>} written
 * @returns {Draft}
 */
function unchanged({ text, origin, name = origin, source = "" }) {
  return { id: "", key: "", name, text: withPlainLineEnds(text), origin, about: aboutOf(text), source, changed: 0 };
}

/**
 * The editor has no other line ends.
 * @param {string} text
 */
const withPlainLineEnds = (text) => text.replaceAll(/\r\n?/g, "\n");
