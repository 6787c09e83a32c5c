// Gives each link of the manual a page, and fails if one has none: `node site/links.mjs FOLDER`.
//
// GitHub Pages lists no folders and leaves out hidden names, and mdBook turns each link to Markdown into one to HTML.

import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";

const site = process.argv[2];

const escaped = (/** @type {string} */ text) => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/**
 * @param {string} path
 * @param {string} title
 * @param {string} body
 */
function writePage(path, title, body) {
  writeFileSync(path, `<!doctype html>\n<meta charset="utf-8">\n<title>${escaped(title)}</title>\n${body}\n`);
}

/** @param {string} folder */
function writeListing(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  const files = names.filter((name) => statSync(join(folder, name)).isFile() && basename(name) !== "index.html");
  const items = files.map((name) => `<li><a href="${escaped(encodeURI(name))}">${escaped(name)}</a>`);
  writePage(join(folder, "index.html"), relative(site, folder), `<ul>\n${items.join("\n")}\n</ul>`);
}

/**
 * Returns whether the path has a page in the end.
 * @param {string} path
 */
function provide(path) {
  const markdown = path.replace(/\.html$/, ".md");
  if (existsSync(path)) {
    if (statSync(path).isDirectory() && !existsSync(join(path, "index.html"))) writeListing(path);
  } else if (existsSync(markdown)) {
    writePage(path, relative(site, markdown), `<pre>${escaped(readFileSync(markdown, "utf8"))}</pre>`);
  }
  return existsSync(path) && !relative(site, path).split("/").some((name) => name.startsWith("."));
}

for (const name of readdirSync(`${site}/manual`).filter((file) => file.endsWith(".html") && file !== "404.html")) {
  const page = join(site, "manual", name);
  const main = readFileSync(page, "utf8").match(/<main>.*<\/main>/s)?.[0] ?? "";
  for (const [, link] of main.matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^":#]+)[#"]/g)) {
    if (provide(join(dirname(page), link))) continue;
    console.error(`error: ${name} has a link to ${link}, which the site lacks`);
    process.exitCode = 1;
  }
}
