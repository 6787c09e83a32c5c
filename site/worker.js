// Runs the simulator for the page, which stays responsive and can end this worker at any time.

import init, { Playground, chart, check } from "./simulator.js";

/** @type {Playground | undefined} */
let playground;
const isReady = init({ module_or_path: "simulator_bg.wasm" });

/** @type {Record<string, (...texts: string[]) => unknown>} */
const METHODS = {
  open(text, origin, seed, interventions) {
    const opened = new Playground(text, origin, seed, interventions);
    playground?.free();
    playground = opened;
    return { branch: opened.branch, hasOwnSeed: opened.hasOwnSeed };
  },
  ask: (request) => playground?.ask(request),
  chart,
  check,
};

/** @param {object} message */
function post(message) {
  self.postMessage(message, {});
}

Object.assign(self, {
  onProgress: (/** @type {number} */ done, /** @type {number} */ all) => post({ done, all }),
  onStatus: (/** @type {string} */ status) => post({ status }),
  onPanic: (/** @type {string} */ text) =>
    post({ fatal: `${text}\nA browser cannot go on after a panic. \`splitbrain run\` reports it with its step.` }),
});

self.addEventListener("message", async (event) => {
  const { method, texts } = /** @type {MessageEvent} */ (event).data;
  try {
    await isReady;
    post({ answer: METHODS[method](...texts) });
  } catch (error) {
    // The simulator throws texts. Anything else, such as a lack of memory, leaves it unusable.
    post(typeof error === "string" ? { error } : { fatal: `the simulator has failed: ${error}` });
  }
});
