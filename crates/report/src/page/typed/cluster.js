
/** The numbers of things that the picture of the cluster has room for. */
const ROOM = { nodes: 24, clients: 12, labels: 8 };
const CLUSTER = { radius: 135, clientsAt: 208 };

/** The picture of the cluster. Its elements stay while the run plays, so that they keep the focus and take clicks. */
class ClusterView {
  /** @type {Map<string, Point>} */
  points = new Map();
  /** @type {Map<string, Element>} */
  moving = new Map();
  layer = shape("g");
  at = 0;

  /**
   * @param {Run} run
   * @param {Diagram} diagram
   * @param {(picked: Picked, source: Element) => void} pick
   */
  constructor(run, diagram, pick) {
    this.run = run;
    this.diagram = diagram;
    this.pick = pick;

    const count = Math.min(run.nodes, ROOM.nodes);
    const numbers = Array.from({ length: count }, (_, place) => place + 1);
    this.size = Math.min(36, 330 / count);
    const radius = count > 1 ? CLUSTER.radius : 0;
    for (const node of numbers) this.points.set(nameOf(node), onCircle((node - 1) / count, radius));

    this.links = numbers.flatMap((one) => numbers.slice(one).map((other) => this.addLink(one, other)));
    this.nodes = numbers.map((node) => this.addNode(node));
    const groups = [...this.links, ...this.nodes].map(({ group }) => group);
    const note = shape("text", { y: -186 }, count < run.nodes ? `the first ${count} of ${run.nodes} nodes` : "");
    byId("cluster").replaceChildren(note, ...this.addClients(), ...groups, this.layer);
  }

  /** @param {string} name */
  pointOf(name) {
    return this.points.get(name) ?? { x: 0, y: 0 };
  }

  /**
   * @param {Picked} picked
   * @param {Attributes} attributes
   */
  pickable(picked, attributes) {
    const group = shape("g", { role: "button", tabindex: 0, ...attributes });
    group.addEventListener("click", () => this.pick(picked, group));
    group.addEventListener("keydown", (event) => {
      if (!(event instanceof KeyboardEvent) || !["Enter", " "].includes(event.key)) return;
      event.preventDefault();
      this.pick(picked, group);
    });
    return group;
  }

  /**
   * @param {number} one
   * @param {number} other
   */
  addLink(one, other) {
    const [from, to] = [one, other].map((node) => this.pointOf(nameOf(node)));
    // The menu of a node has its links too, so the keyboard can skip them.
    const group = this.pickable({ kind: "link", one, other }, { "data-link": `n${one} n${other}`, tabindex: -1 });
    const label = shape("text", { ...between(from, to, 0.4) });
    group.append(segment(from, to, "reach"), segment(from, to, "wire"), label);
    return { one, other, group, label };
  }

  /** @param {number} node */
  addNode(node) {
    const [name, { x, y }] = [nameOf(node), this.pointOf(nameOf(node))];
    const transform = `translate(${x} ${y}) scale(${this.size / 36})`;
    const group = this.pickable({ kind: "node", node }, { "data-node": name, transform });

    const [role, note] = [shape("text", { y: 11 }), shape("text", { y: y < -1 ? -46 : 47, class: "soft" })];
    group.append(shape("circle", { r: 36 }), shape("text", { y: -8, class: "large" }, name), role, note);
    return { node, group, role, note };
  }

  addClients() {
    // The last ones are those that the user has added.
    const clients = this.diagram.clients.slice(-ROOM.clients);
    return clients.flatMap((client, place) => {
      const [x, y] = [(place - (clients.length - 1) / 2) * 32, CLUSTER.clientsAt];
      this.points.set(`c${client}`, { x, y });
      const box = shape("rect", { x: x - 14, y: y - 10, width: 28, height: 20, class: "client" });
      return [box, shape("text", { x, y }, `c${client}`)];
    });
  }

  /** @param {{ start: number, end: number }} period */
  lasts({ start, end }) {
    return start <= this.at && (end < 0 || end > this.at);
  }

  /** @param {number} node */
  isDown(node) {
    return this.run.spans.some((span) => span.node === node && span.text === "down" && this.lasts(span));
  }

  /**
   * @param {number} from
   * @param {number} to
   */
  isCut(from, to) {
    return this.run.cuts.some((cut) => this.lasts(cut) && cut.from.includes(from) && cut.to.includes(to));
  }

  /**
   * Shows the nodes and their links after a step.
   * @param {number} at
   * @param {Scene} scene
   */
  update(at, scene) {
    this.at = at;
    for (const { one, other, group, label } of this.links) {
      const [forth, back] = [this.isCut(one, other), this.isCut(other, one)];
      const oneWay = forth ? ` n${one}→n${other}` : ` n${other}→n${one}`;
      label.textContent = forth || back ? `cut${forth && back ? "" : oneWay}` : "";
      group.setAttribute("class", forth || back ? "link cut" : "link");
      group.ariaLabel = `n${one} n${other} ${label.textContent}`;
    }

    for (const { node, group, role, note } of this.nodes) {
      const [name, roles, health] = [nameOf(node), this.run.roles[node], scene.health.get(nameOf(node))];
      const own = roles[countWhile(roles.length, (place) => roles[place].start <= at) - 1]?.role ?? "";
      const halt = this.isDown(node) ? "down" : health?.is_killed ? "killed" : health?.is_paused ? "paused" : "";
      const alias = this.run.about.aliases?.[name] ?? "";

      role.textContent = halt || own;
      note.textContent = (halt ? "" : health?.words[0]) || (alias === role.textContent ? "" : alias);
      setAll(group, {
        class: halt ? `node halted ${halt}` : "node",
        style: `--shade: var(--${own ? this.diagram.colourOf(own) : "follower"})`,
        "aria-label": `${name} ${role.textContent} ${note.textContent}`.trim(),
      });
    }
  }

  /** @param {Flight[]} all */
  move(all) {
    const flights = all.filter(({ from, to }) => this.points.has(from) && this.points.has(to));
    const former = this.moving;
    this.moving = new Map(flights.map((flight) => [flight.id, former.get(flight.id) ?? this.launch(flight)]));
    for (const [id, group] of former) if (!this.moving.has(id)) group.remove();

    /** @type {Point[]} */
    const labelled = [];
    const names = [...this.points.values()];
    for (const flight of flights.toReversed()) {
      const [group, { x, y }] = [this.moving.get(flight.id), this.positionOf(flight)];
      const isFree = labelled.every((other) => Math.abs(other.y - y) > 13 || Math.abs(other.x - x) > 95);
      const coversName = names.some((name) => Math.abs(name.y - (y - 13)) < 24 && Math.abs(name.x - x) < 75);
      const isLabelled = flight.label !== "" && isFree && !coversName && labelled.length < ROOM.labels;
      if (isLabelled) labelled.push({ x, y });

      group?.setAttribute("transform", `translate(${x} ${y})`);
      group?.classList.toggle("labelled", isLabelled);
    }
  }

  /** @param {Flight} flight */
  launch({ from, to, label, isLost, message }) {
    const name = `${from}->${to} ${message?.name}`;
    const group = message
      ? this.pickable({ kind: "message", message }, { class: "message", "aria-label": name })
      : shape("g", { class: "request" });

    const cross = shape("path", { d: "M-5-5L5 5M5-5L-5 5", class: "cross" });
    const sign = isLost ? cross : arrowhead(this.pointOf(from), this.pointOf(to));
    group.append(shape("circle", { r: 9 }), sign, shape("text", { y: -13 }, isLost ? `${label} (lost)` : label));
    return this.layer.appendChild(group);
  }

  /**
   * A flight goes from edge to edge, and keeps to the right of its link.
   * @param {Flight} flight
   */
  positionOf(flight) {
    const [from, to] = [this.pointOf(flight.from), this.pointOf(flight.to)];
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const margin = Math.min(0.45, (this.size + 7) / length);

    const { x, y } = between(from, to, margin + (1 - 2 * margin) * flight.part);
    return { x: x - ((to.y - from.y) / length) * 6, y: y + ((to.x - from.x) / length) * 6 };
  }
}
