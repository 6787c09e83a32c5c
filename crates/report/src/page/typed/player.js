
/** In milliseconds of real time: how often the panels follow a run that plays, and how long a quiet time lasts. */
const PACE = { panels: 100, quiet: 300, frameMax: 100 };
/** A quiet time passes at least so many times faster. */
const HURRY = 6;
/** Many steps of a schedule have the same time, so each counts as this many nanoseconds. */
const STEP_LENGTH = 4e6;

/** What the player shows of one run. */
class Film {
  scene = new Scene();
  /** The number of edits in the picture on the screen. */
  drawn = -1;
  /** Whether that picture marks a violation. */
  blames = false;

  /**
   * @param {Run} run
   * @param {ClusterView} cluster
   */
  constructor(run, cluster) {
    this.run = run;
    this.cluster = cluster;
    this.isTimed = run.about.seed !== null;
    this.end = this.placeOf(run.steps.length - 1);
    this.flights = new Flights(run, (at) => this.placeOf(at));
    this.hasPicture = run.edits.hasPicture;
    /** The step of each line of the story, or -1 for a summary. */
    this.events = run.story.map(({ at }) => (at === null ? -1 : this.firstStepFrom(at)));
  }

  /** @param {{ time: number, step: number }} moment */
  firstStepFrom({ time, step }) {
    const { steps } = this.run;
    return countWhile(steps.length - 1, (at) => (steps[at].time - time || steps[at].number - step) < 0);
  }

  /** @param {number} at */
  placeOf(at) {
    return this.isTimed ? this.run.steps[at].time : at * STEP_LENGTH;
  }

  /**
   * Returns the last step that has happened by then.
   * @param {number} now
   */
  stepAt(now) {
    return Math.max(0, countWhile(this.run.steps.length, (at) => this.placeOf(at) <= now) - 1);
  }

  /** @param {number} at */
  draw(at) {
    this.scene = this.scene.after(this.run, at);
    this.cluster.update(at, this.scene);
    const blamed = at === this.run.violation?.at ? this.editedIn(at) : [];
    const isSame = this.drawn === this.scene.applied && this.blames === blamed.length > 0;
    if (!this.hasPicture || isSame || byId("stage").hidden) return;

    this.drawn = this.scene.applied;
    this.blames = blamed.length > 0;
    byId("caption").textContent = this.scene.caption;
    byId("ring").toggleAttribute("hidden", this.scene.tracks.size === 0);
    drawRing(this.scene);
    drawTable(this.scene, byId("caption").clientWidth / (this.scene.tracks.size > 0 ? 2 : 1), blamed);
  }

  /**
   * Returns the cells that a step has written or marked.
   * @param {number} at
   */
  editedIn(at) {
    const { edits, steps } = this.run;
    const own = edits.parsed.slice(edits.countAfter(steps[at].first), edits.countAfter(steps[at].end));
    return own.flatMap(([, edit]) => (edit.edit === "cell" || edit.edit === "mark" ? [edit] : []));
  }
}

/** Moves the time of the page. It can stand between two steps, while messages are on their way. */
class Player {
  now = 0;
  isPlaying = false;
  /** Whether the player itself is selecting a step. Anyone else who does so stops it. */
  isSelecting = false;
  frame = 0;
  slider = control("slider", HTMLInputElement);
  /** @type {(picked: Picked, source: Element) => void} */
  onPick = (picked) => this.inspect(picked);
  /** Called after each new moment. */
  onMoment = () => {};
  /** The longest time between two steps without a message, in milliseconds of real time. */
  quiet = PACE.quiet;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.film = this.load();

    this.slider.addEventListener("input", () => this.stopAt(this.slider.valueAsNumber));
    // What moves is hard to hit.
    for (const type of ["pointerdown", "keyup"]) byId("cluster").addEventListener(type, () => this.pause());
    // After a click with the mouse, the space bar must play, and not press the same button again.
    document.addEventListener("click", ({ detail, target }) => {
      if (detail > 0 && target instanceof HTMLButtonElement) byId("play").focus();
    });
    window.addEventListener("resize", () => this.refresh());
  }

  /** Prepares the run that the page shows. */
  load() {
    const { run, diagram } = this.app;
    const film = new Film(run, new ClusterView(run, diagram, (picked, source) => this.onPick(picked, source)));
    const step = film.isTimed ? 1e6 : STEP_LENGTH;
    setAll(this.slider, { step, max: Math.ceil(film.end / step) * step });

    byId("state").style.minWidth = `${(innerWidth > 900 ? 130 : 80) + 75 * Math.min(run.nodes, 15)}px`;

    // Without a picture, the logs of programs get its place.
    byId("family").hidden = !film.hasPicture;
    if (!film.hasPicture) byId("views").append(byId("logs-section"));

    byId("events-section").hidden = run.story.length === 0;
    byId("events").replaceChildren(...run.story.map(({ at, text }, place) => {
      const item = element("li", at === null ? text : "", at === null ? "note" : "");
      if (at === null) return item;
      item.append(element("span", at.words, "when"), button(text, () => this.goToEvent(film.events[place]), "link"));
      return item;
    }));
    return film;
  }

  /** Shows the step that the page has selected. */
  follow() {
    if (this.film.run !== this.app.run) this.film = this.load();
    const at = this.app.diagram.selected;
    if (!this.isSelecting) {
      this.setPlaying(false);
      this.now = this.film.placeOf(at);
    }

    this.markEvent(this.film.events.findLastIndex((step) => step >= 0 && step <= at));

    // The pictures would jump if the states could shrink while the run plays.
    const states = byId("state-section");
    states.style.minHeight = this.isPlaying ? `${states.offsetHeight}px` : states.style.minHeight;

    this.film.draw(at);
    this.drawMoment(at);
    this.onMoment();
  }

  /** @param {number} place A line of the story, or -1. */
  markEvent(place) {
    const list = byId("events");
    const [former, item] = [list.querySelector(".here"), list.children.item(place)];
    if (item === former) return;
    former?.classList.remove("here");
    if (!item) return list.scrollTo(0, 0);
    item.classList.add("here");
    scrollWithin(list, item);
  }

  refresh() {
    byId("state-section").style.minHeight = "";
    this.film.drawn = -1;
    this.film.draw(this.app.diagram.selected);
  }

  /**
   * Draws a frame between two updates of the panels. A new message needs the answer that its step has given it.
   * @param {number} at
   */
  drawStage(at) {
    this.film.scene = this.film.scene.after(this.film.run, at);
    this.drawMoment(at);
  }

  /** @param {number} at */
  drawMoment(at) {
    const { film, now } = this;
    film.cluster.move(film.flights.underWay(at, now), film.scene, now);
    byId("clock").textContent = film.isTimed ? seconds(now) : `step ${film.run.steps[at].number}`;
    this.slider.valueAsNumber = now;
    this.slider.ariaValueText = byId("clock").textContent;
  }

  /** @param {number} now */
  seek(now) {
    this.now = Math.max(0, Math.min(now, this.film.end));
    this.isSelecting = true;
    this.app.select(this.film.stepAt(this.now));
    this.isSelecting = false;
  }

  /** @param {number} now */
  stopAt(now) {
    this.setPlaying(false);
    this.seek(now);
  }

  /** Lets the panels catch up, which lag while the run plays. */
  pause() {
    if (this.isPlaying) this.stopAt(this.now);
  }

  toggle() {
    if (this.isPlaying) return this.pause();
    if (this.now >= this.film.end) this.seek(0);
    this.setPlaying(true);
  }

  /** @param {boolean} isPlaying */
  setPlaying(isPlaying) {
    this.isPlaying = isPlaying;
    byId("play").textContent = isPlaying ? "Pause" : "Play";
    byId("step").ariaLive = isPlaying ? "off" : "polite";
    cancelAnimationFrame(this.frame);
    if (!isPlaying) return;

    let [last, followed] = [performance.now(), 0];
    /** @param {number} time */
    const tick = (time) => {
      this.advance(Math.max(0, Math.min(time - last, PACE.frameMax)));
      last = time;
      if (this.now >= this.film.end) return this.stopAt(this.now);

      this.frame = requestAnimationFrame(tick);
      if (time - followed < PACE.panels) return this.drawStage(this.film.stepAt(this.now));
      followed = time;
      this.seek(this.now);
    };
    this.frame = requestAnimationFrame(tick);
  }

  /** @param {number} elapsed Milliseconds of real time. */
  advance(elapsed) {
    const { film } = this;
    const usual = elapsed * 1e6 * Number(control("speed", HTMLSelectElement).value);

    // A timeout takes a hundred times as long as a message, so the time hurries while the nodes send nothing.
    const at = film.stepAt(this.now);
    const next = film.placeOf(Math.min(at + 1, film.run.steps.length - 1));
    const hurried = Math.max(usual * HURRY, ((next - film.placeOf(at)) * elapsed) / this.quiet);
    const isQuiet = film.flights.messages(at, this.now).next().done;
    this.now += Math.round(isQuiet ? Math.max(usual, Math.min(hurried, next - this.now)) : usual);
  }

  /**
   * Goes to the next or the previous event of the story.
   * @param {1 | -1} direction
   */
  jump(direction) {
    const { selected } = this.app.diagram;
    const others = this.film.events.filter((at) => at >= 0 && (this.endOfEvent(at) - selected) * direction > 0);
    const at = others.at(direction > 0 ? 0 : -1);
    if (at !== undefined) this.goToEvent(at);
  }

  /** @param {number} at */
  goToEvent(at) {
    this.app.select(this.endOfEvent(at));
  }

  /**
   * A partition takes several steps at the same time.
   * @param {number} at
   */
  endOfEvent(at) {
    return this.film.stepAt(this.film.placeOf(at));
  }

  /** @param {boolean} isOn */
  showDiagram(isOn) {
    document.body.dataset.view = isOn ? "diagram" : "cluster";
    [byId("stage").hidden, byId("picture").hidden] = [isOn, !isOn];
    byId("to-view").textContent = isOn ? "Cluster" : "Diagram";
    this.refresh();
    this.app.redraw();
  }

  switchView() {
    const { run, diagram } = this.app;
    // A recorded history has no cluster.
    if (run.nodes === 0) return;
    if (run.steps.length > 100) diagram.showAround(60);
    this.showDiagram(!byId("stage").hidden);
  }

  /**
   * Goes to the step that sent a message, or to the last step of a node.
   * @param {Picked} picked
   */
  inspect(picked) {
    const { run, diagram } = this.app;
    if (picked.kind === "message") this.app.select(picked.message.sent);
    if (picked.kind !== "node") return;
    this.app.select(run.steps.findLastIndex(({ node }, at) => node === picked.node && at <= diagram.selected));
  }
}

/**
 * Shows an item of a list. `scrollIntoView` would also move the panels around the list.
 * @param {Element} list
 * @param {Element} item
 */
function scrollWithin(list, item) {
  const [outer, inner] = [list, item].map((each) => each.getBoundingClientRect());
  list.scrollTop += Math.min(inner.top - outer.top, Math.max(0, inner.bottom - outer.bottom));
}

/** @param {() => Promise<void>} open Creates `window.app`. */
async function startPage(open, playsAtOnce = true) {
  try {
    await open();
  } catch (error) {
    byId("verdict").textContent = `This page cannot be shown: ${error}`;
    throw error;
  }

  const { player, run, diagram, diagrams, failure } = window.app;
  const hasCluster = run.nodes > 0;
  // The site opens the steps of a failure as soon as it knows them, which may be before the page is ready.
  const showsSteps = failure.isOpen || (playsAtOnce && run.failure && !/step=/.test(location.hash));
  byId("player").hidden = !hasCluster;
  // Programs with logs have timeouts of seconds.
  if (!byId("logs-section").hidden) control("speed", HTMLSelectElement).value = "0.1";
  player.showDiagram(!hasCluster || diagrams.length > 1);
  if (showsSteps) failure.open();
  if (playsAtOnce && !run.failure && !byId("stage").hidden && diagram.selected === 0) {
    player.seek(0);
    player.setPlaying(!matchMedia("(prefers-reduced-motion)").matches);
  }
  document.body.dataset.ready = "true";
}
