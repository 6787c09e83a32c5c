
// Opens what the address or the menu names: the door, a lesson, an example, a link or a draft.

/** In milliseconds. Nobody has agreed to wait for the run of a link or of a draft. */
const LINK_TIME_MAX = 20_000;

const TITLE = document.title;

class Places {
  /** @param {Site} site */
  constructor(site) {
    this.site = site;
    this.editor = site.editor;
    this.drafts = site.drafts;
    this.originals = originalsOf(site.catalog);
  }

  /** @param {string} source */
  original(source) {
    return this.originals.find((each) => each.source === source);
  }

  /**
   * Shows what an address names. If that fails, it shows the first lesson together with the error.
   * @param {URLSearchParams} asked
   * @param {Visit | null} visit Exists if this tab has been at the address.
   */
  async openAddress(asked, visit) {
    const first = this.site.catalog.lessons[0].name;
    const hasRun = asked.has("run") || asked.has("lesson");
    try {
      if (asked.has("run")) await this.openLink(asked, visit);
      else if (asked.has("lesson")) await this.site.teach(asked.get("lesson") ?? first);
      else if (asked.has("script")) await this.openChoice(`${asked.get("script")}.js`);
      else if (asked.has("draft")) await this.openChoice(`draft=${asked.get("draft")}`);
      else await this.openDoor();
    } catch (error) {
      await this.site.teach(first);
      throw error;
    } finally {
      // Somebody else may have sent the address, so an unknown draft is no error here.
      const draft = this.drafts.withId(asked.get("draft") ?? "");
      if (draft && hasRun) this.showWithRun(draft);
    }
  }

  /**
   * Shows a text next to a run that is already there.
   * @param {Draft} draft
   */
  showWithRun(draft) {
    const { editor } = this;
    editor.show(draft);
    editor.seedBox.value = editor.ran.seeds[0];
    editor.describe();
    if (!editor.isInPicture) editor.toggle(true);
  }

  /**
   * @param {URLSearchParams} asked
   * @param {Visit | null} visit
   */
  async openLink(asked, visit) {
    const start = await unpackLink(asked.get("run") ?? "");
    if (visit) start.origin = visit.origin;
    await this.exploreInTime(start, "link");

    const written = writtenOf(start);
    this.showWithRun(unchanged(this.originals.find(({ text }) => text === written.text) ?? written));
    if (visit) this.editor.toggle(visit.isEditing);
    else if (isScript(written.origin) && !this.editor.coversRun) this.editor.toggle(true);
    if (asked.has("step")) window.app.select(window.app.run.stepNumbered(Number(asked.get("step"))));

    if (start.digest !== window.app.run.about.digest) {
      const differs = start.digest ? "differs" : "may differ";
      this.site.playground?.say(`Another version has made this link, and its run ${differs}. To search again, choose ` +
        "Find a failure from here.");
    }
  }

  /** @param {string} choice A value of the menu. An example with drafts opens as the latest of them. */
  async openChoice(choice) {
    if (choice === "") return;
    const [kind, name] = choice.split("=");
    if (kind === "lesson") return this.site.teach(name);

    const draft = kind === "draft" ? this.drafts.withId(name) : this.drafts.ofSource(choice);
    if (draft) return this.openDraft(draft);
    if (kind === "draft") throw new Error("this draft has been deleted, or is in another browser");

    const original = this.original(choice);
    const { scripts } = this.site.catalog;
    if (!original) throw new Error(`unknown script \`${choice}\`, expected ${scripts.map((each) => each.name)}`);
    await this.openExample(original);
  }

  /** @param {Original} original */
  async openExample(original) {
    const { text, origin } = original;
    await this.site.explore({ text, origin, seed: "", interventions: "[]" });
    this.editor.show(unchanged(original));
    if (isScript(origin)) this.editor.toggle(true);
  }

  /** Shows the example from which the draft has come. The draft stays in the list. */
  async openOriginal() {
    const original = this.original(this.editor.draft.source);
    if (!original) throw new Error(`the site no longer has the example \`${this.editor.draft.source}\``);
    if (this.site.course) this.editor.show(unchanged(original));
    else await this.openExample(original);
  }

  /** @param {Draft} draft */
  async openDraft(draft) {
    const { editor } = this;
    editor.show(draft);
    editor.toggle(true);
    try {
      await this.exploreInTime(editor.start, "draft");
    } catch (error) {
      // The page needs a run, and the former one may be that of a lesson.
      const { text, origin } = this.original(draft.source) ?? DOOR;
      await this.site.open({ text, origin, seed: "", interventions: "[]" }, null);
      editor.fail(messageOf(error));
    }
  }

  async openDoor() {
    this.editor.toggle(false);
    await this.site.open(DOOR, null, true);
    this.editor.show(unchanged(DOOR));
    document.title = TITLE;
    control("speed", HTMLSelectElement).value = "0.03";
    // Nothing is sent before the first election.
    const { player, run } = window.app;
    player.stopAt(run.steps[run.messages[0].sent].time);
    player.setPlaying(!matchMedia("(prefers-reduced-motion)").matches);
  }

  /**
   * @param {Start} start
   * @param {"link" | "draft"} kind
   */
  async exploreInTime(start, kind) {
    const why = `the run of this ${kind} takes more than ${LINK_TIME_MAX / 1000} s, so it was stopped`;
    const limit = setTimeout(() => this.site.simulator.stop(why), LINK_TIME_MAX);
    await this.site.explore(start).finally(() => clearTimeout(limit));
  }

  /** Lets the menu name what the page has. */
  showChoice() {
    const menu = control("examples", HTMLSelectElement);
    const { choice } = this;
    if (menu.value !== choice) menu.value = choice;
  }

  /** Returns the value of the menu that would open what the page has, or an empty text. */
  get choice() {
    const { listedId, draft } = this.editor;
    const { lesson } = document.body.dataset;
    if (lesson) return `lesson=${lesson}`;
    if (listedId) return `draft=${listedId}`;

    const { scripts, examples } = this.site.catalog;
    const inMenu = [...scripts.map(({ name }) => `${name}.js`), ...examples.map(({ name }) => name)];
    return inMenu.includes(draft.source) && !this.drafts.ofSource(draft.source) ? draft.source : "";
  }
}
