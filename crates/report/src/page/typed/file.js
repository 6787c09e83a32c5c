
// Starts a page that contains its runs.

/** @param {string} base64 */
async function decompress(base64) {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let place = 0; place < text.length; place++) bytes[place] = text.charCodeAt(place);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}

startPage(async () => {
  // Reading a large run blocks the page, so the browser first gets time to draw the notice.
  await new Promise((resolve) => setTimeout(resolve, 30));
  const [parting, ...compressed] = byId("run").textContent.split(" ");
  byId("run").remove();

  const runs = (await Promise.all(compressed.map(decompress))).map((packed) => new Run(unpack(packed)));
  window.app = new App(runs, parting === "null" ? 0 : partingOf(runs, Number(parting)));
});
