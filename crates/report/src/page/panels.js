
/** Creates an element. All text of a run goes through `textContent`, so it can never become HTML. */
function element(tag, text = "", name = "") {
  const created = document.createElement(tag);
  created.textContent = text;
  if (name) created.className = name;
  return created;
}

function byId(id) {
  return document.getElementById(id);
}

function seconds(time) {
  return `${(time / 1e9).toFixed(6)} s`;
}

function nameOf(node) {
  return node ? `n${node}` : "";
}

/** Cuts a text for a list. The panel of the step has all of it. */
function shortened(text) {
  return text.length > 160 ? `${text.slice(0, 159)}…` : text;
}

function titleOf({ scenario, seed, changes = [] }) {
  return [scenario, ...(seed === null ? [] : [`seed ${seed}`]), ...changes].join(", ");
}

/** Names both runs above their diagrams. The shown one is marked. */
function showNames(runs, active, activate) {
  runs.forEach(({ about }, place) => {
    const name = byId(`name-${place + 1}`);
    name.hidden = runs.length === 1;
    name.textContent = [titleOf(about), about.verdict, ...about.reasons.slice(0, 1)].join(": ");
    name.classList.toggle("here", place === active);
    name.onclick = () => activate(place);
  });
}

/** Fills the heading with the scenario and the verdict. */
function showRun({ about, violation, failedAt }) {
  document.title = titleOf(about);
  byId("title").textContent = document.title;
  byId("about").textContent = about.about;
  // The scenario expects the violation, but "pass" would read as if there were none.
  const isExpected = about.verdict === "pass" && about.reasons.some((reason) => reason.includes("as expected"));
  byId("verdict").textContent = [...(isExpected ? [] : [about.verdict]), ...about.reasons].join(": ");
  byId("verdict").className = violation || !["pass", "vacuous"].includes(about.verdict) ? "bad" : "";
  byId("to-violation").hidden = failedAt === undefined;
}

function showLegend(diagram) {
  const colours = [...diagram.roles].filter(([role]) =>
    diagram.run.roles.some((roles) => roles.some((each) => each.role === role)));
  const entry = ([text, colour]) => {
    const part = element("span", text);
    const sample = element("i");
    sample.style.background = `var(--${colour})`;
    part.prepend(sample);
    return part;
  };
  const rest = diagram.run.nodes > 0 ? [["lost message", "lost"], ["cut off", "cut"], ["fact ◆", "leader"]] : [];
  if (diagram.run.why.length > 0) rest.push(["explains the failure ○", "bad"]);
  if ([...diagram.run.told.values()].some((told) => told.bugs.length > 0)) rest.push(["mistake ●", "bad"]);
  if (diagram.run.moments) rest.push(["operation may take effect ❘", "text"]);
  byId("legend").replaceChildren(...colours.concat(rest).map(entry));
}

/** Lists the steps that explain the violation, the stall or the exceeded limit. */
function showStory(run, select) {
  byId("why").hidden = !run.violation && run.why.length === 0;
  if (byId("why").hidden) return;
  const { failure, violation, about } = run;
  const evidence = failure ? `${failure.check}: ${failure.headline}` :
    violation?.text.replace(/^VIOLATED /, "") ?? about.evidence;
  byId("evidence").textContent = evidence ?? run.about.reasons[0] ?? "";
  byId("proof").replaceChildren(...(run.about.proof ?? []).map((sentence) => element("li", sentence)));
  const line = (at) => {
    const [begin, ...rest] = run.rowsOf(at);
    const item = element("li", "", begin.kind === "crash" ? "violation" : "");
    const told = run.told.get(at);
    const link = element("a", shortened(told?.event ?? `${nameOf(begin.node)} ${begin.text}`.trim()));
    link.tabIndex = 0;
    item.append(element("span", String(told?.number ?? begin.step), "when"), link);
    const effects = told?.effects ?? rest.filter((row) => ["fact", "change"].includes(row.kind)).map((row) => row.text);
    if (effects.length > 0) item.append(element("small", shortened(effects.join("; "))));
    if (told?.mistake.length > 0) item.append(element("small", `Mistake: ${told.mistake[0]}`, "mistake"));
    link.addEventListener("click", () => select(at));
    link.addEventListener("keydown", (event) => event.key === "Enter" && select(at));
    item.dataset.at = at;
    return item;
  };
  const pending = element("li", "Finding the steps…", "note");
  const steps = failure?.steps.rows.map(({ lines }) => run.rows.stepOf[lines[0]]) ?? run.why;
  byId("story").replaceChildren(...(run.isExplained ? steps.map(line) : [pending]));
}

/** Shows the events of the selected step, with links to the other end of each message. */
function showStep(run, at, select) {
  const step = run.steps[at];
  const name = run.about.step === "line" ? `Line ${step.number}` : `Step ${step.number}, ${seconds(step.time)}`;
  byId("step-title").textContent = name;
  const line = (row) => {
    const isFirst = row.index === step.first;
    const item = element("li", "", [isFirst ? "" : "within", row.kind].join(" ").trim());
    const message = run.messageOf(row);
    const other = row.kind === "send" ? message?.arrived[0] : message?.sent;
    const text = `${isFirst ? nameOf(row.node) : ""} ${row.text}`.trim();
    if (other === undefined) item.textContent = text;
    else {
      const link = element("a", text);
      link.title = row.kind === "send" ? "Go to its arrival" : "Go to the step that sent it";
      link.addEventListener("click", () => select(other));
      item.append(link);
    }
    return item;
  };
  byId("step").replaceChildren(...run.rowsOf(at).map(line));
  for (const item of byId("story").children) {
    item.classList.toggle("here", Number(item.dataset.at) === at);
    if (Number(item.dataset.at) === at) scrollWithin(item.parentElement, item);
  }
}

/** Writes a value without the punctuation of JSON: `d1 b2.n1 waits, d2 b1.n3 waits`. */
function textOf(value, depth = 0) {
  if (value === null || value === undefined) return "–";
  if (typeof value !== "object") return String(value);

  const name = (key) => (Array.isArray(value) ? "" : `${key.replaceAll("_", " ")}: `);
  const parts = Object.entries(value).map(([key, part]) => name(key) + textOf(part, depth + 1));
  const text = parts.join(depth === 1 && Array.isArray(value) ? " " : ", ") || "–";
  return depth > 1 || (depth === 1 && !Array.isArray(value)) ? `(${text})` : text;
}

/** Returns a state as an object with fields. A node may also describe itself with a single text or number. */
function withFields(view) {
  return view === null || view === undefined || typeof view === "object" ? view : { state: view };
}

/**
 * Shows the state of every node, one column for each. `others` contains the states in the other run, if there is one.
 * Without it, the user can compare all nodes with `base`.
 */
function showStates(run, at, [base, setBase], others) {
  byId("state-section").hidden = run.nodes === 0;
  const nodes = Array.from({ length: run.nodes }, (_, place) => place + 1).slice(0, 15);
  const views = nodes.map((node) => withFields(run.stateAfter(node, at)));
  const before = nodes.map((node) => (at > 0 ? withFields(run.stateAfter(node, at - 1)) : null));
  const fields = [...new Set(views.flatMap((view) => Object.keys(view ?? {})))];
  const head = element("tr");
  head.append(element("th"), ...nodes.map((node) => {
    const cell = element("th", nameOf(node), node === base ? "base" : "");
    cell.addEventListener("click", () => setBase(node === base ? 0 : node));
    return cell;
  }));
  const rows = fields.map((field) => {
    const row = element("tr");
    row.append(element("th", field.replaceAll("_", " ")), ...views.map((view, place) => {
      const text = view === null ? "down" : textOf(view?.[field]);
      const isChanged = view && text !== textOf(before[place]?.[field]);
      const compared = others && base === 0 ? withFields(others[place]) : views[base - 1];
      const differs = (others || base > 0) && text !== (compared === null ? "down" : textOf(compared?.[field]));
      const cell = element("td", "", [isChanged ? "changed" : "", differs ? "differs" : ""].join(" ").trim());
      cell.append(element("div", text));
      return cell;
    }));
    return row;
  });
  const table = byId("state");
  table.replaceChildren(element("thead"), element("tbody"));
  table.tHead.append(head);
  table.tBodies[0].append(...rows);
}

/** Lists the lines that programs have logged before and after the selected step, in the simulated time. */
function showLogs(run, at, select) {
  byId("logs-section").hidden = run.logs.length === 0;
  const next = run.logs.findLastIndex((row) => row.at <= at) + 1;
  const first = Math.max(0, next - 100);
  const line = (row) => {
    const item = element("li", "", row.at > at ? "later" : "");
    const link = element("a", `${nameOf(row.node)} ${row.text.slice("logs: ".length)}`);
    link.addEventListener("click", () => select(row.at));
    item.append(element("span", seconds(row.time), "when"), link);
    return item;
  };
  const list = byId("logs");
  list.replaceChildren(...run.logs.slice(first, next + 100).map(line));
  list.scrollTop = (list.children[next - first]?.offsetTop ?? list.scrollHeight) - list.clientHeight * 0.7;
}

/** Lists the messages that have been sent but have not arrived yet. */
function showMail(run, at, select) {
  const isUnderWay = (message) =>
    message.sent <= at && (message.end < 0 || message.end > at) && ON_THEIR_WAY.has(message.fate);
  const mail = run.messages.filter(isUnderWay);
  byId("mail-section").hidden = run.nodes === 0;
  const line = (message) => {
    const item = element("li");
    const link = element("a", `n${message.from} -> n${message.to} ${message.name}`);
    link.addEventListener("click", () => select(message.arrived[message.arrived.length - 1] ?? message.sent));
    item.append(link);
    return item;
  };
  const shown = mail.slice(-12).map(line);
  if (mail.length !== shown.length) shown.push(element("li", `and ${mail.length - shown.length} more`, "note"));
  byId("mail").replaceChildren(...(mail.length > 0 ? shown : [element("li", "None.", "note")]));
}

/** Lists the operations that clients wait for at this step, and those that have just ended. */
function showOperations(run, at, select) {
  const open = [...run.operations.values()].filter((each) => each.begun <= at && (each.ended < 0 || each.ended >= at));
  byId("operations-section").hidden = run.operations.size === 0;
  const line = (operation) => {
    const item = element("li");
    const link = element("a", operation.text);
    link.addEventListener("click", () => select(operation.begun));
    const result = operation.result?.replace(/^c\S+ /, "");
    const end = operation.ended === at ? ` ${result}` : " is waiting";
    item.append(link, end);
    return item;
  };
  const none = element("li", "No client waits.", "note");
  byId("operations").replaceChildren(...(open.length > 0 ? open.slice(0, 12).map(line) : [none]));
}
