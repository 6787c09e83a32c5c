
// Leads the reader through a lesson of `site/lessons`. The run says when a step is done, and a check judges the end.
//
// The words of a step are true only of the run that it has in mind. So it admits only its own moves, and each happens
// at the moment at which the step before has ended.

/** @type {Record<string, Translated>} */
const LESSON_WORDS = {
  step: { en: "Step", zh: "步骤" },
  challenge: { en: "Challenge", zh: "挑战" },
  next: { en: "Next", zh: "下一步" },
  nextLesson: { en: "Next lesson", zh: "下一课" },
  toScripts: { en: "Write your own", zh: "编写你自己的协议" },
  edit: { en: "Edit the code", zh: "编辑代码" },
  again: { en: "Start again", zh: "重新开始" },
  watch: { en: "This step needs no further move: choose Play, and watch.", zh: "这一步不需要其他操作：请选择 Play 并观察。" },
  done: { en: "This step is done: choose Next.", zh: "这一步已完成：请选择“下一步”。" },
  solved: { en: "Solved. You have broken a guarantee:", zh: "挑战成功。你破坏了这项保证：" },
  other: { en: "Another check has failed first. Undo, and try another way:", zh: "另一项检查先失败了。请撤销（Undo）后换一种做法：" },
  repaired: {
    en: "Solved. Your moves and {futures} random runs find no failure.",
    zh: "挑战成功。你的操作和 {futures} 次随机运行都没有发现错误。",
  },
  still: { en: "Not yet: after the same moves, the run still fails.", zh: "还不行：同样的操作之后，运行仍然失败。" },
  elsewhere: {
    en: "Not yet: your moves pass now, but the run in the picture fails.",
    zh: "还不行：你的操作现在通过了，但图中的这次运行失败了。",
  },
  unfinished: { en: "Not every run has a verdict, so the repair is not confirmed.", zh: "并非每次运行都有结论，所以修复尚未得到确认。" },
  keep: {
    en: "Repair the handlers, and leave the end of the script as it was, from `always` on.",
    zh: "请修复处理函数，并保持脚本从 `always` 开始的结尾不变。",
  },
  size: { en: "Repair the handlers, and leave the number of nodes as it was.", zh: "请修复处理函数，并保持节点数量不变。" },
};
/** In milliseconds of real time. The reader must see the timers run. */
const QUIET_IN_LESSONS = 3000;
/** The number of random runs that a repair must pass. */
const FUTURES_OF_REPAIR = 200;

class Course {
  /** The index of the step. The challenge follows the last one. */
  place = 0;
  /** The moment at which the step begins. Once it is done, that at which it has ended. */
  moment = 0;
  /** @type {"asks" | "plays" | "done"} */
  state = "asks";
  /** @type {string | undefined} The node of the latest move. */
  node;
  /** @type {((language: Language) => string) | undefined} Explains why the latest attempt does not count. */
  hint;
  /** @type {Start | undefined} The run of the steps, which a repair must survive. */
  witness;
  /** The number of nodes in that run. */
  nodes = 0;

  /**
   * @param {Lesson} lesson
   * @param {Site} site
   */
  constructor(lesson, site) {
    this.lesson = lesson;
    this.site = site;
  }

  /** @returns {LessonStep | undefined} */
  get step() {
    return this.lesson.steps[this.place];
  }

  get asksForRepair() {
    return !this.step && this.lesson.script !== undefined;
  }

  /** Returns the scenario of the steps, or that of the challenge. */
  get start() {
    const { name, scenario, script, challenge } = this.lesson;
    const text = script?.text ?? JSON.stringify(this.step ? scenario : { ...scenario, ...challenge.changes }, null, 2);
    return { text, origin: script ? `${script.name}.js` : name, seed: "", interventions: "[]" };
  }

  /** Returns the text for the editor. A repair goes on with its latest draft. */
  get text() {
    const { lesson, site } = this;
    const source = lesson.script ? `lesson=${lesson.name}` : "";
    const draft = this.asksForRepair ? site.drafts.ofSource(source) : undefined;
    return draft ?? unchanged({ ...this.start, name: `lesson ${lesson.name}`, source });
  }

  /** Begins the current step. */
  begin() {
    [this.state, this.hint] = [this.step && !this.step.do ? "plays" : "asks", undefined];
    if (this.step) window.app.player.stopAt(this.moment);
    if (this.state === "plays") window.app.player.setPlaying(true);
    this.draw();
  }

  async next() {
    if (!this.step) return this.site.goOnAfter(this.lesson);
    this.place++;
    if (this.asksForRepair) [this.witness, this.nodes] = [this.site.start, window.app.run.nodes];
    else if (!this.step) await this.site.open(this.start);
    if (!this.step && !this.site.editor.listedId) this.site.editor.show(this.text);
    this.begin();
  }

  /**
   * Returns whether an intervention may happen. A challenge allows any.
   * @param {string} words
   */
  admits(words) {
    const [{ step, state }, { player }] = [this, window.app];
    if (!step) return true;
    if (state === "asks") player.stopAt(this.moment);

    const situation = { film: player.film, previous: this.node };
    const isRight = state === "asks" && (step.do ?? []).some((pattern) => isMove(words, pattern, situation));
    const advice = { asks: step.why ?? step.task, plays: LESSON_WORDS.watch, done: LESSON_WORDS.done }[state];
    const about = { en: aboutMove(words, player.film, "en"), zh: aboutMove(words, player.film, "zh") };

    this.hint = isRight ? undefined : (language) => `${about[language]} ${advice[language]}`;
    if (isRight) this.node = nodeIn(words) ?? this.node;
    this.draw();
    return isRight;
  }

  /** Plays the effect of the move that the step has asked for, or shows what has ended the challenge. */
  onIntervention() {
    if (!this.step) return window.app.select(window.app.run.violation?.at ?? -1);
    [this.state, this.moment] = ["plays", window.app.player.now];
    window.app.player.setPlaying(true);
  }

  /** Looks at the run up to the shown moment. */
  follow() {
    const end = this.step && this.state === "plays" ? this.endOf(this.step.until) : undefined;
    if (end === undefined) return this.draw();

    [this.state, this.moment, this.hint] = ["done", end, undefined];
    // The player is in the middle of a frame.
    queueMicrotask(() => window.app.player.stopAt(end));
    this.draw();
  }

  /**
   * Returns the time of the event that completes a step, if the picture has got that far.
   * @param {LessonStep["until"]} until
   */
  endOf({ event, text = "", times = 1 }) {
    const { run, diagram, player } = window.app;
    const [first, end] = [run.steps[player.film.stepAt(this.moment)].first, run.steps[diagram.selected].end];
    for (let [index, seen] = [first, 0]; index < end; index++) {
      const row = run.rows.get(index);
      if (row && row.time >= this.moment && row.kind === event && row.text.includes(text) && ++seen === times) {
        return row.time;
      }
    }
    return undefined;
  }

  /**
   * Runs an edited script with the moves of the steps, also at other nodes, and then with random faults.
   * @param {string} text
   */
  async tryRepair(text) {
    const { site, witness = this.start } = this;
    // Without its properties, any script would pass.
    const ending = (/** @type {string} */ code) =>
      code.slice(code.indexOf(this.lesson.challenge.keeps ?? "")).replaceAll(/\s/g, "");
    if (ending(text) !== ending(witness.text)) throw new Error(LESSON_WORDS.keep[site.language]);

    this.state = "asks";
    await this.repeat({ ...witness, text });
    // In a larger cluster, the moves would miss the mistake.
    if (window.app.run.nodes !== this.nodes) throw new Error(LESSON_WORDS.size[site.language]);
    if (site.editor.coversRun) site.editor.toggle(false);

    const words = await this.judgeRepair({ ...witness, text });
    [this.state, this.hint] = words ? ["asks", (language) => words[language]] : ["done", undefined];
    if (window.app.run.violation) window.app.select(window.app.run.violation.at);
    site.playground?.explainSoon();
    this.draw();
  }

  /** @param {Start} start */
  async repeat(start) {
    await this.site.open(start).catch(async (error) => {
      // After an earlier failure, the moves are impossible. Without one, a run that lacks them proves nothing.
      await this.site.open({ ...this.start, text: start.text });
      if (!this.hasFailed) throw error;
    });
  }

  get hasFailed() {
    return ["violated", "stalled"].includes(this.site.branch?.outcome?.verdict ?? "");
  }

  /**
   * Returns the reason why the shown script is no repair.
   * @param {Start} start Its run with the moves of the steps.
   */
  async judgeRepair(start) {
    const playground = /** @type {Playground} */ (this.site.playground);
    if (this.hasFailed) return LESSON_WORDS.still;

    // Random faults seldom hit the moment that the reader has aimed at.
    const { nodes } = this;
    for (let turn = 1; turn < nodes; turn++) {
      const turned = (/** @type {string} */ name) => `n${((Number(name.slice(1)) - 1 + turn) % nodes) + 1}`;
      await this.repeat({ ...start, interventions: start.interventions.replaceAll(/\bn\d+\b/g, turned) });
      if (this.hasFailed) return LESSON_WORDS.elsewhere;
    }

    await playground.open(0, 0);
    if (!this.hasFailed) playground.say(await playground.hunt(FUTURES_OF_REPAIR));
    if (this.hasFailed) return LESSON_WORDS.elsewhere;
    return playground.futuresPassed < FUTURES_OF_REPAIR ? LESSON_WORDS.unfinished : undefined;
  }

  get isSolved() {
    const check = this.site.branch?.outcome?.violated;
    return this.asksForRepair ? this.state === "done" : !this.step && check === this.lesson.challenge.violates;
  }

  /** Returns what the checks say about the challenge. */
  judgement() {
    const [{ language, branch }, { challenge }] = [this.site, this.lesson];
    if (this.asksForRepair) {
      const repaired = LESSON_WORDS.repaired[language].replace("{futures}", String(FUTURES_OF_REPAIR));
      return this.isSolved ? `${repaired} ${challenge.then[language]}` : "";
    }

    const check = branch?.outcome?.violated;
    if (!check) return "";
    if (!this.isSolved) return `${LESSON_WORDS.other[language]} ${check}`;
    return `${LESSON_WORDS.solved[language]} ${check}. ${challenge.then[language]}`;
  }

  draw() {
    const [{ lesson, step }, { language, catalog }] = [this, this.site];
    const count = `${LESSON_WORDS.step[language]} ${this.place + 1}/${lesson.steps.length}`;
    const isDone = step ? this.state === "done" : this.isSolved;
    // The reader may have gone back to a picture of which the result is not yet true.
    const showsResult = isDone && window.app.player.now >= this.moment;
    const onward = step ? "next" : lesson === catalog.lessons.at(-1) ? "toScripts" : "nextLesson";

    const texts = {
      title: `${lesson.title[language]} · ${step ? count : LESSON_WORDS.challenge[language]}`,
      task: (step ?? lesson.challenge).task[language],
      result: step ? (showsResult ? step.then[language] : "") : this.judgement(),
      hint: this.hint?.(language) ?? "",
      next: LESSON_WORDS[onward][language],
      edit: LESSON_WORDS.edit[language],
      again: LESSON_WORDS.again[language],
    };
    for (const [part, text] of Object.entries(texts)) setText(`lesson-${part}`, text);

    [byId("lesson-next").hidden, byId("lesson-edit").hidden] = [!isDone, !this.asksForRepair];
    byId("lesson").lang = language === "zh" ? "zh-CN" : "en";
    document.body.dataset.stage = step ? "step" : "challenge";
  }
}
