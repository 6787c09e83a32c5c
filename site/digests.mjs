// Requires the simulator of a built site to give the pinned digests: `node site/digests.mjs FOLDER`.

import { readFileSync } from "node:fs";
import { load } from "./load.mjs";

const { digest, protocols } = await load(process.argv[2]);
Object.assign(globalThis, { onPanic: console.error });

const words = (/** @type {string} */ line) => line.split(/\s+/);
const pinned = readFileSync("tests/digests.txt", "utf8").split("\n").filter((line) => /^\w/.test(line));
let [same, different] = [0, 0];
for (const [id, seed, expected] of pinned.map(words)) {
  const path = `scenarios/${id}.json`;
  const text = readFileSync(path, "utf8");
  if (!protocols().includes(/"protocol":\s*"([^"]+)"/.exec(text)?.[1])) continue;

  const found = digest(text, path, seed);
  if (found === expected) same++;
  else console.error(`${++different}. ${id} from seed ${seed}: found ${found}, expected ${expected}`);
}

for (const [path, seed, expected] of readFileSync("tests/script-digests.txt", "utf8").trim().split("\n").map(words)) {
  const found = digest(readFileSync(path, "utf8"), path, seed);
  if (found === expected) same++;
  else console.error(`${++different}. ${path} from seed ${seed}: found ${found}, expected ${expected}`);
}

console.log(`${same} digests are as pinned, and ${different} differ`);
process.exitCode = Number(different > 0 || same === 0);
