
// Keeps the address in step with the page, and the page with the address, so that Back and a reload return to the work.
//
// The fragment names a run or a lesson, and then the draft in the editor: `#run=…&draft=ID`.

/** @typedef {{ origin: string, isEditing: boolean }} Visit What an entry of the history has besides its address. */

class Address {
  /** The part that names the run or the lesson. */
  ofRun = "";
  /** The fragment that the page has written or followed last, without its step. */
  known = "";
  /** @type {(() => Promise<void>) | undefined} The latest move of the user that waits for the end of other work. */
  waiting;
  /** During a move, the run and the editor may not yet belong together. */
  isMoving = false;

  /** @param {Site} site */
  constructor(site) {
    this.site = site;
    window.addEventListener("hashchange", () => addressOf(location.hash) !== this.known && this.follow());
    new MutationObserver(() => this.startWaiting()).observe(document.body, { attributeFilter: ["data-busy"] });
  }

  /** Shows what the address names. */
  follow() {
    const [asked, visit] = [new URLSearchParams(location.hash.slice(1)), history.state];
    this.known = addressOf(location.hash);
    return this.move(() => this.site.places.openAddress(asked, visit), "replaceState");
  }

  /**
   * Goes to a new entry of the history.
   * @param {() => unknown} open
   */
  goTo(open) {
    return this.move(open, "pushState");
  }

  /**
   * A move ends a search, and waits for any other work.
   * @param {() => unknown} open
   * @param {"pushState" | "replaceState"} method
   */
  move(open, method) {
    this.waiting = async () => {
      this.isMoving = true;
      try {
        await open();
      } finally {
        this.isMoving = false;
        this.write(method);
      }
    };
    for (const dialog of document.querySelectorAll("dialog")) dialog.close();
    if (document.body.dataset.busy) {
      document.body.dataset.busy = "awaited";
      this.site.stopSearch();
    }
    return this.startWaiting();
  }

  startWaiting() {
    const { waiting } = this;
    if (!waiting || document.body.dataset.busy) return undefined;
    this.waiting = undefined;
    return this.site.work(waiting);
  }

  /** Names the run in the picture. */
  async noteRun() {
    const [{ start }, { lesson, door }] = [this.site, document.body.dataset];
    const packed = lesson || door !== undefined ? undefined : await packLink(start);
    if (start !== this.site.start) return;

    this.ofRun = lesson ? `lesson=${lesson}` : packed ? `run=${packed}` : "";
    this.write();
  }

  /** @param {"pushState" | "replaceState"} method */
  write(method = "replaceState") {
    // The present entry of the history may already be that of the next move.
    if (this.isMoving || this.waiting || addressOf(location.hash) !== this.known) return;

    const { start, editor } = this.site;
    const address = [this.ofRun, editor.listedId && `draft=${editor.listedId}`].filter(Boolean).join("&");
    /** @type {Visit} */
    const visit = { origin: start.origin, isEditing: editor.isOpen };
    if (address !== this.known) history[method](visit, "", `#${address}`);
    // Browsers refuse to change the history many times in a row.
    else if (JSON.stringify(visit) !== JSON.stringify(history.state)) history.replaceState(visit, "");
    this.known = address;
    this.site.places.showChoice();
  }
}

/** @param {string} hash */
function addressOf(hash) {
  return hash.slice(1).replace(/(^|&)step=\d+/, "");
}
