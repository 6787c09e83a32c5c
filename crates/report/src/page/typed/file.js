
// Starts a page that contains its runs.

const PIECE = 1 << 16;

/** @param {string} base64 */
function decode(base64) {
  // Only newer browsers have the fast way.
  const { fromBase64 } = /** @type {{ fromBase64?: (text: string) => Uint8Array }} */ (Uint8Array);
  if (fromBase64) return fromBase64(base64);

  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let place = 0; place < text.length; place++) bytes[place] = text.charCodeAt(place);
  return bytes;
}

/** @param {Uint8Array} bytes */
async function decompress(bytes) {
  // Gzip ends with the length of its content. Small pieces keep the browser from holding a second copy of it.
  const packed = new Uint8Array(new DataView(bytes.buffer).getUint32(bytes.length - 4, true));
  let [read, written] = [0, 0];
  const pieces = new ReadableStream({
    pull: (source) => (read < bytes.length ? source.enqueue(bytes.subarray(read, (read += PIECE))) : source.close()),
  });
  await pieces.pipeThrough(new DecompressionStream("gzip")).pipeTo(new WritableStream({
    write(piece) {
      packed.set(piece, written);
      written += piece.length;
    },
  }));
  return packed.buffer;
}

startPage(async () => {
  // Reading a large run blocks the page, so the browser first gets time to draw the notice.
  await new Promise((resolve) => setTimeout(resolve, 30));
  const [parting, ...compressed] = byId("run").textContent.split(" ");
  byId("run").remove();

  const runs = (await Promise.all(compressed.map(decode).map(decompress))).map((packed) => new Run(unpack(packed)));
  window.app = new App(runs, parting === "null" ? 0 : partingOf(runs, Number(parting)));
});
