
// Talks to the simulator in `site/worker.js`. A run cannot be interrupted, so only the end of its worker stops it.

class Simulator {
  /** @type {Worker | undefined} */
  worker;
  /** @type {{ resolve: (answer: any) => void, reject: (error: Error) => void }[]} In the order of the calls. */
  waiting = [];
  /** @type {(done: number, all: number) => void} */
  onProgress = () => {};
  /** @type {(status: string) => void} */
  onStatus = () => {};

  /** Returns whether the worker has ended, and has lost its branches. */
  get hasEnded() {
    return this.worker === undefined;
  }

  /**
   * @param {"open" | "ask" | "chart" | "check"} method
   * @param {string[]} texts
   * @returns {Promise<any>}
   */
  call(method, ...texts) {
    this.worker ??= this.start();
    this.worker.postMessage({ method, texts }, []);
    return new Promise((resolve, reject) => this.waiting.push({ resolve, reject }));
  }

  /**
   * Replaces the scenario and its branches.
   * @param {Start} start
   * @returns {Promise<{ branch: number, hasOwnSeed: boolean }>}
   */
  open({ text, origin, seed, interventions }) {
    return this.call("open", text, origin, seed, interventions);
  }

  start() {
    const worker = new Worker("worker.js", { type: "module" });
    worker.addEventListener("error", () => this.stop("the simulator cannot be loaded: this page needs a web server"));
    worker.addEventListener("message", ({ data }) => {
      if (worker !== this.worker) return;
      if ("done" in data) this.onProgress(data.done, data.all);
      else if ("status" in data) this.onStatus(data.status);
      else if ("fatal" in data) this.stop(data.fatal);
      else if ("error" in data) this.waiting.shift()?.reject(new Error(data.error));
      else this.waiting.shift()?.resolve(data.answer);
    });
    return worker;
  }

  /** @param {string} why The error of all open calls. */
  stop(why) {
    this.worker?.terminate();
    this.worker = undefined;
    for (const { reject } of this.waiting.splice(0)) reject(new Error(why));
  }
}
