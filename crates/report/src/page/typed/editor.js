
// The pane with the code of the run that is shown. The browser keeps every draft until the user discards it.

/** The key of the drafts in the browser's storage, and how many stay there. */
const DRAFTS = { key: "splitbrain-drafts", max: 20 };

/** @typedef {{ text: string, origin: string }} Written A script with the name of its file, or a scenario. */

/**
 * Returns what the user has written. A shrunk run carries its script.
 * @param {Start} start
 * @returns {Written}
 */
function writtenOf({ text, origin }) {
  try {
    const { file, source } = JSON.parse(text).config.script;
    if (isScript(file) && typeof source === "string") return { text: source, origin: file };
  } catch {
    // It is no such run.
  }
  return { text, origin };
}

/** @param {string} script */
const aboutOf = (script) => /\babout:\s*(["'`])(.*?)\1/.exec(script)?.[2];

/** @returns {[string, string][]} Each draft after the text that it has begun with, the latest first. */
function storedDrafts() {
  try {
    return [...JSON.parse(localStorage.getItem(DRAFTS.key) ?? "[]")];
  } catch {
    return [];
  }
}

class Editor {
  /** @type {Written} What the draft has begun with. */
  shown = { text: "", origin: "" };

  /** @param {() => void} onSubmit */
  constructor(onSubmit) {
    document.querySelector("main")?.prepend(byId("editor"));
    this.field = new Code.Field(byId("editor-text"), { onChange: () => this.keepDraft(), onSubmit });
    byId("editor-run").addEventListener("click", onSubmit);
    byId("editor-close").addEventListener("click", () => this.toggle(false));
    byId("editor-discard").addEventListener("click", () => (this.field.text = this.shown.text));
  }

  /** @returns {Written} */
  get written() {
    const { text } = this.field;
    const callsProtocol = /(?<![\w"'-])protocol\s*\(\s*\{/.test(text);
    if (!callsProtocol && !(isScript(this.shown.origin) && !/protocol"?\s*:/.test(text))) {
      return { text, origin: "scenario" };
    }
    if (isScript(this.shown.origin) && aboutOf(text) === aboutOf(this.shown.text)) return { ...this.shown, text };

    const name = /^(?:(?:an?|the) )?([a-z\d]+)/.exec(aboutOf(text)?.toLowerCase() ?? "")?.[1];
    return { text, origin: `${name ?? "script"}.js` };
  }

  /** Returns whether there is no room for the picture next to the pane. */
  get coversRun() {
    return matchMedia("(max-width: 900px)").matches;
  }

  /** @param {boolean} isOpen */
  toggle(isOpen) {
    byId("editor").hidden = !isOpen;
    window.app?.redraw();
  }

  /**
   * Shows the code of a run, or the draft that has begun with it.
   * @param {Start} start
   */
  show(start) {
    const written = writtenOf(start);
    const isChecked = written.text === this.field.text;
    const draft = storedDrafts().find(([first]) => first === written.text)?.[1];
    this.shown = written;
    control("editor-seed", HTMLInputElement).value = start.seed;
    if (!isChecked) {
      this.field.text = draft ?? written.text;
      this.report("");
    }
    if (this.field.text !== written.text) this.toggle(true);
    this.describe();
  }

  keepDraft() {
    const [first, { text }] = [this.shown.text, this.field];
    const drafts = storedDrafts().filter(([other]) => other !== first);
    if (text !== first) drafts.unshift([first, text]);
    try {
      localStorage.setItem(DRAFTS.key, JSON.stringify(drafts.slice(0, DRAFTS.max)));
    } catch {
      this.report("This browser cannot keep the draft, so a reload would lose it.");
    }
    this.describe();
  }

  describe() {
    const isOfScript = isScript(this.written.origin);
    const [page, textContent] =
      isOfScript ? ["scripts", "How to write a script"] : ["scenarios", "The keys of a scenario"];
    Object.assign(byId("editor-help"), { href: `manual/${page}.html`, textContent });
    byId("editor-run").textContent = isOfScript ? "Check" : "Run";
    byId("editor-seed").hidden = isOfScript;
    byId("editor-discard").hidden = this.field.text === this.shown.text;
  }

  /**
   * Shows the result of a check, or what it is doing.
   * @param {string} text
   * @param {string} [verdict]
   */
  report(text, verdict) {
    byId("editor-result").textContent = text;
    if (verdict) byId("editor-result").dataset.verdict = verdict;
    else delete byId("editor-result").dataset.verdict;
    byId("editor-progress").setAttribute("value", "0");
    this.mark(text);
  }

  /**
   * Marks the lines that an error or a report names, as in `saga.js:12`.
   * @param {string} text
   */
  mark(text) {
    const place = `${this.written.origin}:`;
    this.field.mark(text.split("\n").flatMap((sentence) => {
      const line = Number.parseInt(sentence.split(place)[1]);
      // An error has its place on a line of its own, below its sentence.
      const message = sentence.trimStart().startsWith("-->") ? text.split("\n")[0] : sentence;
      return line > 0 ? [{ line, message }] : [];
    }));
  }
}
