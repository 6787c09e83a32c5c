
// The pane with the code. It has one text, and saves each change at once. Runs read that text, and never write it.

class Editor {
  /** Its text is always that of the field. */
  draft = unchanged({ text: "", origin: "" });
  /** @type {{ texts: string[], seeds: string[] }} Each content of the field and of the box that gives the shown run. */
  ran = { texts: [], seeds: [""] };
  /** Called when the pane has another draft, or has opened or closed. */
  onChange = () => {};

  /**
   * @param {Site} site
   * @param {() => void} onSubmit
   */
  constructor(site, onSubmit) {
    this.site = site;
    this.seedBox = control("editor-seed", HTMLInputElement);
    this.field = new Code.Field(byId("editor-text"), { onChange: () => this.save(), onSubmit });

    document.querySelector("main")?.prepend(byId("editor"));
    byId("editor-run").addEventListener("click", onSubmit);
    byId("editor-close").addEventListener("click", () => this.toggle(false));
    this.seedBox.addEventListener("input", () => this.describe());
  }

  /** @returns {Written} */
  get written() {
    return { text: this.draft.text, origin: originOf(this.draft) };
  }

  /** Returns an ordinary run of what the pane has. */
  get start() {
    const { written } = this;
    return { ...written, seed: isScript(written.origin) ? "" : this.seedBox.value.trim(), interventions: "[]" };
  }

  /** Returns whether the picture is a run of what the pane has. */
  get isInPicture() {
    const { text, origin, seed } = this.start;
    return this.ran.texts.includes(text) && (isScript(origin) || this.ran.seeds.includes(seed));
  }

  get state() {
    const [{ draft }, { drafts }] = [this, this.site];
    if (draft.id === "") return "unchanged";
    if (drafts.unsaved.has(draft)) return "unsaved";
    if (drafts.rivalOf(draft)) return "outdated";
    return drafts.present(draft) ? "saved" : "deleted";
  }

  /** Returns the id of the draft, if the list has it. */
  get listedId() {
    return ["unchanged", "deleted"].includes(this.state) ? undefined : this.draft.id;
  }

  get isOpen() {
    return !byId("editor").hidden;
  }

  /** Returns whether there is no room for the picture next to the pane. */
  get coversRun() {
    return matchMedia("(max-width: 900px)").matches;
  }

  /** @param {boolean} isOpen */
  toggle(isOpen) {
    byId("editor").hidden = !isOpen;
    window.app?.redraw();
    this.onChange();
  }

  /**
   * Shows another text. The former one needs no saving.
   * @param {Draft} draft
   */
  show(draft) {
    this.draft = draft;
    this.field.open(draft.text);
    this.seedBox.value = "";
    this.report("");
    this.describe();
    this.onChange();
  }

  /**
   * Notes which run the picture has.
   * @param {Written} start
   * @param {string[]} seeds
   */
  noteRun(start, seeds) {
    this.ran = { texts: [start.text, writtenOf(start).text].map(withPlainLineEnds), seeds };
    this.describe();
  }

  save() {
    this.followName();
    const [{ draft }, former] = [this, this.listedId];
    draft.text = this.field.text;
    draft.changed = Date.now();
    this.site.drafts.save(draft);
    if (draft.id !== former) this.onChange();
  }

  /** Goes on with a later version that has the same text, such as one with another name. */
  followName() {
    const { drafts } = this.site;
    if (this.draft.id === "" || drafts.unsaved.has(this.draft)) return;
    const present = drafts.present(this.draft);
    if (present?.text === this.draft.text) this.draft = present;
  }

  describe() {
    this.followName();
    const [{ draft, state }, { language }] = [this, this.site];
    setText("editor-name", draft.name);
    setText("editor-state", DRAFT_WORDS[state][language]);
    setText("editor-original", DRAFT_WORDS.original[language]);
    setText("editor-follow", DRAFT_WORDS.follow[language]);
    byId("editor").dataset.state = state;
    byId("editor-original").hidden = state === "unchanged" || draft.source === "";
    byId("editor-follow").hidden = state !== "outdated";

    const isOfScript = isScript(this.written.origin);
    const [page, textContent] =
      isOfScript ? ["scripts", "How to write a script"] : ["scenarios", "The keys of a scenario"];
    Object.assign(byId("editor-help"), { href: `manual/${page}.html`, textContent });
    setText("editor-run", isOfScript ? "Check" : "Run");
    this.seedBox.hidden = isOfScript;
    byId("editor-stale").hidden = this.isInPicture;
  }

  /**
   * Shows why the code cannot run, or why its check has ended. What that check has found so far stays.
   * @param {string} error
   */
  fail(error) {
    this.report(byId("editor-result").textContent.replace(/…$/, ""));
    setText("editor-problem", error);
    this.mark(error);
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
