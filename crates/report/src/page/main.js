
/** Connects the run, the diagram and the panels. */
class App {
  /** Shows one run, or two that differ from step `parting` on. */
  constructor(runs, parting) {
    this.base = 0;
    this.select = this.select.bind(this);
    this.show(runs, parting);
    this.player = new Player(this);
    this.failure = new FailureView(this);
    this.failure.update();
    const { run, diagram } = this;
    const asked = /step=(\d+)/.exec(location.hash);
    const start = asked ? run.stepNumbered(Number(asked[1])) : this.firstStep();
    diagram.selected = start;
    byId("latency-section").open = !run.violation;
    if (run.steps.length > 100 && (asked || start > 0)) diagram.showAround(60);
    this.listen();
    this.select(start);
  }

  /** Replaces the runs. The caller then selects a step. */
  show(runs, parting) {
    this.parting = parting;
    this.diagrams = runs.map((run, place) => {
      const canvas = byId(place === 0 ? "diagram" : "diagram-2");
      return Object.assign(new Diagram(run, canvas, byId("overview")), { parting });
    });
    for (const id of ["to-difference", "to-other", "diagram-2", "name-2"]) byId(id).hidden = runs.length === 1;
    byId("differs-note").textContent =
      runs.length > 1 ? "Underlined: different in the other run." : "Click on a heading to mark what differs from it.";
    byId("found").textContent = "";
    this.diagram = undefined;
    this.activate(0);
    byId("by-step").checked = this.diagram.byStep;
    // Equal distances show the order best, and a time axis shows what a whole run was like.
    if (this.run.violation || runs.length > 1) this.setAxis(true);
  }

  /** Returns the step at which the page opens. */
  firstStep() {
    return this.diagrams.length > 1 ? Math.min(this.parting, this.run.steps.length - 1) : (this.run.failedAt ?? 0);
  }

  /** Shows one of the runs in the panels. */
  activate(place) {
    const before = this.diagram;
    this.diagrams.forEach((diagram, each) => { diagram.isActive = each === place; });
    this.diagram = this.diagrams[place];
    this.run = this.diagram.run;
    showRun(this.run);
    showNames(this.diagrams.map((diagram) => diagram.run), place, (chosen) => this.activate(chosen));
    showLegend(this.diagram);
    showStory(this.run, this.select);
    this.failure?.update();
    if (!before) return;
    if (before !== this.diagram) this.diagram.follow(before, this.parting);
    this.select(this.diagram.selected);
  }

  /** Selects a step and shows it everywhere. */
  select(at) {
    const { run, diagram } = this;
    if (at < 0 || at >= run.steps.length) return;
    diagram.select(at);
    const other = this.diagrams.find((each) => each !== diagram);
    other?.follow(diagram, this.parting);
    const nodes = Array.from({ length: run.nodes }, (_, place) => place + 1);
    const others = other && nodes.map((node) => other.run.stateAfter(node, other.selected));
    showStep(run, at, this.select);
    showStates(run, at, [this.base, (node) => {
      this.base = node;
      this.select(at);
    }], others);
    showLogs(run, at, this.select);
    showMail(run, at, this.select);
    showOperations(run, at, this.select);
    this.player.follow();
    if (byId("related").checked) diagram.marks = run.relatedTo(at);
    // Browsers refuse to change the address many times in a row.
    clearTimeout(this.noting);
    this.noting = setTimeout(() => {
      // A page with a step in its address opens at that step.
      if (this.failure.isOpen) return;
      const address = new URLSearchParams(location.hash.slice(1));
      address.set("step", run.steps[at].number);
      history.replaceState(history.state, "", `#${address}`);
    }, 200);
    this.redraw();
  }

  /** Draws once before the next frame, however much has changed. */
  redraw() {
    this.waiting ??= requestAnimationFrame(() => {
      this.waiting = undefined;
      for (const diagram of this.diagrams) {
        if (!diagram.isActive) diagram.follow(this.diagram, this.parting);
        if (!byId("picture").hidden) draw(diagram);
      }
      if (!this.player.isPlaying || this.plotted !== this.run) drawLatency(this.diagram);
      this.plotted = this.run;
    });
  }

  /** Selects the nearest step in a direction that satisfies a condition. */
  go(direction, condition) {
    for (let at = this.diagram.selected + direction; at >= 0 && at < this.run.steps.length; at += direction) {
      if (condition(at)) return this.select(at);
    }
  }

  goToKind(direction, kinds) {
    this.go(direction, (at) => this.run.rowsOf(at).some((row) => kinds.includes(row.kind)));
  }

  /** Finds the steps with a line that contains all words, and selects the next one. */
  search(direction) {
    // A link is one word, with or without spaces around its arrow.
    const words = byId("search").value.toLowerCase().match(/(n\d+\s*)?(->|<-)\s*n\d+|\S+/g)
      ?.map((word) => word.replace(/^(n\d+)?\s*(->|<-)\s*(?=n\d)/, "$1 $2 ")) ?? [];
    const hits = new Set();
    // `t7` must not find `t70`, nor `t1.5` find `t1.50`.
    const isIn = (text) => (word) => text.includes(word) &&
      (!/^(\w* (->|<-) )?[a-z]\d+(\.\d+)?$/.test(word) || new RegExp(`\\b${word}\\b`).test(text));
    const fits = (row) => words.every(isIn(`${nameOf(row.node)} ${row.text}`.toLowerCase()));
    if (words.length > 0) this.run.rows.forEach((row) => !hits.has(row.at) && fits(row) && hits.add(row.at));
    this.diagram.hits = [...hits];
    if (direction !== 0 && hits.size > 0) {
      const ordered = direction > 0 ? this.diagram.hits : this.diagram.hits.toReversed();
      this.select(ordered.find((at) => (at - this.diagram.selected) * direction > 0) ?? ordered[0]);
    }
    const place = this.diagram.hits.indexOf(this.diagram.selected);
    const where = place < 0 ? "" : `${place + 1} of `;
    byId("found").textContent = words.length > 0 ? `${where}${hits.size} step${hits.size === 1 ? "" : "s"}` : "";
    this.redraw();
  }

  setRelated(isOn) {
    byId("related").checked = isOn;
    this.diagram.marks = isOn ? this.run.relatedTo(this.diagram.selected) : null;
    this.redraw();
  }

  setAxis(byStep) {
    const { diagram } = this;
    byId("by-step").checked = byStep;
    const inSight = diagram.stepFrom(diagram.right) - diagram.stepFrom(diagram.left);
    const isWhole = inSight >= this.run.steps.length;
    this.diagrams.forEach((each) => each.measure(byStep));
    if (!isWhole) diagram.showAround(inSight);
    this.redraw();
  }

  keys() {
    const selected = () => this.diagram.selected;
    const faults = ["crash", "fault", "links", "clock", "disk", "settings"];
    return {
      " ": () => this.player.toggle(),
      g: () => this.player.switchView(),
      e: () => this.player.jump(1),
      E: () => this.player.jump(-1),
      ArrowLeft: () => this.select(selected() - 1),
      ArrowRight: () => this.select(selected() + 1),
      ArrowUp: () => this.select(this.run.before[selected()]),
      ArrowDown: () => this.select(this.run.after[selected()]),
      f: () => this.goToKind(1, ["fact"]),
      F: () => this.goToKind(-1, ["fact"]),
      x: () => this.goToKind(1, faults),
      X: () => this.goToKind(-1, faults),
      v: () => this.select(this.run.failedAt ?? -1),
      d: () => this.diagrams.length > 1 && this.select(this.firstStep()),
      b: () => this.diagrams.length > 1 && this.activate(this.diagram === this.diagrams[0] ? 1 : 0),
      "+": () => this.diagram.zoom(0.6),
      "-": () => this.diagram.zoom(1 / 0.6),
      0: () => this.diagram.showAll(),
      t: () => this.setAxis(!this.diagram.byStep),
      c: () => this.setRelated(!byId("related").checked),
      "/": () => byId("search").focus(),
    };
  }

  listen() {
    const keys = this.keys();
    const press = (key) => {
      keys[key]();
      this.redraw();
    };
    document.addEventListener("keydown", (event) => {
      // These elements need the key themselves.
      const takers = ["input[type=search], input[type=text], select, dialog *, #editor *"];
      if (event.key === " ") takers.push("button, summary, [role=button], input[type=checkbox]");
      if (event.key.startsWith("Arrow")) takers.push("input[type=range]");
      const isTyping = event.target.matches(takers.join());
      if (isTyping || event.ctrlKey || event.metaKey || event.altKey || !Object.hasOwn(keys, event.key)) return;
      // The keys move through all events, which the picture of a failure does not show.
      if (this.failure.isOpen) return;
      event.preventDefault();
      press(event.key);
    });
    const buttons = { "to-violation": "v", "to-previous": "ArrowLeft", "to-next": "ArrowRight", "zoom-in": "+",
      "zoom-out": "-", "zoom-all": "0", "to-difference": "d", "to-other": "b", play: " ", "to-view": "g",
      "to-event": "e", "to-last-event": "E" };
    Object.entries(buttons).forEach(([id, key]) => byId(id).addEventListener("click", () => press(key)));
    byId("by-step").addEventListener("change", (event) => this.setAxis(event.target.checked));
    byId("related").addEventListener("change", (event) => this.setRelated(event.target.checked));
    byId("search").addEventListener("input", () => this.search(0));
    byId("search").addEventListener("keydown", (event) => {
      if (event.key === "Enter") this.search(event.shiftKey ? -1 : 1);
      if (event.key === "Escape") byId(byId("picture").hidden ? "play" : "diagram").focus();
    });
    window.addEventListener("resize", () => this.redraw());
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.redraw());
    window.addEventListener("hashchange", () => {
      const asked = /step=(\d+)/.exec(location.hash);
      const at = asked ? this.run.stepNumbered(Number(asked[1])) : -1;
      if (at >= 0 && this.run.steps[at].number !== this.run.steps[this.diagram.selected].number) this.select(at);
    });
    byId("latency-section").addEventListener("toggle", () => drawLatency(this.diagram));
    ["diagram", "diagram-2"].forEach((id, place) => this.listenToPointer(byId(id), () => this.diagrams[place]));
    const jump = (event) => {
      if (event.buttons !== 1) return;
      const { diagram } = this;
      const [first, last] = diagram.whole;
      const place = first + (event.offsetX / diagram.overview.clientWidth) * (last - first);
      diagram.move(place - (diagram.left + diagram.right) / 2);
      this.redraw();
    };
    byId("overview").addEventListener("pointerdown", jump);
    byId("overview").addEventListener("pointermove", jump);
  }

  listenToPointer(canvas, shown) {
    let from = null;
    const moveBy = (pixels) => shown().move((pixels / shown().lane.width) * (shown().right - shown().left));
    const activate = () => shown().isActive || this.activate(this.diagrams.indexOf(shown()));
    canvas.addEventListener("wheel", (event) => {
      event.preventDefault();
      activate();
      if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) moveBy(event.deltaX || event.deltaY);
      else shown().zoom(1.0015 ** event.deltaY, shown().placeAt(event.offsetX));
      this.redraw();
    }, { passive: false });
    canvas.addEventListener("pointerdown", (event) => {
      activate();
      from = { x: event.offsetX, moved: false };
      if (event.isTrusted) canvas.setPointerCapture(event.pointerId);
    });
    canvas.addEventListener("pointermove", (event) => {
      if (!from) return this.hint(shown().run, shown().nearest(event.offsetX, event.offsetY));
      const distance = from.x - event.offsetX;
      if (!from.moved && Math.abs(distance) < 4) return;
      moveBy(distance);
      from = { x: event.offsetX, moved: true };
      this.redraw();
    });
    canvas.addEventListener("pointerup", (event) => {
      if (from && !from.moved) this.select(shown().nearest(event.offsetX, event.offsetY));
      from = null;
    });
  }

  /** Describes the step under the pointer. */
  hint(run, at) {
    const row = at < 0 ? null : run.rows.get(run.steps[at].first);
    byId("hint").textContent = row ? `${row.step}  ${nameOf(row.node)} ${row.text}` : "";
  }
}

/** Returns the first step that differs, given the first row that does. */
function partingOf(runs, row) {
  return Math.min(...runs.map((run) => run.rows.get(row)?.at ?? run.steps.length));
}
