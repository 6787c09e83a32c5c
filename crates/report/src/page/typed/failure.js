
// The first screen of a failure: its headline, its steps, and the state in which they end.

/** In pixels. */
const SAVED_WIDTH = 900;
/** The table of states has only so many fields, and none with a longer value. */
const ENDING = { fieldsMax: 7, lettersMax: 16, nodesMax: 7 };

class FailureView {
  /** @type {Failure | undefined} */
  failure;
  /** @type {boolean[]} For each row of the steps. */
  isShown = [];
  /** That of the last drawing. */
  width = 0;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    byId("to-steps").addEventListener("click", () => this.open());
    byId("to-cluster").addEventListener("click", () => app.player.showDiagram(false));
    byId("to-events").addEventListener("click", () => this.showEvents(app.diagram.selected));
    byId("save-svg").addEventListener("click", () => this.saveSvg());
    byId("copy-mermaid").addEventListener("click", () => this.copyMermaid());
    // Drawing changes the height, which must not happen while the browser reports sizes.
    const redraw = () => byId("sequence").clientWidth !== this.width && this.draw();
    new ResizeObserver(() => requestAnimationFrame(redraw)).observe(byId("sequence"));
  }

  get isOpen() {
    return document.body.dataset.view === "steps";
  }

  /** Follows the run of the page, which may have been replaced or explained. */
  update() {
    const { run, diagrams, player } = this.app;
    const failure = diagrams.length === 1 ? run.failure : undefined;
    byId("to-steps").hidden = !failure;
    if (failure === this.failure) return;
    [this.failure, this.isShown] = [failure, [...(failure?.brief ?? [])]];
    if (!failure) return void (this.isOpen && player.showDiagram(false));

    const wrong = failure.steps.rows.find(({ mistake }) => mistake.length > 0);
    const texts = {
      "failure-check": failure.check === "stalled" ? "STALLED" : `VIOLATED · ${failure.check}`,
      "failure-headline": capitalised(failure.headline),
      "failure-cluster": [`${failure.cluster}.`, ...failure.reasons.map((reason) => `${reason}.`)].join(" "),
      "failure-mistake": wrong ? `The mistake is in step ${wrong.number}: ${wrong.mistake[0]}.` : "",
      "failure-required": failure.required ?? "",
      "failure-bugs": failure.bugs.join("\n"),
      "failure-repeat": failure.repeat ?? "",
    };
    for (const [id, text] of Object.entries(texts)) byId(id).textContent = text;
    this.showEnding(failure);
    this.draw();
  }

  open() {
    if (!this.failure) return;
    this.app.player.pause();
    document.body.dataset.view = "steps";
    this.draw();
  }

  /** @param {number} at */
  showEvents(at) {
    this.app.select(at);
    if (this.app.run.steps.length > 100) this.app.diagram.showAround(60);
    this.app.player.showDiagram(true);
  }

  get bands() {
    return this.failure ? bandsOf(this.failure, this.app.run, this.isShown) : [];
  }

  draw() {
    const width = byId("sequence").clientWidth;
    this.width = width;
    if (width === 0) return;
    const { picture, targets } = new Sequence(this.app.run, this.bands, width);
    for (const [{ row, phrases, hidden }, target] of targets) {
      if (!row && hidden.length === 0) continue;
      const act = () => (row ? this.showEvents(this.app.run.rows.stepOf[row.lines[0]]) : this.reveal(hidden));
      setAll(target, { role: "button", tabindex: 0, "aria-label": phrases.map(({ text }) => text).join(". ") });
      target.addEventListener("click", act);
      target.addEventListener("keydown", (event) => /** @type {KeyboardEvent} */ (event).key === "Enter" && act());
    }
    byId("sequence").replaceChildren(picture);
  }

  /** @param {number[]} rows */
  reveal(rows) {
    for (const row of rows) this.isShown[row] = true;
    this.draw();
  }

  /**
   * Shows the short fields in which the nodes differ after the last step.
   * @param {Failure} failure
   */
  showEnding({ last, steps }) {
    const { run } = this.app;
    const at = run.rows.stepOf[last ?? run.rows.length - 1];
    const nodes = lifelinesOf(this.bands, run).slice(0, ENDING.nodesMax);
    const views = nodes.map((node) => withFields(run.stateAfter(node, at)));
    const fields = [...new Set(views.flatMap((view) => Object.keys(view ?? {})))].map((field) => [
      field.replaceAll("_", " "), ...views.map((view) => (view === null ? "down" : textOf(view?.[field]))),
    ]);
    const telling = fields.filter(([, ...cells]) =>
      new Set(cells).size > 1 && cells.every((cell) => cell.length <= ENDING.lettersMax));

    const table = [["", ...nodes.map(nameOf)], ...telling.slice(0, ENDING.fieldsMax)];
    byId("failure-after").textContent = `After step ${steps.rows.find(({ lines }) => lines.at(-1) === last)?.number}`;
    byId("failure-states").replaceChildren(...(telling.length > 0 ? table : []).map((cells, down) => {
      const row = element("tr");
      row.append(...cells.map((text, right) => element(down === 0 || right === 0 ? "th" : "td", text)));
      return row;
    }));
  }

  saveSvg() {
    const text = (/** @type {string} */ id) => byId(id).textContent;
    const title = [
      { text: text("failure-headline"), look: "headline" },
      { text: `${text("failure-cluster")} ${text("failure-mistake")}`, look: "cause" },
    ];
    const { picture } = new Sequence(this.app.run, this.bands, SAVED_WIDTH, title);
    picture.prepend(shape("title", {}, text("failure-headline")));
    saveAs("failure.svg", new Blob([new XMLSerializer().serializeToString(picture)], { type: "image/svg+xml" }));
  }

  async copyMermaid() {
    const text = asMermaid(this.app.run, this.bands, byId("failure-headline").textContent);
    // Without HTTPS there may be no clipboard.
    const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false);
    if (!isCopied) saveAs("failure.mmd", new Blob([text]));
    byId("failure-status").textContent = isCopied ? "Copied" : "Saved as failure.mmd";
  }
}

/**
 * @param {string} name
 * @param {Blob} content
 */
function saveAs(name, content) {
  Object.assign(element("a"), { href: URL.createObjectURL(content), download: name }).click();
}
