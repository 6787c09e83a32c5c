
// Reads what `transcript/src/packed.rs` writes.

const SECTIONS = 4;
/** In characters. */
const EDITS_AT_ONCE = 1 << 16;

/** @type {readonly number[]} */
const NEVER = [];

/** A message, with the steps in which it was sent, has arrived, or could not be delivered. */
class Message {
  /** @param {Row} row */
  constructor(row) {
    this.form = row.form;
    this.number = row.number;
    this.sent = row.at;
    this.arrived = NEVER;
    this.failed = -1;
  }

  get from() { return this.form.node; }
  get to() { return this.form.peer; }
  get name() { return `${this.form.label}#${this.number}`; }
  get fate() { return String(this.form.detail[0]); }
  /** The last step in which it arrives or cannot be delivered, or -1. */
  get end() { return Math.max(this.failed, this.arrived.at(-1) ?? -1); }
}

/** An operation of a client, with the steps of its start, its attempts and its end. */
class Operation {
  ended = -1;
  /** @type {number[]} */
  attempts = [];
  /** @type {number | undefined} */
  replied;
  /** @type {Row | undefined} */
  last;

  /** @param {Row} first */
  constructor(first) {
    this.first = first;
    this.begun = first.at;
    this.request = first.name;
    /** The number of the client in `c2#17`, or of the process in `p2#17`. */
    this.client = Number(first.form.label.slice(1));
  }

  get text() { return this.first.text.replace(/^c\d+ begins |(?<=^c\S+) asks(?=:)/, ""); }
  get outcome() { return this.last?.kind === "reply" ? "answer" : this.last?.kind; }
  get result() { return this.last?.text; }
}

/** The edits of a picture, each after the number of earlier events. They are parsed as the run reaches them. */
class Edits {
  /** @type {[line: number, edit: Edit][]} */
  parsed = [];

  /**
   * @param {string} text
   * @param {number} [stillAt] In a still, every step has the picture after so many events of the whole run.
   */
  constructor(text, stillAt) {
    this.unparsed = text;
    this.stillAt = stillAt;

    // Within a string of JSON, these quotes would be escaped.
    this.hasPicture = /"edit":"(?!role|health|timer|votes|answer)/.test(text);
    /** @type {[line: number, edit: Edit][]} */
    const roles = JSON.parse(`[${text.match(/\[\d+,\{"edit":"role"[^\n]*\]/g) ?? ""}]`);
    this.roles = stillAt === undefined ? roles : roles.filter(([line]) => line <= stillAt).map(([, edit]) => [0, edit]);
  }

  /** @param {number} events */
  countAfter(events) {
    const { parsed, stillAt: limit = events } = this;
    while (this.unparsed !== "" && (parsed.at(-1)?.[0] ?? 0) <= limit) {
      const end = this.unparsed.indexOf(",\n", EDITS_AT_ONCE);
      parsed.push(...JSON.parse(`[${end < 0 ? this.unparsed : this.unparsed.slice(0, end)}]`));
      this.unparsed = end < 0 ? "" : this.unparsed.slice(end + 2);
    }
    return countWhile(parsed.length, (place) => parsed[place][0] <= limit);
  }
}

/**
 * @param {ArrayBuffer} packed
 * @returns {Unpacked}
 */
function unpack(packed) {
  const data = new DataView(packed);
  let start = 0;
  const [events, states, edits, json] = Array.from({ length: SECTIONS }, (_, section) => {
    const length = data.getUint32(packed.byteLength - 4 * (SECTIONS - section), true);
    start += length;
    return new Uint8Array(packed, start - length, length);
  });

  /** @type {Header} */
  const header = JSON.parse(UTF8.decode(json));
  const rows = new Rows(new DataView(packed, 0, events.length));
  const views = readViews(UTF8.decode(states));
  return { ...header, rows, views, edits: new Edits(UTF8.decode(edits), header.lines_before ?? undefined) };
}

/**
 * @param {string} text
 * @returns {Unpacked["views"]}
 */
function* readViews(text) {
  for (let start = 0, end; (end = text.indexOf("\n", start)) >= 0; start = end + 1) {
    const first = text.indexOf(" ", start);
    const second = text.indexOf(" ", first + 1);
    const [line, node] = [Number(text.slice(start, first)), Number(text.slice(first + 1, second))];
    yield { line, node, view: text.slice(second + 1, end) };
  }
}

/**
 * Counts the indexes for which a condition holds, by bisection. They must be the first ones.
 * @param {number} length
 * @param {(index: number) => boolean} holds
 */
function countWhile(length, holds) {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
