
// The page of `play`: it sends interventions to a simulator, and shows the branches that come back.

const FUTURES_MAX = 2000;
/** The explanation of a run keeps the simulator busy, so it waits for so many milliseconds without an intervention. */
const EXPLAIN_AFTER = 700;

/**
 * @param {Ask} ask
 * @param {number} branch
 * @param {number} [only_at] Asks for a still of this moment.
 */
async function fetchBranch(ask, branch, only_at) {
  const shown = /** @type {Shown} */ (unpack(await (await ask({ show: { branch, only_at } })).arrayBuffer()));
  const { branches, offer, interventions } = shown;
  return { id: branch, run: new Run(shown), branches, offer, interventions };
}

/**
 * Names the interventions of a branch by how they differ from those of its parent.
 * @param {string[]} own
 * @param {Branch | undefined} parent
 */
function differenceOf(own, { id, words } = { id: 0, parent: 0, words: [], outcome: null }) {
  const removed = words.filter((each) => !own.includes(each)).map((each) => `− ${each}`);
  const added = own.filter((each) => !words.includes(each)).map((each) => `+ ${each}`);
  return [id, ...removed, ...added].join(" ");
}

class Playground {
  isHunting = false;
  /** In the latest hunt. */
  futuresPassed = 0;
  explaining = 0;
  /** @type {string[] | undefined} The operations in the menus, instead of those of the protocol. */
  requests;
  /** Called when another branch is shown, and after that if the user has just made it. */
  onPresent = () => {};
  onIntervention = () => {};
  /** Called when the steps of a failure are known. */
  onExplained = () => {};
  /** @type {(words: string) => boolean} Called before an intervention. It may move the time, or refuse. */
  admits = () => true;

  /**
   * @param {App} app
   * @param {Ask} ask
   * @param {Awaited<ReturnType<typeof fetchBranch>>} shown
   */
  constructor(app, ask, shown) {
    this.app = app;
    this.ask = ask;
    /** The branch that interventions change. */
    this.shown = shown;
    /** @type {typeof shown | undefined} */
    this.compared = undefined;

    app.player.onPick = (picked, source) => {
      const offer = { ...this.shown.offer, operations: this.requests ?? this.shown.offer.operations };
      openMenu(menuOf(picked, app.player.film, offer), source, (words) => this.intervene(words));
    };
    this.listen();
    this.welcome();
  }

  welcome() {
    const { bugs, has_leaders, is_fixed } = this.shown.offer;
    control("words", HTMLInputElement).placeholder = `or type: crash ${has_leaders ? "leader" : "n1"} for 1s`;
    document.body.toggleAttribute("data-fixed", is_fixed);
    byId("planting").hidden = bugs.length === 0;
    byId("bugs").replaceChildren(...bugs.map(({ name, about }) => Object.assign(new Option(name), { title: about })));

    this.listBranches();
    this.explainSoon();
    this.say(is_fixed ? "These steps are fixed." : "Click a node, a link or a message.");
  }

  /**
   * Shows the start of another scenario.
   * @param {Playground["shown"]} shown
   */
  replace(shown) {
    this.present(shown, 0);
    this.welcome();
  }

  /** Returns the branch in the picture. In a comparison, that can be either. */
  get current() {
    return this.compared?.run === this.app.run ? this.compared : this.shown;
  }

  listen() {
    byId("heal").addEventListener("click", () => this.intervene("heal"));
    byId("undo").addEventListener("click", () => this.work(() => this.undo()));
    byId("save").addEventListener("click", () => this.work(() => this.save()));
    byId("hunt").addEventListener("click", () => {
      if (this.isHunting) this.isHunting = false;
      else this.work(() => this.hunt());
    });
    byId("words").addEventListener("keydown", ({ key }) => {
      if (key === "Enter") this.intervene(control("words", HTMLInputElement).value);
    });

    const [loss, bugs] = ["loss", "bugs"].map((id) => control(id, HTMLSelectElement));
    byId("set-loss").addEventListener("click", () => this.intervene(`loss ${loss.value}`));
    bugs.addEventListener("change", () => this.say(this.shown.offer.bugs[bugs.selectedIndex].about));
    byId("plant").addEventListener("click", () => this.intervene(`plant ${bugs.value}`));
  }

  /** @param {string} text */
  say(text, isError = false) {
    byId("status").textContent = isError ? `Error: ${text}` : text;
    byId("status").className = isError ? "bad" : "";
  }

  /**
   * Does one thing at a time, and shows its result or its error.
   * @param {() => Promise<string>} task
   */
  async work(task) {
    if (document.body.dataset.busy) return this.say("wait until the last request is done", true);
    document.body.dataset.busy = "true";
    clearTimeout(this.explaining);
    this.app.player.pause();
    this.say("Computing…");

    try {
      this.say(await task());
    } catch (error) {
      this.say(error instanceof Error ? error.message : String(error), true);
    }
    // The message or the button that had the focus may be gone.
    if (document.activeElement?.matches("body, :disabled")) byId("play").focus({ preventScroll: true });
    delete document.body.dataset.busy;
    this.explainSoon();
  }

  /** Returns a time after the steps in the picture and not after the next one, with as few digits as possible. */
  moment() {
    const { now, film } = this.app.player;
    const at = film.stepAt(now);
    const [earliest, next] = [Math.max(now, film.placeOf(at) + 1), film.run.steps[at + 1]?.time ?? Infinity];
    return [1e6, 1e3].map((unit) => Math.ceil(earliest / unit) * unit).find((time) => time <= next) ?? earliest;
  }

  /** @param {string} words */
  intervene(words) {
    return this.work(async () => {
      if (!this.admits(words)) return "";
      const answer = await this.ask({ intervene: { branch: this.current.id, now: this.moment(), words } });
      const entered = await this.enter(await answer.json());
      this.onIntervention();
      return entered;
    });
  }

  /**
   * Shows a new branch at the moment at which it leaves the current one.
   * @param {Grown} grown
   */
  async enter({ branch, now, same_until, left_out }) {
    const parent = this.current.run;
    await this.open(branch, now);

    const { run, branches } = this.shown;
    const changed = run.rows.get(run.rows.countCommon(parent.rows));
    // Such a branch and all its children would be vacuous.
    if (!changed && run.rows.length === parent.rows.length) {
      await this.undo();
      return `"${branches.at(-1)?.words.at(-1)}" changes nothing, so it gets no branch.`;
    }
    if (changed && changed.time < same_until && changed.kind !== "violation") {
      throw new Error(`the past differs from step ${changed.step} on, so the nodes are not deterministic`);
    }

    const notes = [`Branch ${branch}: ${branches.at(-1)?.words.at(-1)}.`];
    if (left_out > 0) notes.push("Later interventions stay only in the former branch.");
    return notes.join(" ");
  }

  /**
   * @param {number} branch
   * @param {number} now
   */
  async open(branch, now) {
    this.present(await fetchBranch(this.ask, branch, now), now);

    // The user may have moved on meanwhile.
    const whole = await fetchBranch(this.ask, branch);
    const { isPlaying } = this.app.player;
    this.present(whole, this.app.player.now);
    this.app.player.setPlaying(isPlaying);
    return branch === 0 ? "The scenario itself." : `Branch ${branch}.`;
  }

  /**
   * @param {Playground["shown"]} shown
   * @param {number} now
   */
  present(shown, now) {
    [this.shown, this.compared] = [shown, undefined];
    const focused = document.activeElement?.getAttribute("data-node");

    this.app.show([this.shown.run], 0);
    this.app.player.film = this.app.player.load();
    this.app.player.stopAt(now);
    if (this.shown.run.steps.length > 100) this.app.diagram.showAround(60);
    this.listBranches();

    const again = document.querySelector(`[data-node="${focused}"]`);
    if (again instanceof SVGElement) again.focus();
    this.onPresent();
  }

  /** @param {number} branch */
  async compare(branch) {
    const other = await fetchBranch(this.ask, branch);
    const runs = [this.shown.run, other.run];
    const common = this.shown.run.rows.countCommon(other.run.rows);
    if (runs.every((run) => run.rows.length === common)) return "The two runs are the same.";

    this.compared = other;
    this.app.show(runs, partingOf(runs, common));
    this.app.select(this.app.firstStep());
    this.app.diagram.showAround(60, 0.2);
    this.app.player.showDiagram(true);
    return "Both runs, at their first difference. Choose a branch to end the comparison.";
  }

  async undo() {
    /** @type {{ branch: number }} */
    const { branch } = await (await this.ask({ undo: { branch: this.current.id } })).json();
    return this.open(branch, this.app.player.now);
  }

  async save() {
    const { id, run, branches } = this.current;
    const name = `${run.about.scenario.split("/").at(-1)?.replaceAll(/[^\w.-]/g, "-")}-branch-${id}.json`;
    saveAs(name, await (await this.ask({ save: { branch: id } })).blob());

    const digest = branches.find((branch) => branch.id === id)?.outcome?.digest;
    return `Downloaded. "splitbrain run ${name}" repeats it with the digest ${digest}`;
  }

  async hunt(futures = FUTURES_MAX) {
    const label = byId("hunt").textContent;
    [this.isHunting, byId("hunt").textContent] = [true, "Stop the hunt"];
    try {
      return await this.tryFutures(this.current.id, this.moment(), futures);
    } finally {
      [this.isHunting, byId("hunt").textContent] = [false, label];
    }
  }

  /**
   * @param {number} branch
   * @param {number} now
   * @param {number} futures
   */
  async tryFutures(branch, now, futures) {
    let [first, passed, undecided] = [0, 0, 0];
    const soFar = () => `No failure in ${passed} futures${undecided > 0 ? `; ${undecided} more are undecided` : ""}`;

    // A seed gives no future if its plan does not fit the cluster.
    while (this.isHunting && passed + undecided < futures && first < FUTURES_MAX) {
      /** @type {Hunted} */
      const hunted = await (await this.ask({ hunt: { branch, now, first } })).json();
      [first, passed, undecided] = [hunted.next, passed + hunted.passed, undecided + hunted.undecided];
      this.futuresPassed = passed;
      this.say(`${soFar()}…`);
      if (!hunted.found) continue;

      const entered = await this.enter(hunted.found);
      this.app.select(this.app.run.violation?.at ?? -1);
      return `Future ${passed + undecided + 1} fails. ${entered}`;
    }
    return `${soFar()}.`;
  }

  explainSoon() {
    const { id, run } = this.shown;
    clearTimeout(this.explaining);
    if (run.isExplained) return;

    this.explaining = setTimeout(async () => {
      try {
        run.explain(await (await this.ask({ explain: { branch: id } })).json());
      } catch (error) {
        return this.say(`the run has no explanation: ${error}`, true);
      }
      showStory(this.app.run, this.app.select);
      this.app.failure.update();
      if (run === this.app.run) this.onExplained();
      this.app.redraw();
    }, this.shown.offer.is_fixed ? 0 : EXPLAIN_AFTER);
  }

  listBranches() {
    const { id: shown, branches } = this.shown;
    const hadFocus = byId("branches").contains(document.activeElement);
    control("undo", HTMLButtonElement).disabled = shown === 0;

    byId("branches").replaceChildren(...branches.map(({ id, parent, words, outcome }) => {
      const name = id === 0 ? "the scenario" : differenceOf(words, branches.find((other) => other.id === parent));
      const choose = button(name, () => this.work(() => this.open(id, this.app.player.now)), "link");
      Object.assign(choose, { title: words.join("\n"), ariaCurrent: String(id === shown) });

      const item = element("li", "", id === shown ? "here" : "");
      item.append(element("span", `${id} =`, "when"), choose);
      if (id !== shown) item.append(button("Compare", () => this.work(() => this.compare(id)), "link compare"));
      if (outcome) {
        item.append(element("small", `${outcome.verdict}; ${outcome.done} done; longest gap ${outcome.longest_gap}`));
      }
      return item;
    }));

    const here = byId("branches").querySelector(".here");
    if (here) scrollWithin(byId("branches"), here);
    if (hadFocus) here?.querySelector("button")?.focus();
  }
}
