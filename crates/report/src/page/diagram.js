
/** The space-time diagram: what it shows, and where. Drawing is in `draw.js`. */
class Diagram {
  constructor(run, canvas, overview) {
    Object.assign(this, { run, canvas, overview });
    this.clients = [...new Set([...run.operations.values()].map((operation) => operation.client))];
    this.clients.sort((one, other) => one - other);
    this.selected = 0;
    this.marks = null;
    this.hits = [];
    this.roles = new Map([["follower", "follower"], ["candidate", "candidate"], ["pre-candidate", "candidate"],
      ["leader", "leader"]]);
    run.roles.flat().forEach(({ role }) => role && this.colourOf(role));
    const last = run.steps[run.steps.length - 1];
    this.measure(!last || last.time === 0 || run.steps.length < 60);
  }

  /** Places the steps at equal distances, or at their times in seconds. */
  measure(byStep) {
    const { steps, messages } = this.run;
    const filled = (items, valueOf) => {
      const values = new Float64Array(items.length);
      for (let place = 0; place < items.length; place++) values[place] = valueOf(items[place], place);
      return values;
    };
    this.byStep = byStep;
    this.places = filled(steps, (step, at) => (byStep ? at : step.time / 1e9));
    const end = (message) => Math.max(message.sent, message.end);
    this.starts = filled(messages, (message) => this.places[message.sent]);
    this.ends = filled(messages, (message) => this.places[end(message)]);
    const length = this.places[this.places.length - 1] || 1;
    this.whole = [-0.01 * length, 1.02 * length];
    [this.left, this.right] = this.whole;
  }

  showAll() {
    [this.left, this.right] = this.whole;
  }

  /** Shows a number of steps around the selected one. */
  showAround(count, before = 0.8) {
    const { places, selected } = this;
    const from = places[Math.max(0, selected - Math.ceil(count * before))];
    const to = places[Math.min(places.length - 1, selected + Math.ceil(count * (1 - before)))];
    const margin = Math.max((to - from) * 0.03, 1e-9);
    [this.left, this.right] = [from - margin, to + margin];
  }

  /** Zooms by a factor around a place that keeps its position on the screen. */
  zoom(factor, place = this.places[this.selected]) {
    const smallest = this.byStep ? 2 : 1e-7;
    const [from, to] = [place + (this.left - place) * factor, place + (this.right - place) * factor];
    if (to - from < smallest) return;
    [this.left, this.right] = [Math.max(from, this.whole[0]), Math.min(to, this.whole[1])];
  }

  move(distance) {
    const margin = (this.right - this.left) * 0.03;
    const [first, last] = [this.places[0] - margin, this.places[this.places.length - 1] + margin];
    const allowed = Math.max(Math.min(distance, last - this.right), first - this.left);
    this.left += allowed;
    this.right += allowed;
  }

  /** Shows the same part as the diagram of another run, and selects the step at the same moment. */
  follow(other, parting) {
    [this.left, this.right] = [other.left, other.right];
    const { steps } = this.run;
    const { time } = other.run.steps[other.selected];
    const isBefore = (step) => step.time <= time;
    const isShared = other.selected <= Math.min(parting, steps.length - 1);
    this.selected = isShared ? other.selected : Math.max(0, steps.findLastIndex(isBefore));
  }

  /** Selects a step and moves it into sight. */
  select(at) {
    this.selected = at;
    const [place, width] = [this.places[at], this.right - this.left];
    if (place < this.left) this.move(place - this.left - width * 0.3);
    if (place > this.right) this.move(place - this.left - width * 0.7);
  }

  /** Sets the size of a canvas in device pixels, and returns its context and its size in CSS pixels. */
  static prepare(canvas) {
    const [width, height, ratio] = [canvas.clientWidth, canvas.clientHeight, window.devicePixelRatio || 1];
    if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
      canvas.width = Math.round(width * ratio);
      canvas.height = Math.round(height * ratio);
    }
    const context = canvas.getContext("2d");
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, width, height);
    return { context, width, height };
  }

  /** Arranges the lanes: first the clients, then the nodes. */
  arrange(width, height) {
    const rows = this.clients.length;
    // A recorded history has no nodes.
    const forClients = rows === 0 ? 0 : Math.min(rows * 16, height * (this.run.nodes === 0 ? 0.9 : 0.3));
    const forNodes = height - forClients - 34;
    const count = Math.max(this.run.nodes, 1);
    this.lane = {
      left: 44,
      width: width - 52,
      client: (client) => 16 + (this.clients.indexOf(client) + 0.5) * (forClients / rows),
      node: (node) => 22 + forClients + (node - 0.5) * (forNodes / count),
      clientHeight: rows === 0 ? 0 : Math.max(2, forClients / rows - 4),
      nodeHeight: Math.min(24, (forNodes / count) * 0.5),
      bottom: height - 14,
    };
  }

  x(place) {
    return this.lane.left + ((place - this.left) / (this.right - this.left)) * this.lane.width;
  }

  placeAt(x) {
    return this.left + ((x - this.lane.left) / this.lane.width) * (this.right - this.left);
  }

  /** Returns the first step at or after a place. */
  stepFrom(place) {
    let [low, high] = [0, this.places.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.places[middle] < place) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the step that is drawn nearest to a point. Another lane counts as far away. */
  nearest(x, y) {
    let [best, least] = [-1, Infinity];
    const reach = (this.right - this.left) * (60 / this.lane.width);
    const last = this.stepFrom(this.placeAt(x) + reach);
    for (let at = this.stepFrom(this.placeAt(x) - reach); at < last; at++) {
      const { node } = this.run.steps[at];
      const distance = Math.abs(this.x(this.places[at]) - x) + (node ? Math.abs(this.lane.node(node) - y) : 40) * 0.7;
      if (distance < least) [best, least] = [at, distance];
    }
    return best;
  }

  /** Returns the name of the colour for a role. Roles without a fixed colour get the next free one. */
  colourOf(role) {
    if (!this.roles.has(role)) this.roles.set(role, `other-${((this.roles.size - 4) % 3) + 1}`);
    return this.roles.get(role);
  }
}
