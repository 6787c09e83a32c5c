
/** The maximum numbers of things that are drawn at once. Of more messages, only some are drawn. */
const MOST = { messages: 3000, heads: 600, names: 80, facts: 500, requests: 60 };

/** The fates of messages that arrive, unless something happens to the link or the receiver. */
const ON_THEIR_WAY = new Set(["on-its-way", "twice", "again", "held-back"]);

/** Draws the part of the run that is in sight. */
function draw(diagram) {
  const { run } = diagram;
  const { context, width, height } = Diagram.prepare(diagram.canvas);
  diagram.arrange(width, height);
  const style = getComputedStyle(document.documentElement);
  const colour = (name) => style.getPropertyValue(`--${name}`).trim();
  const pen = { context, colour, diagram, run, lane: diagram.lane };
  context.font = "11px system-ui, sans-serif";
  context.textBaseline = "middle";
  context.save();
  context.beginPath();
  context.rect(diagram.lane.left - 6, 0, diagram.lane.width + 12, height);
  context.clip();
  drawCuts(pen);
  drawLanes(pen);
  drawOperations(pen);
  drawRequests(pen);
  drawMessages(pen);
  drawSteps(pen);
  drawCursor(pen, height);
  context.restore();
  drawNames(pen);
  drawAxis(pen);
  if (diagram.isActive) drawOverview(diagram, colour);
}

/** Returns where something that lasts is drawn, or `null` if it is out of sight. */
function extent({ diagram, lane }, start, end) {
  const from = diagram.x(diagram.places[start]);
  const to = end < 0 ? lane.left + lane.width + 8 : diagram.x(diagram.places[end]);
  if (to < lane.left - 8 || from > lane.left + lane.width + 8) return null;
  return [Math.max(from, lane.left - 8), Math.min(to, lane.left + lane.width + 8)];
}

/** Shades the smaller side of a partition, and the clients that it cuts off from a node. */
function drawCuts(pen) {
  const { context, run, lane, colour } = pen;
  context.fillStyle = colour("cut");
  const seen = new Set();
  for (const cut of run.cuts) {
    const [from, to] = extent(pen, cut.start, cut.end) ?? [0, 0];
    if (to <= from) continue;
    for (const node of cut.from.length <= cut.to.length ? cut.from : cut.to) {
      const key = `${node} ${Math.round(from)} ${Math.round(to)}`;
      if (seen.has(key)) continue;
      seen.add(key);
      context.fillRect(from, lane.node(node) - lane.nodeHeight, Math.max(to - from, 1), lane.nodeHeight * 2);
    }
  }
  for (const span of run.spans.filter((each) => each.clients)) {
    const [from, to] = extent(pen, span.start, span.end) ?? [0, 0];
    for (const client of span.clients.filter((each) => to > from && pen.diagram.clients.includes(each))) {
      context.fillRect(from, lane.client(client) - lane.clientHeight * 0.7, to - from, lane.clientHeight * 1.4);
    }
  }
}

/** Draws the lane of each node in the colour of its role, and dashed while it is down. */
function drawLanes(pen) {
  const { context, diagram, run, lane, colour } = pen;
  for (let node = 1; node <= run.nodes; node++) {
    const y = lane.node(node);
    const line = (from, to) => {
      context.beginPath();
      context.moveTo(from, y);
      context.lineTo(to, y);
      context.stroke();
    };
    context.lineWidth = 4;
    run.roles[node].forEach(({ role, start }, place, roles) => {
      const part = extent(pen, place === 0 ? 0 : start, roles[place + 1]?.start ?? -1);
      context.strokeStyle = colour(role ? diagram.colourOf(role) : "follower");
      if (part) line(...part);
      context.fillStyle = colour("soft");
      if (part && part[1] - part[0] > role.length * 7) context.fillText(role, part[0] + 6, y - 9);
    });
    for (const span of run.spans.filter((each) => each.node === node)) {
      const part = extent(pen, span.start, span.end);
      if (!part) continue;
      if (span.text === "down") {
        context.lineWidth = 6;
        context.strokeStyle = colour("back");
        line(...part);
        context.lineWidth = 2;
        context.strokeStyle = colour("soft");
        context.setLineDash([5, 4]);
        line(...part);
        context.setLineDash([]);
        context.lineWidth = 4;
      } else {
        context.strokeStyle = colour("candidate");
        context.lineWidth = 1;
        context.strokeRect(part[0], y - 6, Math.max(part[1] - part[0], 1), 12);
        context.fillStyle = colour("soft");
        if (part[1] - part[0] > 60) context.fillText(span.text, part[0] + 3, y + 14);
        context.lineWidth = 4;
      }
    }
  }
}

/** Draws each operation as a bar in the lane of its client, with the moment at which it may have taken effect. */
function drawOperations(pen) {
  const { context, diagram, run, lane, colour } = pen;
  const colours = { answer: "follower", refuse: "soft", "give-up": "lost" };
  const drawn = [];
  for (const operation of run.operations.values()) {
    const part = extent(pen, operation.begun, operation.ended);
    // Of several operations within a pixel, only the first is drawn.
    const isUsual = operation.outcome === "answer" && !operation.isConflicting;
    if (!part || (part[1] <= drawn[operation.client] && isUsual)) continue;
    drawn[operation.client] = Math.ceil(part[1]);
    const [y, height, length] = [lane.client(operation.client), lane.clientHeight, Math.max(part[1] - part[0], 1)];
    context.fillStyle = colour(colours[operation.outcome] ?? "line");
    context.globalAlpha = 0.55;
    context.fillRect(part[0], y - height / 2, length, height);
    context.globalAlpha = 1;
    if (operation.isConflicting) {
      context.strokeStyle = colour("bad");
      context.lineWidth = 2;
      context.strokeRect(part[0], y - height / 2, length, height);
    }
    context.fillStyle = colour("text");
    const sign = { refuse: "×", "give-up": "?" }[operation.outcome];
    if (sign) context.fillText(sign, part[1] - 7, y);
    const { moment, text } = operation;
    if (height > 9 && length > text.length * 6.2) context.fillText(text, part[0] + 5, y);
    if (moment && length > 8) {
      // Several operations can take effect after the same call, one after the other.
      const x = Math.min(diagram.x(diagram.places[moment.at]) + 1 + moment.place * 3, part[1] - 2);
      context.fillRect(x, y - height / 2 - 1, 2, height + 2);
    }
  }
}

/** Draws requests and replies between clients and nodes. An arrow for a later attempt is dotted. */
function drawRequests({ context, diagram, run, lane, colour }) {
  const inSight = (at) => diagram.places[at] >= diagram.left && diagram.places[at] <= diagram.right;
  const seen = [...run.operations.values()].filter((each) =>
    inSight(each.begun) || (each.ended >= 0 && inSight(each.ended)) || each.attempts.some(inSight));
  if (seen.length > MOST.requests) return;
  context.strokeStyle = colour("follower");
  context.lineWidth = 1;
  const edge = (client) => lane.client(client) + lane.clientHeight / 2;
  const point = (at) => [diagram.x(diagram.places[at]), lane.node(run.steps[at].node)];
  for (const operation of seen) {
    operation.attempts.forEach((at, attempt) => {
      const [x, y] = point(at);
      // The run does not say when the client tried again.
      const start = attempt === 0 ? diagram.x(diagram.places[operation.begun]) : x - 14;
      context.setLineDash(attempt > 0 ? [2, 3] : []);
      arrow(context, [start, edge(operation.client)], [x, y], true);
    });
    context.setLineDash([]);
    if (operation.outcome !== "answer" || operation.replied === undefined) continue;
    const end = [diagram.x(diagram.places[operation.ended]), edge(operation.client)];
    arrow(context, point(operation.replied), end, true);
  }
}

/** Returns the messages to draw: those of the selected step, and as many others in sight as can be drawn quickly. */
function messagesInSight({ run, starts, ends, left, right, selected }) {
  let count = 0;
  for (let place = 0; place < starts.length; place++) count += starts[place] <= right && ends[place] >= left;
  const every = Math.max(1, Math.ceil(count / MOST.messages));
  const own = new Set(run.rowsOf(selected).map((row) => run.messageOf(row)).filter((message) => message));
  const others = [];
  for (let place = 0, seen = 0; place < starts.length; place++) {
    if (starts[place] > right || ends[place] < left || seen++ % every !== 0) continue;
    if (!own.has(run.messages[place])) others.push(run.messages[place]);
  }
  return { own, others, count };
}

/** Draws messages as arrows. A lost one ends halfway with a cross. */
function drawMessages(pen) {
  const { context, diagram, run, lane, colour } = pen;
  const { own, others, count } = messagesInSight(diagram);
  const { marks } = diagram;
  const usual = count > 1000 ? 0.25 : 0.7;
  const names = [];
  for (const message of others.concat(...own)) {
    const isSelected = own.has(message);
    const isRelated = !marks || (marks[message.sent] && message.arrived.some((at) => marks[at]));
    context.globalAlpha = isSelected ? 1 : isRelated ? usual : 0.08;
    context.lineWidth = isSelected ? 2 : 1;
    const [x, y] = [diagram.x(diagram.places[message.sent]), lane.node(message.from)];
    const target = lane.node(message.to);
    const isUnderWay = message.failed < 0 && ON_THEIR_WAY.has(message.fate);
    const isLost = message.arrived.length === 0 && !isUnderWay;
    context.strokeStyle = colour(isLost ? "lost" : isSelected ? "text" : "message");
    message.arrived.forEach((at, copy) => {
      const end = diagram.x(diagram.places[at]);
      context.setLineDash(copy > 0 ? [2, 3] : []);
      const isHeld = message.fate === "held-back" || (message.fate === "again" && copy > 0);
      // The network keeps a message for a long time, and then delivers it.
      const bend = [x + (end - x) * 0.8, y + (target - y) * 0.15];
      if (isHeld) arrow(context, [x, y], bend, false);
      arrow(context, isHeld ? bend : [x, y], [end, target], count < MOST.heads);
      context.setLineDash([]);
    });
    const length = Math.abs(target - y);
    if (message.arrived.length === 0 && isUnderWay) {
      // The run ended before it arrived.
      context.setLineDash([4, 4]);
      arrow(context, [x, y], [x + 16, y + (target - y) * 0.3], false);
      context.setLineDash([]);
    }
    if (isLost) {
      const end = message.failed < 0 ? x + Math.min(length * 0.2, 24) : diagram.x(diagram.places[message.failed]);
      const [toX, toY] = [(x + end) / 2, (y + target) / 2];
      arrow(context, [x, y], [toX, toY], false);
      cross(context, toX, toY);
    }
    if (count < MOST.names || isSelected) {
      const end = message.arrived.length > 0 ? diagram.x(diagram.places[message.arrived[0]]) : x;
      const at = [x + (end - x) * 0.35 + 4, y + (target - y) * 0.35];
      names.push({ text: message.name.split("#")[0], at, isSelected });
    }
  }
  drawMessageNames(pen, names);
}

/** Writes the names of messages, those of the selected step first. A name that would cover another one is left out. */
function drawMessageNames({ context, colour, lane }, names) {
  context.globalAlpha = 1;
  const written = [];
  for (const { text, at, isSelected } of names.sort((one, other) => other.isSelected - one.isSelected)) {
    const [width, edge] = [context.measureText(text).width, lane.left + lane.width];
    // A name that begins in sight moves left until all of it is.
    const [x, y] = [at[0] < edge ? Math.min(at[0], edge - width) : at[0], at[1]];
    const end = x + width;
    if (written.some((name) => Math.abs(name.y - y) < 11 && name.x < end + 4 && x < name.end + 4)) continue;
    written.push({ x, y, end });
    context.fillStyle = colour(isSelected ? "text" : "soft");
    context.fillText(text, x, y);
  }
}

function arrow(context, [x, y], [toX, toY], hasHead) {
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(toX, toY);
  if (hasHead) {
    const angle = Math.atan2(toY - y, toX - x);
    for (const side of [-0.4, 0.4]) {
      context.moveTo(toX, toY);
      context.lineTo(toX - 8 * Math.cos(angle + side), toY - 8 * Math.sin(angle + side));
    }
  }
  context.stroke();
}

function cross(context, x, y) {
  context.beginPath();
  for (const side of [-4, 4]) {
    context.moveTo(x - 4, y - side);
    context.lineTo(x + 4, y + side);
  }
  context.stroke();
}

/** Marks facts with diamonds, disk syncs with squares, changed clocks, and the steps that explain the violation. */
function drawSteps(pen) {
  const { context, diagram, run, lane, colour } = pen;
  const [first, last] = [diagram.stepFrom(diagram.left), diagram.stepFrom(diagram.right)];
  for (let at = first; at < last && last - first < MOST.facts; at++) {
    const step = run.steps[at];
    if (!step.node) continue;
    const [x, y] = [diagram.x(diagram.places[at]), lane.node(step.node)];
    const { kind, text } = run.rows.get(step.first);
    context.fillStyle = colour(kind === "sync" ? "soft" : "lost");
    if (kind === "sync") context.fillRect(x - 2, y + 6, 4, 4);
    if (kind === "clock") context.fillText("clock", x + 3, y - 12);
    if (kind === "disk") context.fillText(text.includes("empty") ? "empty disk" : "corrupted", x + 3, y - 12);
    if (kind === "settings") context.fillText("new settings", x + 3, y + 12);
    if (!run.rowsOf(at).some((row) => row.kind === "fact")) continue;
    context.fillStyle = colour("leader");
    context.beginPath();
    [[0, -6], [5, 0], [0, 6], [-5, 0]].forEach(([right, down]) => context.lineTo(x + right, y + down));
    context.fill();
  }
  context.strokeStyle = colour("bad");
  context.lineWidth = 2;
  for (const at of run.why.filter((step) => step >= first && step < last && run.steps[step].node)) {
    context.beginPath();
    context.arc(diagram.x(diagram.places[at]), lane.node(run.steps[at].node), 8, 0, 7);
    context.stroke();
    context.fillStyle = colour("bad");
    if (run.told.get(at)?.bugs.length > 0) context.fill();
  }
}

/** Draws lines at the selected step and at the violation. */
function drawCursor({ context, diagram, run, lane, colour }, height) {
  const line = (at, name, width) => {
    const x = diagram.x(diagram.places[at]);
    context.strokeStyle = colour(name);
    context.lineWidth = width;
    context.beginPath();
    context.moveTo(x, 12);
    context.lineTo(x, height - 14);
    context.stroke();
    return x;
  };
  if (run.violation) {
    const x = line(run.violation.at, "bad", 1);
    context.fillStyle = colour("bad");
    context.textAlign = x > lane.left + lane.width / 2 ? "right" : "left";
    context.fillText(` ✖ ${run.violation.text.split(":")[0]} `, x, 7);
    context.textAlign = "left";
  }
  if (diagram.parting > 0 && diagram.parting < run.steps.length) {
    const x = line(diagram.parting, "other-2", 2);
    context.fillStyle = colour("other-2");
    context.fillText("the runs differ from here on", x + 4, height - 22);
  }
  const x = line(diagram.selected, "text", 1);
  const { node } = run.steps[diagram.selected];
  if (!node) return;
  context.beginPath();
  context.arc(x, lane.node(node), 5, 0, 7);
  context.fillStyle = colour("text");
  context.fill();
}

function drawNames({ context, diagram, run, lane, colour }) {
  context.fillStyle = colour("text");
  context.font = "600 12px system-ui, sans-serif";
  for (let node = 1; node <= run.nodes; node++) context.fillText(`n${node}`, 8, lane.node(node));
  context.font = "11px system-ui, sans-serif";
  context.fillStyle = colour("soft");
  for (const [node, name] of Object.entries(run.about.aliases ?? {})) {
    context.fillText(name, 8, lane.node(Number(node.slice(1))) + 12);
  }
  if (lane.clientHeight <= 7) return;
  for (const client of diagram.clients) context.fillText(run.about.client + client, 8, lane.client(client));
}

function drawAxis({ context, diagram, lane, colour }) {
  const width = diagram.right - diagram.left;
  const power = 10 ** Math.floor(Math.log10(width / (lane.width / 110)));
  const unit = [1, 2, 5, 10].map((times) => times * power).find((each) => (each / width) * lane.width > 80) ?? width;
  const digits = Math.max(0, -Math.floor(Math.log10(unit)));
  context.fillStyle = colour("soft");
  for (let tick = Math.ceil(diagram.left / unit); tick * unit <= diagram.right; tick++) {
    const x = diagram.x(tick * unit);
    context.fillRect(x, lane.bottom, 1, 4);
    if (diagram.byStep && unit < 1) continue;
    const step = diagram.run.steps[Math.min(Math.max(tick * unit, 0), diagram.run.steps.length - 1)];
    const text = diagram.byStep ? `${diagram.run.about.step} ${step.number}` : `${(tick * unit).toFixed(digits)} s`;
    if (tick >= 0) context.fillText(text, x + 3, lane.bottom + 7);
  }
}

/** Draws the whole run below the diagram, and marks the part in sight. */
function drawOverview(diagram, colour) {
  const { context, width, height } = Diagram.prepare(diagram.overview);
  // The run stays the same while the user moves, so it is drawn only once for each size and theme.
  const key = [width, height, diagram.byStep, diagram.hits.length, colour("back")].join();
  if (diagram.pictured?.key !== key) {
    const picture = document.createElement("canvas");
    [picture.width, picture.height] = [diagram.overview.width, diagram.overview.height];
    const pen = picture.getContext("2d");
    pen.setTransform(context.getTransform());
    drawWhole(diagram, colour, pen, [width, height]);
    diagram.pictured = { key, picture };
  }
  context.drawImage(diagram.pictured.picture, 0, 0, width, height);
  const x = (place) => ((place - diagram.whole[0]) / (diagram.whole[1] - diagram.whole[0])) * width;
  context.strokeStyle = colour("text");
  context.lineWidth = 1.5;
  context.strokeRect(x(diagram.left) + 1, 1, Math.max(3, x(diagram.right) - x(diagram.left) - 2), height - 2);
}

/** Draws how much happens over the whole run, with partitions, crashes, the lines found and the violation. */
function drawWhole({ run, places, whole, hits }, colour, context, [width, height]) {
  const x = (place) => ((place - whole[0]) / (whole[1] - whole[0])) * width;
  const counts = new Uint32Array(Math.ceil(width) + 1);
  places.forEach((place) => counts[Math.floor(x(place))]++);
  const most = counts.reduce((one, other) => Math.max(one, other), 1);
  context.fillStyle = colour("message");
  counts.forEach((count, column) => {
    const part = count === 0 ? 0 : Math.max(1, (count / most) * (height - 12));
    context.fillRect(column, height - part, 1, part);
  });
  const mark = (at, end, name, top) => {
    context.fillStyle = colour(name);
    context.fillRect(x(places[at]), top, Math.max(1, (end < 0 ? width : x(places[end])) - x(places[at])), 4);
  };
  run.cuts.forEach((cut) => mark(cut.start, cut.end, "lost", 0));
  run.spans.forEach((span) => mark(span.start, span.end, "soft", 5));
  hits.forEach((at) => mark(at, at, "other-2", 10));
  if (run.violation) {
    context.fillStyle = colour("bad");
    context.fillRect(x(places[run.violation.at]) - 1, 0, 2, height);
  }
}
