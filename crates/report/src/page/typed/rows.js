
// Reads the events that `transcript/src/packed.rs` writes. A long run has a million of them, so they stay packed, and
// a `Row` exists only while someone uses it.

const UTF8 = new TextDecoder();

/** The offsets within an event. */
const FIELD = { time: 0, step: 8, number: 12, form: 16, distance: 20, end: 24 };

/** Events within a step. Every other event begins a new one. */
const WITHIN = new Set(["write", "send", "reply", "fact", "choose", "log", "change", "found", "violation"]);

/** An event. */
class Row {
  /**
   * @param {Rows} rows
   * @param {number} index
   */
  constructor(rows, index) {
    this.rows = rows;
    this.index = index;
    this.offset = rows.offsets[index];
    this.form = rows.forms[rows.word(this.offset + FIELD.form)];
  }

  /** The index of its step. */
  get at() { return this.rows.stepOf[this.index]; }
  get time() { return this.rows.data.getFloat64(this.offset + FIELD.time, true); }
  get step() { return this.rows.word(this.offset + FIELD.step); }
  get number() { return this.rows.word(this.offset + FIELD.number); }
  get kind() { return this.form.kind; }
  get node() { return this.form.node; }
  get peer() { return this.form.peer; }
  get detail() { return this.form.detail; }
  get name() { return `${this.form.label}#${this.number}`; }

  get text() {
    const { rows, offset, form } = this;
    const own = form.first === this.index ? rows.afterString(offset + FIELD.end) : offset + FIELD.end;
    const distance = rows.word(offset + FIELD.distance);

    const text = rows.string(distance === 0 ? own : offset - distance);
    return form.head === null ? text : form.head + this.name + text;
  }
}

/** All events of a run. */
class Rows {
  length = 0;
  /** @type {Form[]} */
  forms = [];

  /** @param {DataView} data The first section of a packed run. */
  constructor(data) {
    const most = Math.floor(data.byteLength / FIELD.end);
    this.data = data;
    /** Where each event begins, and where the last one ends. */
    this.offsets = new Uint32Array(most + 1);
    this.stepOf = new Int32Array(most);

    for (let start = 0, at = -1; start < data.byteLength; start = this.offsets[this.length]) {
      const form = this.word(start + FIELD.form);
      let end = start + FIELD.end;
      if (form === this.forms.length) {
        this.addForm(this.string(end));
        end = this.afterString(end);
      }
      if (this.word(start + FIELD.distance) === 0) end = this.afterString(end);

      if (this.forms[form].beginsStep || at < 0) at++;
      this.stepOf[this.length++] = at;
      this.offsets[this.length] = end;
    }
  }

  /** @param {string} json */
  addForm(json) {
    const [kind, node, peer, label, detail, head] = JSON.parse(json);
    const beginsStep = !WITHIN.has(kind);
    this.forms.push({ kind, node, peer, label, detail, head, beginsStep, first: this.length, messages: undefined });
  }

  /** @param {number} offset */
  word(offset) {
    return this.data.getUint32(offset, true);
  }

  /** @param {number} offset */
  string(offset) {
    return UTF8.decode(new Uint8Array(this.data.buffer, offset + 4, this.word(offset)));
  }

  /** @param {number} offset */
  afterString(offset) {
    return offset + 4 + this.word(offset);
  }

  /** @param {number} index */
  get(index) {
    return index < this.length ? new Row(this, index) : undefined;
  }

  /** @param {(row: Row) => void} visit */
  forEach(visit) {
    for (let index = 0; index < this.length; index++) visit(new Row(this, index));
  }

  /**
   * Returns the number of events with which two runs begin alike. Such events have the same bytes.
   * @param {Rows} other
   */
  countCommon({ data: theirs }) {
    const ours = this.data;
    const end = Math.min(ours.byteLength, theirs.byteLength);

    let same = 0;
    while (same + 4 <= end && ours.getInt32(same) === theirs.getInt32(same)) same += 4;
    while (same < end && ours.getUint8(same) === theirs.getUint8(same)) same++;
    return countWhile(this.length, (index) => this.offsets[index + 1] <= same);
  }
}
