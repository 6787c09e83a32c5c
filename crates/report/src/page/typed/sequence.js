
// Draws the steps of a failure as a sequence diagram, in SVG and for Mermaid.

/** In pixels. */
const SEQUENCE = { font: 14, line: 17, padding: 5, head: 28, narrow: 600 };
/** With more nodes, only those with a step get a line. */
const LIFELINES_MAX = 7;

/** A saved picture has no page around it, so each colour has a default. */
const SEQUENCE_STYLE = `
.sequence text {
  font: ${SEQUENCE.font}px system-ui, sans-serif; fill: var(--text, #1b1f24); text-anchor: start; dominant-baseline: auto;
}
.sequence text.cause, .sequence text.number, .sequence text.gap { fill: var(--soft, #59636e); }
.sequence text.gap { font-style: italic; }
.sequence text.number { text-anchor: end; }
.sequence text.strong, .sequence text.lane { font-weight: 600; }
.sequence text.headline { font-size: 18px; font-weight: 600; }
.sequence text.verdict { font-weight: 600; fill: var(--bad, #b3261e); }
.sequence text.lane, .sequence text.kind { text-anchor: middle; }
.sequence text.kind {
  font-size: 11px; fill: var(--soft, #59636e); stroke: var(--back, #fff); stroke-width: 3; paint-order: stroke;
}
.sequence .paper { fill: var(--back, #fff); }
.sequence .band { fill: transparent; }
.sequence .band.wrong { fill: var(--marked, #fff3c4); }
.sequence .band.broken { fill: #d55e00; fill-opacity: 0.16; }
.sequence .life { stroke: var(--line, #d1d9e0); stroke-width: 2; }
.sequence .life.down { stroke-dasharray: 2 5; }
.sequence .life.leader { stroke: #009e73; stroke-width: 5; }
.sequence .life.candidate { stroke: #e69f00; stroke-width: 5; }
.sequence .flight { stroke: var(--soft, #59636e); }
.sequence .flight.lost { stroke: #d55e00; stroke-dasharray: 3 3; }
.sequence .head { fill: var(--soft, #59636e); }
.sequence .end { stroke: #d55e00; stroke-width: 2; }
.sequence .dot { fill: var(--text, #1b1f24); }`;

/** @typedef {{ text: string, look: string }} Phrase */
/** @typedef {{ row?: StepRow, phrases: Phrase[], hidden: number[] }} Band A row, a heading, or the rows left out. */

/**
 * Returns what the diagram has from top to bottom.
 * @param {Failure} failure
 * @param {Run} run
 * @param {boolean[]} isShown
 */
function bandsOf({ steps: { rows, cycle } }, run, isShown) {
  /** @type {Band[]} */
  const bands = [];
  const heading = () => ({ phrases: [{ text: capitalised(cycle?.[1] ?? ""), look: "strong" }], hidden: [] });
  rows.forEach((row, place) => {
    if (place === cycle?.[0]) bands.push(heading());
    if (isShown[place]) return void bands.push({ row, phrases: phrasesOf(row, run), hidden: [] });

    if (!bands.at(-1)?.hidden.length) bands.push({ phrases: [], hidden: [] });
    const gap = bands[bands.length - 1];
    const count = gap.hidden.push(place);
    gap.phrases = [{ text: `${count} more step${count === 1 ? "" : "s"}`, look: "gap" }];
  });
  return cycle?.[0] === rows.length ? [...bands, heading()] : bands;
}

/**
 * @param {StepRow} row
 * @param {Run} run
 * @returns {Phrase[]}
 */
function phrasesOf({ lines, event, effects, mistake, violation }, run) {
  const { time } = run.steps[run.rows.stepOf[lines[0]]];
  const when = time > 0 ? `${(Math.floor(time / 1e6) / 1e3).toFixed(3)}s: ` : "";
  const check = violation?.includes(" ") ? `“${violation}”` : violation;
  const verdict = violation === "stalled" ? "The cluster never recovers." : `This violates ${check}.`;
  return [
    { text: when + event, look: effects.length > 0 ? "cause" : "" },
    ...effects.map((text) => ({ text, look: "" })),
    ...mistake.map((text, place) => (place === 0 ? { text: `Mistake: ${text}`, look: "strong" } : { text, look: "" })),
    ...(violation === null ? [] : [{ text: verdict, look: "verdict" }]),
  ];
}

/** @param {string} text */
function capitalised(text) {
  // The name of a node keeps its case.
  return /^[a-z]+\b[^\d]/.test(text) ? text[0].toUpperCase() + text.slice(1) : text;
}

/**
 * Breaks a phrase into lines.
 * @param {Phrase} phrase
 * @param {number} width
 * @returns {Phrase[]}
 */
function wrap({ text, look }, width) {
  const ruler = /** @type {CanvasRenderingContext2D} */ (new OffscreenCanvas(1, 1).getContext("2d") ?? {});
  const weight = ["strong", "verdict", "headline"].includes(look) ? 600 : 400;
  ruler.font = `${weight} ${look === "headline" ? 18 : SEQUENCE.font}px system-ui, sans-serif`;

  /** @type {string[]} */
  const lines = [];
  for (const word of text.match(/\S{1,30}\s*/g) ?? []) {
    const fits = lines.length > 0 && ruler.measureText(lines.at(-1) + word.trim()).width <= width;
    lines.push(fits ? lines.pop() + word : word);
  }
  return lines.map((line) => ({ text: line.trim(), look }));
}

/**
 * Returns the messages that the steps of a row receive, and those that they lose.
 * @param {StepRow} row
 * @param {Run} run
 */
function messagesOf({ lines }, run) {
  const events = lines.flatMap((line) => run.rowsOf(run.rows.stepOf[line]));
  return events.flatMap((event) => {
    const message = ["send", "deliver", "undelivered"].includes(event.kind) ? run.messageOf(event) : undefined;
    if (!message || message.from === message.to || (event.kind === "send" && ON_THEIR_WAY.has(message.fate))) return [];
    return [{ message, isLost: event.kind !== "deliver" }];
  });
}

/**
 * @param {Band[]} bands
 * @param {Run} run
 */
function lifelinesOf(bands, run) {
  const rows = bands.flatMap(({ row }) => row ?? []);
  const ends = rows.flatMap((row) => messagesOf(row, run)).flatMap(({ message }) => [message.from, message.to]);
  const active = new Set([...ends, ...rows.flatMap(({ lines }) => lines.map((line) => run.rows.get(line)?.node))]);
  const all = Array.from({ length: run.nodes }, (_, place) => place + 1);
  return all.filter((node) => run.nodes <= LIFELINES_MAX || active.has(node));
}

class Sequence {
  /** @type {Map<number, number>} The height of each step that is shown. */
  heights = new Map();
  /** @type {Map<Band, Element>} The background of each band, which can take a click. */
  targets = new Map();
  /** The layers of the picture, from back to front. */
  layers = { bands: shape("g"), lives: shape("g"), messages: shape("g"), texts: shape("g") };

  /**
   * @param {Run} run
   * @param {Band[]} bands
   * @param {number} width
   * @param {Phrase[]} title
   */
  constructor(run, bands, width, title = []) {
    this.run = run;
    this.width = width;
    this.nodes = lifelinesOf(bands, run);
    this.isNarrow = width < SEQUENCE.narrow;
    const room = this.isNarrow ? width * 0.2 : Math.min(330, width * 0.34);
    this.gap = Math.min(120, room / Math.max(1, this.nodes.length - 1));
    this.left = this.isNarrow ? 12 : 26;
    this.textLeft = this.left + this.gap * Math.max(0, this.nodes.length - 1) + (this.isNarrow ? 36 : 58);

    let top = 0;
    for (const { text, look } of title.flatMap((phrase) => wrap(phrase, width - 24))) {
      top += look === "headline" ? 26 : 20;
      this.write(text, look, { x: 12, y: top });
    }
    top += SEQUENCE.head + (title.length > 0 ? 8 : 0);
    for (const node of this.nodes) {
      const name = this.gap < 24 && this.nodes.length > 1 ? String(node) : nameOf(node);
      this.write(name, "lane", { x: this.xOf(node), y: top - 9 });
    }

    const bottom = bands.reduce((y, band) => this.drawBand(band, y), top);
    this.drawLives(top, bottom);
    bands.forEach(({ row }) => row && this.drawMessages(row));

    const size = { width, height: bottom + 4 };
    this.picture = shape("svg", { ...size, viewBox: `0 0 ${width} ${size.height}`, class: "sequence", role: "group" });
    const paper = shape("rect", { ...size, class: "paper" });
    this.picture.append(shape("style", {}, SEQUENCE_STYLE), paper, ...Object.values(this.layers));
  }

  /** @param {number} node */
  xOf(node) {
    return this.left + this.gap * this.nodes.indexOf(node);
  }

  /**
   * @param {string} text
   * @param {string} look
   * @param {Point} at
   */
  write(text, look, at) {
    this.layers.texts.append(shape("text", { ...at, class: look }, text));
  }

  /**
   * Returns the top of the next band.
   * @param {Band} band
   * @param {number} top
   */
  drawBand(band, top) {
    const { row, phrases } = band;
    const lines = phrases.flatMap((phrase) => wrap(phrase, this.width - this.textLeft - 8));
    const height = lines.length * SEQUENCE.line + 2 * SEQUENCE.padding;
    const mark = row?.violation ? "broken" : row?.mistake.length ? "wrong" : "";
    const target = shape("rect", { x: 0, y: top + 1, width: this.width, height: height - 2, rx: 6, class: `band ${mark}` });
    this.layers.bands.append(target);
    this.targets.set(band, target);

    const baseline = top + SEQUENCE.padding + SEQUENCE.font - 1;
    lines.forEach(({ text, look }, place) => this.write(text, look, { x: this.textLeft, y: baseline + place * SEQUENCE.line }));
    if (row) this.write(String(row.number), "number", { x: this.textLeft - 8, y: baseline });
    for (const line of row?.lines ?? []) {
      const { node, at } = this.run.rows.get(line) ?? { node: 0, at: 0 };
      const y = top + Math.min(height / 2, 30);
      this.heights.set(at, y);
      if (node) this.layers.texts.append(shape("circle", { cx: this.xOf(node), cy: y, r: 4.5, class: "dot" }));
    }
    return top + height;
  }

  /**
   * Colours the line of each node by its role after each step.
   * @param {number} top
   * @param {number} bottom
   */
  drawLives(top, bottom) {
    const stops = [...this.heights].sort(([one], [other]) => one - other);
    for (const node of this.nodes) {
      const x = this.xOf(node);
      /** @type {(at: number) => string} */
      const lookAfter = (at) => {
        const role = this.run.roles[node].findLast(({ start }) => start <= at)?.role ?? "";
        return this.run.stateAfter(node, at) === null ? "down" : ["leader", "candidate"].find((it) => it === role) ?? "";
      };
      [[(stops[0]?.[0] ?? 0) - 1, top], ...stops].forEach(([at, y], place) => {
        const end = stops[place]?.[1] ?? bottom;
        if (end > y) this.layers.lives.append(segment({ x, y }, { x, y: end }, `life ${lookAfter(at)}`));
      });
    }
  }

  /** @param {StepRow} row */
  drawMessages(row) {
    const y = this.heights.get(this.run.rows.stepOf[row.lines[0]]) ?? 0;
    messagesOf(row, this.run).forEach(({ message, isLost }, place) => {
      // The step that has sent it may be left out.
      const from = { x: this.xOf(message.from), y: this.heights.get(message.sent) ?? y - 12 };
      const aim = { x: this.xOf(message.to), y: from.y === y ? y + 22 : y };
      const to = between(from, aim, isLost ? 0.6 : 1 - 10 / Math.max(20, distance(from, aim)));
      const cross = { d: `M${to.x - 4} ${to.y - 4}l8 8m0 -8l-8 8`, class: "end" };
      const end = isLost ? shape("path", cross) : arrowhead(from, aim, to);
      if (!isLost) end.setAttribute("transform", `${end.getAttribute("transform")} scale(0.7)`);
      this.layers.messages.append(segment(from, to, isLost ? "flight lost" : "flight"), end);

      // Next to the receiver, the labels of different rows cannot meet.
      const near = between(aim, from, Math.min(0.5, 48 / Math.abs(aim.x - from.x)));
      if (!isLost && place === 0 && !this.isNarrow) this.write(message.form.label, "kind", { x: near.x, y: Math.max(near.y, y - 22) - 4 });
    });
  }
}

/**
 * Returns the same diagram for Mermaid, which GitHub and GitLab draw inside issues.
 * @param {Run} run
 * @param {Band[]} bands
 * @param {string} title
 */
function asMermaid(run, bands, title) {
  // `export/mermaid.rs` has the same rules, with their reasons.
  const syntax = /[;#<>&%$\ufb02\u00b6\u2028\u2029\p{Cc}]|(?<=wrap):|:(?! )/gu;
  /** @type {(text: string) => string} */
  const escaped = (text) => text.replaceAll(syntax, (letter) => `#${letter.charCodeAt(0)};`);
  const names = lifelinesOf(bands, run).map(nameOf);
  const all = [...new Set([names[0], names.at(-1)])].join();

  const statements = bands.flatMap(({ row, phrases }) => {
    const text = phrases.map((phrase) => escaped(phrase.text)).join("<br>");
    if (!row) return [`Note over ${all}: ${text}`];
    const arrows = messagesOf(row, run).map(({ message: { from, to, form }, isLost }) =>
      `${nameOf(from)}${isLost ? "-x" : "->>"}${nameOf(to)}: ${escaped(form.label)}`);
    const node = run.rows.get(row.lines[0])?.node ?? 0;
    const own = [...arrows, `Note over ${nameOf(node) || all}: ${row.number}. ${text}`];
    const colour = row.violation ? "213, 94, 0, 0.2" : row.mistake.length > 0 ? "240, 200, 0, 0.25" : "";
    return colour ? [`rect rgba(${colour})`, ...own, "end"] : own;
  });
  const head = [...names.map((name) => `participant ${name}`), `Note over ${all}: ${escaped(title)}`];
  return `sequenceDiagram\n${[...head, ...statements].map((line) => `    ${line}\n`).join("")}`;
}
