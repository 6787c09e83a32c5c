
// Reads what `transcript/src/packed.rs` writes.

const UTF8 = new TextDecoder();

/** The offsets within an event. */
const FIELD = {
  time: 0, step: 8, node: 12, kind: 16, peer: 20, label: 24, number: 28, detail: 32, length: 36, text: 40,
};
const SECTIONS = 4;
/** In characters. */
const EDITS_AT_ONCE = 1 << 16;

/** An event. A long run has a million of them, so most fields stay in the packed bytes until someone asks. */
class Row {
  /**
   * @param {{ data: DataView, header: Header }} source
   * @param {number} offset
   */
  constructor(source, offset) {
    this.source = source;
    this.offset = offset;
    this.kind = source.header.labels[this.field(FIELD.kind)];
    /** Its step and its message, which `Run` fills in. */
    this.at = 0;
    /** @type {Message | undefined} */
    this.message = undefined;
  }

  /** @param {number} field */
  field(field) {
    return this.source.data.getUint32(this.offset + field, true);
  }

  get time() { return this.source.data.getFloat64(this.offset + FIELD.time, true); }
  get step() { return this.field(FIELD.step); }
  get node() { return this.field(FIELD.node); }
  get peer() { return this.field(FIELD.peer); }
  get label() { return this.field(FIELD.label); }
  get number() { return this.field(FIELD.number); }
  get name() { return `${this.source.header.labels[this.label]}#${this.number}`; }
  get detail() { return this.source.header.details[this.field(FIELD.detail)]; }
  get end() { return this.offset + FIELD.text + this.field(FIELD.length); }

  get text() {
    return UTF8.decode(new Uint8Array(this.source.data.buffer, this.offset + FIELD.text, this.field(FIELD.length)));
  }
}

/** @type {readonly number[]} */
const NEVER = [];

/** A message, with the steps in which it was sent, has arrived, or could not be delivered. */
class Message {
  /** @param {Row} row */
  constructor(row) {
    this.row = row;
    this.sent = row.at;
    this.arrived = NEVER;
    this.failed = -1;
  }

  get from() { return this.row.node; }
  get to() { return this.row.peer; }
  get name() { return this.row.name; }
  get fate() { return String(this.row.detail[0]); }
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
    this.hasPicture = /"edit":"(?!role|health)/.test(text);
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
  const source = { data, header };
  /** @type {Row[]} */
  const rows = [];
  for (let offset = 0; offset < events.length; offset = rows[rows.length - 1].end) rows.push(new Row(source, offset));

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
 * Returns the number of events with which two runs begin alike. Such events have the same bytes.
 * @param {Run} one
 * @param {Run} other
 */
function commonRows(one, other) {
  const [ours, theirs] = [one, other].map(({ rows }) => rows[0].source.data);
  const end = Math.min(...[one, other].map(({ rows }) => rows[rows.length - 1].end));

  let same = 0;
  while (same + 4 <= end && ours.getInt32(same) === theirs.getInt32(same)) same += 4;
  while (same < end && ours.getUint8(same) === theirs.getUint8(same)) same++;
  return countWhile(one.rows.length, (row) => one.rows[row].end <= same);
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
