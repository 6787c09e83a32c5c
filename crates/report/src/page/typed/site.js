
// Starts the page of the static site: it adds a front door, lessons, an editor, charts and links to the page of `play`.

/** In milliseconds. Nobody has agreed to wait for the run of a link. */
const LINK_TIME_MAX = 20_000;

/** The charts that the site offers: the path that varies, its values, and the other keys of the experiment. */
const AXES = {
  loss: { values: "0:0.5:0.1" },
  crashed: { values: "0,1,2", from: "1s" },
  nodes: { values: "3,5,7" },
  "network.latency": { values: "1ms,10ms,30ms" },
};

const TITLE = document.title;

class Site {
  simulator = new Simulator();
  /** Charts and checks have a worker of their own, so that the end of one keeps the branches. */
  helper = new Simulator();
  editor = new Editor(() => this.work(() => this.submit(), document.querySelector("#editor .problem")));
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
  /** What the address names, without its step. */
  address = "";

  /** @param {Catalog} catalog */
  constructor(catalog) {
    this.catalog = catalog;
    this.offer();
    this.listen();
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
    byId("chart-path").replaceChildren(...Object.keys(AXES).map((path) => new Option(path)));
    control("chart-values", HTMLInputElement).value = AXES.loss.values;
    control("language", HTMLSelectElement).value = this.language;
  }

  listen() {
    /** @type {(id: string, task: () => unknown, type?: string) => void} */
    const on = (id, task, type = "click") => byId(id).addEventListener(type, () => this.work(task));
    const value = (/** @type {string} */ id) => /** @type {HTMLInputElement} */ (byId(id)).value;

    on("examples", () => this.openExample(value("examples")), "change");
    on("edit", () => this.edit());
    on("lesson-edit", () => this.edit());
    on("copy-link", () => this.copyLink());
    on("lesson-next", () => this.course?.next());
    on("lesson-again", () => {
      const { lesson, step, asksForRepair, place } = /** @type {Course} */ (this.course);
      return this.teach(lesson.name, step || asksForRepair ? 0 : place);
    });

    on("to-chart", () => control("charts", HTMLDialogElement).showModal());
    on("chart-draw", () => this.draw(value("chart-path"), value("chart-values"), value("chart-metric")));
    byId("chart-path").addEventListener("change", () => {
      control("chart-values", HTMLInputElement).value = AXES[/** @type {"loss"} */ (value("chart-path"))].values;
    });
    byId("charts").addEventListener("close", () => this.helper.stop("the chart was stopped"));
    for (const stop of document.querySelectorAll(".stop")) stop.addEventListener("click", () => this.stop());

    byId("language").addEventListener("change", () => {
      this.language = value("language") === "zh" ? "zh" : "en";
      this.offer();
      this.course?.draw();
    });
    window.addEventListener("hashchange", () => addressOf(location.hash) !== this.address && this.followAddress());
  }

  stop() {
    if (this.playground?.isHunting) return void (this.playground.isHunting = false);
    const isHelping = this.helper.waiting.length > 0;
    (isHelping ? this.helper : this.simulator).stop("the computation was stopped");
  }

  /**
   * Does one thing at a time, and shows its error where the user is looking.
   * @param {() => unknown} task
   * @param {Element | null} [ofEditor] The place for the errors of the code.
   */
  async work(task, ofEditor) {
    if (document.body.dataset.busy) return;
    document.body.dataset.busy = "true";
    for (const problem of document.querySelectorAll(".problem")) problem.textContent = "";
    try {
      await task();
    } catch (error) {
      const place = ofEditor ?? document.querySelector("dialog[open] .problem") ?? byId("problem");
      place.textContent = error instanceof Error ? error.message : String(error);
      if (ofEditor) {
        this.editor.report("");
        this.editor.mark(place.textContent);
      }
    }
    delete document.body.dataset.busy;
  }

  /** Shows what the address names. If that fails, it shows the first lesson together with the error. */
  followAddress() {
    const asked = new URLSearchParams(location.hash.slice(1));
    const first = this.catalog.lessons[0].name;
    this.address = addressOf(location.hash);

    return this.work(async () => {
      try {
        if (asked.has("run")) await this.openLink(asked);
        else if (asked.has("script")) await this.openExample(`${asked.get("script")}.js`);
        else if (asked.has("lesson")) await this.teach(asked.get("lesson") ?? first);
        else await this.openDoor();
      } catch (error) {
        await this.teach(first);
        throw error;
      }
    });
  }

  /** @param {URLSearchParams} asked */
  async openLink(asked) {
    const start = await unpackLink(asked.get("run") ?? "");
    const why = `the run of this link takes more than ${LINK_TIME_MAX / 1000} s, so it was stopped`;
    const limit = setTimeout(() => this.simulator.stop(why), LINK_TIME_MAX);
    await this.explore(start).finally(() => clearTimeout(limit));
    if (isScript(this.editor.shown.origin) && !this.editor.coversRun) this.editor.toggle(true);
    if (asked.has("step")) window.app.select(window.app.run.stepNumbered(Number(asked.get("step"))));

    if (start.digest !== window.app.run.about.digest) {
      const differs = start.digest ? "differs" : "may differ";
      this.playground?.say(`Another version has made this link, and its run ${differs}. To search again, choose ` +
        "Find a failure from here.");
    }
  }

  /** @param {string} name */
  async openExample(name) {
    const { lessons, scripts, examples } = this.catalog;
    const lesson = lessons.find((each) => `lesson=${each.name}` === name);
    if (lesson) return this.teach(lesson.name);

    const script = scripts.find((each) => `${each.name}.js` === name);
    const text = (script ?? examples.find((each) => each.name === name))?.text;
    const origin = script ? name : `scenarios/${name}.json`;
    if (text) await this.explore({ text, origin, seed: "", interventions: "[]" });
    else if (name) throw new Error(`unknown script \`${name}\`, expected ${scripts.map((each) => each.name)}`);
    if (script) this.editor.toggle(true);
  }

  async openDoor() {
    this.editor.toggle(false);
    await this.open(DOOR, null, true);
    control("speed", HTMLSelectElement).value = "0.03";
    // Nothing is sent before the first election.
    const { player, run } = window.app;
    player.stopAt(run.steps[run.messages[0].sent].time);
    player.setPlaying(!matchMedia("(prefers-reduced-motion)").matches);
  }

  /** @param {Lesson} lesson */
  goOnAfter(lesson) {
    const { lessons } = this.catalog;
    const next = lessons[lessons.indexOf(lesson) + 1];
    return next ? this.teach(next.name) : this.openExample("saga.js");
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
    course.begin();
  }

  /**
   * Replaces the scenario. After an error, the former one stays.
   * @param {Start} start
   * @param {Course | null | undefined} course
   */
  async open(start, course = this.course, isDoor = false) {
    const branch = await this.simulator.call("open", start.text, start.origin, start.seed, start.interventions);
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
    this.editor.show(start);
    document.querySelector("aside")?.scrollTo(0, 0);
    await this.noteAddress();
  }

  /** @param {Playground} playground */
  connect(playground) {
    byId("play-section").before(byId("door"), byId("lesson"));
    playground.onPresent = () => {
      const { run, interventions } = playground.shown;
      this.start = { ...this.start, seed: run.about.seed ?? "", interventions, digest: run.about.digest };
      this.noteAddress();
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

  async noteAddress() {
    const [start, lesson] = [this.start, document.body.dataset.lesson];
    const packed = lesson || "door" in document.body.dataset ? undefined : await packLink(start);
    if (start !== this.start) return;

    this.address = lesson ? `lesson=${lesson}` : packed ? `run=${packed}` : "";
    history.replaceState(null, "", `#${this.address}`);
    if ("door" in document.body.dataset) document.title = TITLE;
  }

  async copyLink() {
    const packed = await packLink(this.start);
    if (!packed) throw new Error("this scenario is too long for a link: use Save instead");

    const { run, diagram } = window.app;
    const link = new URL(`#run=${packed}&step=${run.steps[diagram.selected].number}`, location.href).href;
    // Without HTTPS there is no clipboard.
    const isCopied = await navigator.clipboard?.writeText(link).then(() => true, () => false);
    if (this.editor.coversRun) this.editor.toggle(false);
    this.playground?.say(isCopied ? "Copied: " : "Copy this: ");
    byId("status").append(Object.assign(element("a", "the link to this run"), { href: link }));
  }

  edit() {
    window.app.player.pause();
    this.editor.toggle(true);
  }

  /** Runs the scenario in the editor, or checks its script. */
  async submit() {
    const { editor } = this;
    const { written } = editor;
    window.app.player.pause();
    editor.report("");
    if (this.course?.asksForRepair) return this.course.tryRepair(written.text);
    if (isScript(written.origin)) return this.check(written);

    const seed = control("editor-seed", HTMLInputElement).value.trim();
    await this.explore({ ...written, seed, interventions: "[]" });
    if (editor.coversRun) editor.toggle(false);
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
    const former = origin === editor.shown.origin ? this.failures : "[]";
    /** @type {Checked} */
    const { verdict, report, scenario, failures } = JSON.parse(await helper.call("check", text, origin, former));

    // The user may have typed on meanwhile.
    const draft = editor.field.text;
    const start = scenario ? { text: scenario, origin: origin.slice(0, -".js".length) } : { text, origin };
    await this.explore({ ...start, seed: "", interventions: "[]" });
    window.app.player.pause();
    editor.field.text = draft;
    editor.report(report, verdict);
    this.failures = failures ?? "[]";
  }

  /**
   * @param {string} path
   * @param {string} values
   * @param {string} metric
   */
  async draw(path, values, metric) {
    const keys = { ...AXES[/** @type {"loss"} */ (path)], values: undefined, x: { path, values }, metric };
    this.helper.onProgress = (done, all) => setAll(byId("chart-progress"), { value: done, max: all });
    byId("chart-result").replaceChildren();
    const { origin } = writtenOf(this.start);
    const answer = await this.helper.call("chart", this.chartedText(), origin, JSON.stringify(keys));
    const { svg, csv, experiment } = JSON.parse(answer);

    // As an image, the picture can run no script.
    const url = (/** @type {string} */ text, type = "text/plain") => URL.createObjectURL(new Blob([text], { type }));
    const picture = Object.assign(element("img"), { src: url(svg, "image/svg+xml"), alt: `${metric} by ${path}` });
    const files = [["chart.svg", picture.src], ["chart.csv", url(csv)], ["experiment.json", url(experiment)]];
    const links = files.map(([download, href]) => Object.assign(element("a", download), { href, download }));
    byId("chart-result").append(picture, ...links);
  }

  /** A lesson has no clients, and a chart needs them. */
  chartedText() {
    if (!this.course?.lesson.scenario) return writtenOf(this.start).text;
    return JSON.stringify({ ...JSON.parse(this.start.text), workload: undefined });
  }
}

/** @param {string} hash */
function addressOf(hash) {
  return hash.slice(1).replace(/(^|&)step=\d+/, "");
}

startPage(async () => {
  const site = new Site(await (await fetch("catalog.json")).json());
  await site.followAddress();
  if (!window.app) throw new Error(byId("problem").textContent);
}, false);
