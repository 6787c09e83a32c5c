// Writes the page of the site, and its catalog of lessons, scripts and scenarios: `node site/assemble.mjs FOLDER`.

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { load } from "./load.mjs";

const LESSONS = ["raft", "paxos", "two-phase-commit", "hash-ring", "hash-table", "repair"];
/** The titles of the scripts, in the order of the site. */
const SCRIPTS = {
  election: "An election",
  saga: "A saga",
  abd: "The ABD register",
  paxos: "Paxos",
  "two-phase-commit": "Two-phase commit",
};
/** The protocols that come first in the menu. */
const FIRST = ["raft", "paxos", "two-phase-commit", "hash-ring", "hash-table"];
/** In characters. */
const TITLE_MAX = 90;

const site = process.argv[2];
const { page, protocols } = await load(site);

const editor = readFileSync(`${site}/code.js`, "utf8");
rmSync(`${site}/code.js`);
/** @type {string} */
const whole = page().replace(/<script>\n("use strict";\n)?/, (/** @type {string} */ start) => start + editor);
const input = whole.slice(whole.indexOf("<script>") + "<script>".length, whole.lastIndexOf("</script>"));

// The download has a limit, and no visitor needs the comments.
const esbuild = "site/editor/node_modules/.bin/esbuild";
const script = execFileSync(esbuild, ["--minify-whitespace", "--charset=utf8"], { input, encoding: "utf8" });
const html = whole.replace(input, () => script);

// The browser runs only the page's own script, whatever text a link has.
const policy = `default-src 'none'; script-src 'sha256-${createHash("sha256").update(script).digest("base64")}'; ` +
  "style-src 'unsafe-inline'; img-src blob: data:; connect-src 'self'; worker-src 'self'; base-uri 'none'";
const head = `<meta http-equiv="Content-Security-Policy" content="${policy}">\n<title>`;
writeFileSync(`${site}/index.html`, html.replace("<title>", head));

const read = (/** @type {string} */ path) => readFileSync(path, "utf8");
const scripts = Object.entries(SCRIPTS).map(([name, title]) => {
  // The site has no file of types.
  return { name, title, text: read(`examples/scripts/${name}.js`).replace(/^\/\/\/ <reference .*\n/, "") };
});

/**
 * Returns the script of a lesson: one of the site, with some of its lines replaced.
 * @param {{ name: string, replace: [string, string][] }} wanted
 */
function scriptOf({ name, replace }) {
  const script = scripts.find((each) => each.name === name);
  if (!script) throw new Error(`unknown script \`${name}\``);

  let { text } = script;
  for (const [from, to] of replace) {
    if (!text.includes(from)) throw new Error(`${name}.js no longer has \`${from}\``);
    text = text.replace(from, to);
  }
  return { ...script, text };
}

const lessons = LESSONS.map((name) => {
  const lesson = JSON.parse(read(`site/lessons/${name}.json`));
  return { name, ...lesson, script: lesson.script && scriptOf(lesson.script) };
});

/**
 * Returns the sentence of a scenario, or its beginning.
 * @param {string} text
 */
function titleOf(text) {
  /** @type {string} */
  const about = JSON.parse(/"about":\s*("(?:[^"\\]|\\.)*")/.exec(text)?.[1] ?? "");
  return about.length <= TITLE_MAX ? about : `${about.slice(0, about.lastIndexOf(" ", TITLE_MAX))}…`;
}

const examples = [];
for (const protocol of new Set([...FIRST, ...protocols()])) {
  const files = readdirSync(`scenarios/${protocol}`, { recursive: true, encoding: "utf8" });
  const depth = (/** @type {string} */ file) => file.split("/").length;
  for (const file of files.filter((name) => name.endsWith(".json")).sort().sort((a, b) => depth(a) - depth(b))) {
    const [text, name] = [read(`scenarios/${protocol}/${file}`), `${protocol}/${file.slice(0, -".json".length)}`];
    const group = name.split("/").slice(0, -1).join(": ").replace("bugs", "planted bugs");
    // A schedule leaves nothing to intervene in.
    if (!text.includes('"schedule"')) examples.push({ name, group, title: titleOf(text), text });
  }
}
writeFileSync(`${site}/catalog.json`, JSON.stringify({ lessons, scripts, examples }));
