"use strict";

/**
 * A recorded run. A step is known by its place in `steps`, because clients also act between the numbered steps.
 */
class Run {
  constructor(data) {
    /** The scenario, seed and verdict. Histories call their clients and steps `p` and `line`. */
    this.about = { client: "c", step: "step", ...data.run };
    this.nodes = data.run.nodes;
    this.rows = data.rows;
    this.edits = data.edits;
    this.story = data.story;
    /** Each step: its first row, the row after its last one, its time, number and node. */
    this.steps = [];
    /** Messages with sender, receiver, name, fate, the step that sent them, and the steps in which they arrived. */
    this.messages = [];
    /** Operations of clients, with the steps of their start and end. */
    this.operations = new Map();
    /** For each node, the steps after which its state was new, and the state as JSON. */
    this.states = Array.from({ length: this.nodes + 1 }, () => []);
    /** For each node, its roles with the steps at which they began. */
    this.roles = Array.from({ length: this.nodes + 1 }, () => []);
    /** Times in which a node was down, or a fault affected it. */
    this.spans = [];
    /** Links that were cut. */
    this.cuts = [];
    /** The lines that programs have logged. */
    this.logs = [];
    /** The messages of each kind on each link. */
    this.sent = new Map();
    this.rows.forEach((row) => this.addRow(row));
    const stepBefore = (line) => this.rows.stepOf[Math.max(line, 1) - 1];
    const drawn = data.edits.roles;
    for (const { line, node, view } of data.views) {
      const step = stepBefore(line);
      this.states[node].push({ step, view });
      if (drawn.length === 0) this.addRole(node, /"role":"([^"]*)"/.exec(view)?.[1] ?? "", step);
    }
    drawn.forEach(([line, { node, text }]) => this.addRole(Number(node.slice(1)), text, stepBefore(line)));
    this.why = [];
    /** The words for those steps, with their mistakes. */
    this.told = new Map();
    this.linkSteps();
    if (data.why) this.explain(data);
  }

  /** Returns the step with which the run has failed, if it has. */
  get failedAt() {
    return this.violation?.at ?? this.rows.stepOf[this.failure?.last];
  }

  addRole(node, role, start) {
    const roles = this.roles[node] ?? [];
    if (roles[roles.length - 1]?.role !== role) roles.push({ role, start });
  }

  /** Adds what takes long to compute. In `play`, it comes after the run. */
  explain(data) {
    this.isExplained = true;
    this.why = [...new Set(data.why.map((line) => this.rows.stepOf[line]))];
    this.failure = data.failure;
    const rows = data.failure?.steps.rows ?? [];
    this.told = new Map(rows.flatMap((row) => row.lines.map((line) => [this.rows.stepOf[line], row])));
    data.moments.forEach(([request, after]) => this.addMoment(request, after));
    data.conflicting.forEach((request) => { this.operations.get(request).isConflicting = true; });
  }

  /** Returns the messages with the same kind and link as that of an event, by their numbers. */
  messagesLike({ form }) {
    if (!form.messages) {
      const key = [form.label, ...(form.kind === "send" ? [form.node, form.peer] : [form.peer, form.node])].join();
      form.messages = this.sent.get(key) ?? this.sent.set(key, [undefined]).get(key);
    }
    return form.messages;
  }

  /** Returns the message that an event sends or receives, if any. */
  messageOf(row) {
    return row.form.messages?.[row.number];
  }

  /** Notes that an operation may have taken effect just after another one began. */
  addMoment(request, after) {
    const begun = this.operations.get(after).begun;
    this.moments ??= new Map();
    const place = this.moments.get(begun) ?? 0;
    this.moments.set(begun, place + 1);
    this.operations.get(request).moment = { at: begun, place };
  }

  addRow(row) {
    const place = row.index;
    if (row.at === this.steps.length) {
      this.steps.push({ first: place, end: place, time: row.time, number: row.step, node: row.node, cause: -1 });
    }
    const step = this.steps[row.at];
    step.end = place + 1;
    switch (row.kind) {
      case "send": {
        const message = new Message(row);
        this.messages.push(message);
        this.messagesLike(row)[row.number] = message;
        break;
      }
      case "deliver":
      case "undelivered": {
        const message = this.messagesLike(row)[row.number];
        if (!message) break;
        if (row.kind === "undelivered") message.failed = row.at;
        else message.arrived = message.arrived === NEVER ? [row.at] : [...message.arrived, row.at];
        step.cause = message.sent;
        break;
      }
      case "begin":
        this.operations.set(row.name, new Operation(row));
        break;
      case "request": {
        // In a schedule, an operation can begin with its arrival at a node.
        if (!this.operations.has(row.name)) this.operations.set(row.name, new Operation(row));
        const operation = this.operations.get(row.name);
        step.cause = operation.begun < row.at ? operation.begun : -1;
        operation.attempts.push(row.at);
        break;
      }
      case "reply": {
        const operation = this.operations.get(row.name);
        if (operation && (row.detail[0] || operation.replied === undefined)) operation.replied = row.at;
        // Such an operation also ends with its reply.
        if (operation?.first.kind === "request" && row.detail[0] && operation.ended < 0) {
          Object.assign(operation, { ended: row.at, last: row });
        }
        break;
      }
      case "answer":
      case "refuse":
      case "give-up": {
        const operation = this.operations.get(row.name);
        if (operation) Object.assign(operation, { ended: row.at, last: row });
        step.cause = operation?.replied ?? operation?.begun ?? -1;
        break;
      }
      case "log":
        if (row.text.startsWith("logs: ")) this.logs.push(row);
        break;
      case "violation":
        this.violation = row;
        break;
      case "crash":
      case "start":
      case "fault":
      case "links":
        this.addFault(row);
    }
  }

  addFault(row) {
    const close = (text) => {
      const open = this.spans.findLast((span) => span.node === row.node && span.text === text && span.end < 0);
      if (open) open.end = row.at;
    };
    const change = /^(.*) (begins|ends)$/.exec(row.text);
    if (row.kind === "crash") this.spans.push({ node: row.node, text: "down", start: row.at, end: -1 });
    else if (row.kind === "start") close("down");
    else if (row.kind === "links") {
      const [healed, from, to] = row.detail;
      const same = (cut) => cut.end < 0 && `${cut.from}>${cut.to}` === `${from}>${to}`;
      if (healed) this.cuts.filter(same).slice(0, 1).forEach((cut) => { cut.end = row.at; });
      else this.cuts.push({ from, to, start: row.at, end: -1 });
    } else if (change?.[2] === "begins") {
      const clients = row.text.startsWith("partition") ? row.text.match(/(?<=\bc)\d+/g)?.map(Number) : undefined;
      this.spans.push({ node: row.node, text: change[1], start: row.at, end: -1, clients });
    } else if (change) close(change[1]);
  }

  /** Links each step to the previous and the next one of the same node or client. */
  linkSteps() {
    const last = new Map();
    const clientOf = ({ form }) => (/^(begin|answer|refuse|give-up)$/.test(form.kind) ? form.label : "");
    this.before = new Int32Array(this.steps.length).fill(-1);
    this.after = new Int32Array(this.steps.length).fill(-1);
    this.steps.forEach((step, at) => {
      const who = step.node || clientOf(this.rows.get(step.first));
      if (who && last.has(who)) {
        this.before[at] = last.get(who);
        this.after[last.get(who)] = at;
      }
      if (who) last.set(who, at);
    });
  }

  rowsOf(at) {
    const { first, end } = this.steps[at];
    return Array.from({ length: end - first }, (_, place) => this.rows.get(first + place));
  }

  /** Returns the first step with this number. */
  stepNumbered(number) {
    const at = this.steps.findIndex((step) => step.number >= number);
    return at < 0 ? this.steps.length - 1 : at;
  }

  /** Returns the state of a node after a step: `null` while it is down, `undefined` before its start. */
  stateAfter(node, at) {
    const isDown = (span) => span.node === node && span.text === "down" && span.start <= at;
    if (this.spans.some((span) => isDown(span) && (span.end < 0 || span.end > at))) return null;
    // The other run of a comparison can have more nodes.
    const states = this.states[node] ?? [];
    let [low, high] = [0, states.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (states[middle].step <= at) low = middle + 1;
      else high = middle;
    }
    return low > 0 ? JSON.parse(states[low - 1].view) : undefined;
  }

  /** Marks the steps that may have influenced this one, and those that it may have influenced. */
  relatedTo(at) {
    const marks = new Uint8Array(this.steps.length);
    marks[at] = 1;
    for (let step = at; step >= 0; step--) {
      if (!marks[step]) continue;
      if (this.before[step] >= 0) marks[this.before[step]] = 1;
      if (this.steps[step].cause >= 0) marks[this.steps[step].cause] = 1;
    }
    const later = new Uint8Array(this.steps.length);
    later[at] = 1;
    for (let step = at + 1; step < later.length; step++) {
      const { cause } = this.steps[step];
      if ((this.before[step] >= 0 && later[this.before[step]]) || (cause >= 0 && later[cause])) {
        later[step] = 1;
        marks[step] = 1;
      }
    }
    return marks;
  }
}
