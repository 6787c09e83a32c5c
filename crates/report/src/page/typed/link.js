
// A link is a run. Its fragment has `run=`, and then a `Start` as JSON, compressed with zlib, in base64 for URLs.
// `script` is the name of the file if the text is a script, and `digest` is that of the run.
// `cli/src/shared/link.rs` reads links too.

/** In bytes. Browsers and mail programs cut longer links. */
const LINK_MAX = { packed: 60_000, unpacked: 1 << 20 };

/** @param {string} origin */
function isScript(origin) {
  return origin.endsWith(".js");
}

/** @param {Start} start */
async function packLink({ text, origin, seed, interventions, digest }) {
  const script = isScript(origin) ? origin : undefined;
  const json = new Blob([JSON.stringify({ version: 1, text, seed, interventions, script, digest })]);
  const packed = await new Response(json.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  const base64 = btoa(Array.from(new Uint8Array(packed), (byte) => String.fromCharCode(byte)).join(""));

  const isTooLong = base64.length > LINK_MAX.packed || json.size > LINK_MAX.unpacked;
  return isTooLong ? undefined : base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/**
 * @param {string} packed
 * @returns {Promise<Start>}
 */
async function unpackLink(packed) {
  if (packed.length > LINK_MAX.packed) {
    throw new Error(`this link is too long: found ${packed.length} characters, expected at most ${LINK_MAX.packed}`);
  }

  const damaged = new Error("this link is damaged: it may have been cut short");
  const json = await inflate(packed).catch((error) => Promise.reject(error instanceof RangeError ? error : damaged));
  const { version, text, seed, interventions, script, digest } =
    await new Response(json).json().catch(() => null) ?? {};
  if (typeof version === "number" && version > 1) throw new Error(`found a link of version ${version}, expected 1`);
  if (![text, seed, interventions].every((part) => typeof part === "string")) throw damaged;
  const origin = typeof script === "string" && isScript(script) ? script : "link";
  return { text, seed, interventions, origin, digest: typeof digest === "string" ? digest : undefined };
}

/**
 * A short link can unpack to a thousand times its length, so this stops at the limit.
 * @param {string} packed
 */
async function inflate(packed) {
  const bytes = Uint8Array.from(atob(packed.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0));
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate")).getReader();

  const pieces = [];
  for (let size = 0, piece; !(piece = await reader.read()).done; pieces.push(piece.value)) {
    size += piece.value.length;
    if (size > LINK_MAX.unpacked) throw new RangeError(`this link holds more than ${LINK_MAX.unpacked} bytes`);
  }
  return new Blob(pieces);
}

/**
 * Runs a scenario that is not in the picture, because a link has the seed and the digest of its run.
 * @param {Start} start
 * @param {Simulator} simulator
 * @returns {Promise<Start>}
 */
async function withDigest(start, simulator) {
  /** @type {Ask} */
  const ask = async (request) => new Response(await simulator.call("ask", JSON.stringify(request)));
  const { branch } = await simulator.open(start);
  const { seed, digest } = (await fetchBranch(ask, branch)).run.about;
  return { ...start, seed: seed ?? "", digest };
}
