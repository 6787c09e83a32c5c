
/** Draws the latency of each operation over the whole run, and below it how many ended in each part of the time. */
function drawLatency({ run }) {
  const canvas = byId("latency");
  const operations = [...run.operations.values()].filter((each) => each.ended >= 0);
  // Some recorded histories have no times.
  const isHidden = operations.length < 2 || run.about.isTimed === false;
  byId("latency-section").hidden = isHidden;
  if (!byId("latency-section").open || isHidden) return;
  const style = getComputedStyle(document.documentElement);
  const palette = {};
  const colour = (name) => (palette[name] ??= style.getPropertyValue(`--${name}`).trim());
  const { context, width, height } = Diagram.prepare(canvas);
  context.font = "11px system-ui, sans-serif";
  const last = run.steps[run.steps.length - 1].time || 1;
  const x = (at) => 44 + (run.steps[at].time / last) * (width - 48);
  const band = (start, end, name) => {
    context.fillStyle = colour(name);
    context.fillRect(x(start), 0, Math.max(1, (end < 0 ? width : x(end)) - x(start)), height - 14);
  };
  run.cuts.forEach((cut) => band(cut.start, cut.end, "cut"));
  run.spans.forEach((span) => band(span.start, span.end, "cut"));
  const latency = (each) => Math.max(run.steps[each.ended].time - run.steps[each.begun].time, 1);
  const times = operations.map(latency);
  const [least, most] = [Math.min, Math.max].map((pick) => Math.log10(times.reduce((one, other) => pick(one, other))));
  const [low, high] = [Math.floor(least), Math.max(Math.ceil(most), Math.floor(least) + 1)];
  const bottom = height * 0.68;
  const y = (time) => bottom - ((Math.log10(time) - low) / (high - low)) * (bottom - 10);
  context.fillStyle = colour("soft");
  for (let power = low; power <= high; power++) {
    context.fillRect(44, y(10 ** power), width, 0.5);
    context.fillText(spanOf(10 ** power), 2, y(10 ** power) + 3);
  }
  const colours = { answer: "follower", refuse: "soft", "give-up": "lost" };
  const columns = Math.max(1, Math.floor((width - 48) / 6));
  const counts = new Uint32Array(columns + 1);
  operations.forEach((each, place) => {
    context.fillStyle = colour(each.isConflicting ? "bad" : colours[each.outcome]);
    const sign = each.isConflicting ? "!" : { refuse: "×", "give-up": "?" }[each.outcome];
    if (sign) context.fillText(sign, x(each.ended) - 3, y(times[place]) + 3);
    else context.fillRect(x(each.ended) - 1, y(times[place]) - 1, 3, 3);
    if (each.outcome === "answer") counts[Math.floor((run.steps[each.ended].time / last) * columns)]++;
  });
  const peak = counts.reduce((one, other) => Math.max(one, other), 1);
  context.fillStyle = colour("follower");
  counts.forEach((count, column) => {
    const part = (count / peak) * (height - bottom - 24);
    context.fillRect(44 + column * 6, height - 14 - part, 5, part);
  });
  context.fillStyle = colour("soft");
  const rate = peak / (last / 1e9 / columns);
  context.fillText(`${rate < 10 ? rate.toFixed(1) : Math.round(rate)}/s`, 2, bottom + 18);
  context.fillText("0 s", 44, height - 2);
  context.textAlign = "right";
  context.fillText(spanOf(last), width - 4, height - 2);
  context.textAlign = "left";
  // Where the user clicks, the operation that ended at about this time is selected.
  canvas.onclick = (event) => {
    const off = (each, place) => Math.hypot(x(each.ended) - event.offsetX, y(times[place]) - event.offsetY);
    const distances = operations.map(off);
    const nearest = distances.indexOf(distances.reduce((one, other) => Math.min(one, other)));
    window.app.select(operations[nearest].begun);
  };
}

/** Writes a time in the largest fitting unit, such as `20 ms`. */
function spanOf(time) {
  const [size, unit] = [[1e9, "s"], [1e6, "ms"], [1e3, "µs"], [1, "ns"]].find(([each]) => time >= each) ?? [1, "ns"];
  return `${Number((time / size).toPrecision(3))} ${unit}`;
}
