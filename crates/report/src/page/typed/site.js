
// Starts the page of the static site: it adds a front door, lessons, an editor, charts and links to the page of `play`.

class Site {
  simulator = new Simulator();
  /** Charts and checks have a worker of their own, so that the end of one keeps the branches. */
  helper = new Simulator();
  drafts = new Drafts();
  list = new DraftList(this);
  editor = new Editor(this, () => this.work(() => this.submit(), true));
  charts = new Charts(this);
  address = new Address(this);
  /** The runs in which the script has failed last, as JSON. A check begins with them. */
  failures = "[]";
  /** @type {Language} */
  language = navigator.language.startsWith("zh") ? "zh" : "en";
  /** @type {Start} What is shown, with the interventions of its branch. */
  start = { text: "", origin: "", seed: "", interventions: "[]" };
  /** @type {Playground | undefined} */
  playground;
  /** @type {Course | undefined} */
  course;

  /** @param {Catalog} catalog */
  constructor(catalog) {
    this.catalog = catalog;
    this.places = new Places(this);
    this.drafts.convertOldList(this.places.originals);
    this.offer();
    this.listen();
    this.listenToDrafts();
  }

  get branch() {
    const shown = this.playground?.shown;
    return shown?.branches.find(({ id }) => id === shown.id);
  }

  /** @type {Ask} */
  ask = async (request) => {
    if (this.simulator.hasEnded) throw new Error("the simulator has been stopped: run the code in Edit to go on");
    return new Response(await this.simulator.call("ask", JSON.stringify(request)));
  };

  offer() {
    fillDoor(this.catalog, this.language);
    control("language", HTMLSelectElement).value = this.language;
    this.showDrafts();
  }

  listen() {
    /** @type {(id: string, task: () => unknown) => void} */
    const on = (id, task) => byId(id).addEventListener("click", () => this.work(task));
    const menu = control("examples", HTMLSelectElement);

    menu.addEventListener("change", () => {
      const { value } = menu;
      this.address.goTo(() => this.places.openChoice(value));
    });
    byId("edit").addEventListener("click", () => this.edit());
    byId("lesson-edit").addEventListener("click", () => this.edit());
    on("copy-link", () => this.copyLink());
    on("lesson-next", () => this.course?.next());
    on("lesson-again", () => {
      const { lesson, step, asksForRepair, place } = /** @type {Course} */ (this.course);
      return this.teach(lesson.name, step || asksForRepair ? 0 : place);
    });
    for (const stop of document.querySelectorAll(".stop")) stop.addEventListener("click", () => this.stop());
    byId("notice-close").addEventListener("click", () => this.tell());

    byId("language").addEventListener("change", () => {
      this.language = control("language", HTMLSelectElement).value === "zh" ? "zh" : "en";
      this.offer();
      this.course?.draw();
    });
  }

  listenToDrafts() {
    const { address, drafts, editor, list } = this;
    drafts.onWrite = () => this.showDrafts();
    drafts.onCopy = (former, name) =>
      this.tell(list.say("copied").replaceAll(/\{\w+\}/g, (word) => (word === "{name}" ? name : former)));
    editor.onChange = () => address.write();

    // A page in the cache of Back has missed the events of the storage.
    for (const type of ["storage", "pageshow"]) {
      window.addEventListener(type, () => {
        this.showDrafts();
        list.refresh();
      });
    }
    byId("editor-original").addEventListener("click", () => address.goTo(() => this.places.openOriginal()));
    byId("editor-follow").addEventListener("click", () => editor.show(drafts.rivalOf(editor.draft) ?? editor.draft));
  }

  showDrafts() {
    this.editor.describe();
    this.list.drawSummary();
    this.list.drawWarning();
    if (window.app) this.address.write();
  }

  /**
   * Shows a message that is in sight in every view. Without a text, it hides the last one.
   * @param {(string | Node)[]} parts
   */
  tell(...parts) {
    byId("notice-text").replaceChildren(...parts);
  }

  stop() {
    if (this.playground?.isHunting || this.helper.waiting.length > 0) this.stopSearch();
    else this.simulator.stop("the computation was stopped");
  }

  /** Ends a hunt, a check or a chart. The branches stay. */
  stopSearch() {
    if (this.playground) this.playground.isHunting = false;
    if (this.helper.waiting.length > 0) this.helper.stop("the computation was stopped");
  }

  /**
   * Does one thing at a time, and shows its error where the user is looking.
   * @param {() => unknown} task
   */
  async work(task, isOfEditor = false) {
    // With this value, the page says that the user must wait.
    if (document.body.dataset.busy) return void (document.body.dataset.busy = "awaited");
    document.body.dataset.busy = "true";
    this.tell();
    for (const problem of document.querySelectorAll(".problem")) problem.textContent = "";
    try {
      await task();
    } catch (error) {
      if (isOfEditor) this.editor.fail(messageOf(error));
      else (document.querySelector("dialog[open] .problem") ?? byId("problem")).textContent = messageOf(error);
    }
    delete document.body.dataset.busy;
  }

  /** @param {Lesson} lesson */
  goOnAfter(lesson) {
    const { lessons } = this.catalog;
    const next = lessons[lessons.indexOf(lesson) + 1];
    return next ? this.teach(next.name) : this.places.openChoice("saga.js");
  }

  /** @param {Start} start */
  async explore(start) {
    await this.open(start, null);
    const { player, run } = window.app;
    if (run.violation) window.app.select(run.violation.at);
    else player.setPlaying(start.interventions === "[]" && !matchMedia("(prefers-reduced-motion)").matches);
  }

  /** @param {string} name */
  async teach(name, place = 0) {
    const { lessons } = this.catalog;
    const lesson = lessons.find((each) => each.name === name);
    if (!lesson) throw new Error(`unknown lesson \`${name}\`, expected ${lessons.map((each) => each.name)}`);

    const course = Object.assign(new Course(lesson, this), { place });
    this.editor.toggle(false);
    await this.open(course.start, course);
    this.editor.show(course.text);
    course.begin();
  }

  /**
   * Replaces the scenario in the picture. After an error, the former one stays.
   * @param {Start} start
   * @param {Course | null | undefined} course
   */
  async open(start, course = this.course, isDoor = false) {
    // The worker would explain the new run instead of the one in the picture.
    clearTimeout(this.playground?.explaining);
    const { branch, hasOwnSeed } = await this.simulator.open(start).catch((error) => {
      if (!this.simulator.hasEnded) this.playground?.explainSoon();
      throw error;
    });
    const first = await fetchBranch(this.ask, branch).catch((error) => {
      // The worker has already dropped the former branches.
      this.simulator.stop("");
      throw error;
    });

    [this.start, this.course] = [start, undefined];
    if (course) document.body.dataset.lesson = course.lesson.name;
    else delete document.body.dataset.lesson;
    document.body.toggleAttribute("data-door", isDoor);
    document.body.toggleAttribute("data-script", isScript(writtenOf(start).origin));
    this.failures = writtenOf(start).text === start.text ? "[]" : `[${start.text}]`;

    window.app ??= new App([first.run], 0);
    this.playground ??= this.connect(new Playground(window.app, this.ask, first));
    this.playground.requests = course?.lesson.requests;
    this.playground.replace(first);
    window.app.player.quiet = course ? QUIET_IN_LESSONS : PACE.quiet;

    this.course = course ?? undefined;
    this.editor.noteRun(start, hasOwnSeed ? ["", start.seed] : [start.seed]);
    document.querySelector("aside")?.scrollTo(0, 0);
    await this.address.noteRun();
  }

  /** @param {Playground} playground */
  connect(playground) {
    byId("play-section").before(byId("door"), byId("lesson"));
    playground.onPresent = () => {
      const { run, interventions } = playground.shown;
      this.start = { ...this.start, seed: run.about.seed ?? "", interventions, digest: run.about.digest };
      this.address.noteRun();
    };
    playground.admits = (words) => {
      document.body.toggleAttribute("data-door", false);
      return this.course?.admits(words) ?? true;
    };
    playground.onExplained = () => playground.shown.offer.is_fixed && !this.course && window.app.failure.open();
    playground.onIntervention = () => this.course?.onIntervention();
    window.app.player.onMoment = () => this.course?.follow();
    return playground;
  }

  /** Copies a link to the run in the picture. If the editor has another text, the link has a run of that. */
  async copyLink() {
    const { isInPicture } = this.editor;
    const packed = await packLink(isInPicture ? this.start : await withDigest(this.editor.start, this.helper));
    if (!packed) throw new Error("this text is too long for a link: use Save, or download it from Drafts");

    const { run, diagram } = window.app;
    const step = isInPicture ? `&step=${run.steps[diagram.selected].number}` : "";
    const link = new URL(`#run=${packed}${step}`, location.href).href;
    // Without HTTPS there is no clipboard.
    const isCopied = await navigator.clipboard?.writeText(link).then(() => true, () => false);
    const words = isInPicture ? "the link to this run" : "the link to a run of the text in Edit, not to the picture";
    this.tell(isCopied ? "Copied: " : "Copy this: ", Object.assign(element("a", words), { href: link }));
  }

  edit() {
    window.app?.player.pause();
    if (!("door" in document.body.dataset)) return this.editor.toggle(true);
    return this.address.goTo(async () => {
      await this.places.openChoice("door");
      this.editor.toggle(true);
    });
  }

  /** Runs the scenario in the editor, or checks its script. */
  async submit() {
    const { editor } = this;
    const { start } = editor;
    window.app.player.pause();
    editor.report("");
    if (this.course?.asksForRepair) return this.course.tryRepair(start.text);
    if (isScript(start.origin)) return this.check(start);

    await this.explore(start);
    if (editor.ran.seeds[0] !== "") editor.report(`The seed ${start.seed} of the box replaces that of the text.`);
    if (editor.coversRun) editor.toggle(false);

    // A shrunk file stays in the list, and the user goes on with its script.
    const script = writtenOf(start);
    if (script.text === start.text || !editor.isInPicture) return;
    this.tell(`This is the script of the file, which stays in Drafts as “${editor.draft.name}”.`);
    editor.show(unchanged(script));
  }

  /**
   * Searches for a failure of a script, and shows its shrunk steps. Without one, it shows an ordinary run.
   * @param {Written} script
   */
  async check({ text, origin }) {
    const { editor, helper } = this;
    let doing = "";
    helper.onStatus = (status) => editor.report(`${(doing = status)}…`);
    helper.onProgress = (done, all) => {
      byId("editor-result").textContent = `${doing}: ${done} of ${all} seeds…`;
      setAll(byId("editor-progress"), { value: done, max: all });
    };
    const former = origin === writtenOf(this.start).origin ? this.failures : "[]";
    /** @type {Checked} */
    const { verdict, report, scenario, failures } = JSON.parse(await helper.call("check", text, origin, former));

    const start = scenario ? { text: scenario, origin: origin.slice(0, -".js".length) } : { text, origin };
    await this.explore({ ...start, seed: "", interventions: "[]" });
    window.app.player.pause();
    editor.report(report, verdict);
    this.failures = failures ?? "[]";
  }
}

/** @param {unknown} error */
function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}

startPage(async () => {
  const site = new Site(await (await fetch("catalog.json")).json());
  await site.address.follow();
  if (!window.app) throw new Error(byId("problem").textContent);
}, false);
