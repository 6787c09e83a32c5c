// The data of the page, and what the scripts in this folder use of those in the folder above.
// All scripts are joined into one, so they share their names. Nodes count from 1, and times are nanoseconds.

type Look = "plain" | "tentative" | "settled" | "waiting" | "cancelled";
interface Cell { text: string; look: Look; shade?: number; detail?: string }
interface Votes { granted: number; asked: number }
interface Health { is_paused: boolean; is_killed: boolean; words: string[] }

/** `Edit` in `core/src/spec/picture.rs`. Here a node is its name. */
type Edit =
  | { edit: "caption"; text: string }
  | { edit: "role"; node: string; text: string }
  | { edit: "row"; row: number; text: string }
  | { edit: "column"; column: number; text: string }
  | { edit: "cell"; row: number; column: number; cell: Cell }
  | { edit: "erase"; row: number; start: number; end: number }
  | { edit: "mark"; row: number; column: number }
  | { edit: "tokens"; node: string; positions: number[] }
  | { edit: "member"; node: string; is_in: boolean }
  | { edit: "key"; name: string; position: number; holders: string[] }
  | { edit: "health"; node: string; health: Health }
  | { edit: "timer"; node: string; number: number; name: string | null; now: number; due: number | null }
  | { edit: "votes"; node: string; votes: Votes | null }
  | { edit: "answer"; from: string; to: string; name: string; is_yes: boolean };

interface About {
  scenario: string; seed: string | null; verdict: string; digest: string; aliases?: Record<string, string>;
}
interface Sentence { at: { time: number; step: number; words: string } | null; text: string }
/** `Row` in `steps.rs`. */
interface StepRow {
  lines: number[]; number: number; event: string; effects: string[]; bugs: string[]; mistake: string[];
  violation: string | null;
}
/** `last` is the line of the step that fails, and `brief` says which rows the first screen has. */
interface Failure {
  check: string; headline: string; reasons: string[]; required: string | null; cluster: string; bugs: string[];
  repeat?: string; last: number | null; brief: boolean[]; steps: { rows: StepRow[]; cycle: [number, string] | null };
}
interface Explained { why: number[]; failure?: Failure; moments: string[][]; conflicting: string[] }
interface Header extends Partial<Explained> {
  run: About; story: Sentence[]; lines_before?: number | null;
}
/** What many events have in common. `first` is the index of the first of them, and `Run` fills in `messages`. */
interface Form {
  kind: string; node: number; peer: number; label: string; detail: unknown[]; head: string | null;
  beginsStep: boolean; first: number; messages: Message[] | undefined;
}
interface Unpacked extends Header {
  rows: Rows;
  views: Iterable<{ line: number; node: number; view: string }>;
  edits: Edits;
}

/** Sends a `PageRequest` of `page/session.rs`. Its answers follow. */
type Ask = (request: object) => Promise<Response>;
interface Outcome { verdict: string; done: number; longest_gap: string; digest: string; violated: string | null }
interface Branch { id: number; parent: number; words: string[]; outcome: Outcome | null }
interface Offer { operations: string[]; bugs: { name: string; about: string }[]; has_processes: boolean; has_leaders: boolean; is_fixed: boolean }
interface Shown extends Unpacked { branches: Branch[]; offer: Offer; interventions: string }
interface Grown { branch: number; now: number; same_until: number; left_out: number }
interface Hunted { next: number; passed: number; undecided: number; found: Grown | null }

/** What the site opens. An empty seed is that of the scenario, and only the simulator reads the interventions. */
interface Start { text: string; origin: string; seed: string; interventions: string; digest?: string }
type Language = "en" | "zh";
type Translated = Record<Language, string>;
/**
 * A step is done when the reader has made one of the moves in `do`, and the run has then had these events. `why` says
 * why no other move will do. `moves.js` describes their patterns.
 */
interface LessonStep {
  task: Translated; do?: string[]; why?: Translated; until: { event: string; text?: string; times?: number };
  then: Translated;
}
/** The reader breaks the check `violates`, or repairs the script without a change to its part `keeps`. */
interface Challenge {
  task: Translated; changes?: Record<string, unknown>; violates?: string; keeps?: string; then: Translated;
}
interface Script { name: string; title: string; text: string }
/** A lesson has a scenario or a script. */
interface Lesson {
  name: string; title: Translated; scenario?: Record<string, unknown>; script?: Script; requests: string[];
  steps: LessonStep[]; challenge: Challenge;
}
interface Example { name: string; group: string; title: string; text: string }
interface Catalog { lessons: Lesson[]; scripts: Script[]; examples: Example[] }

/**
 * A text of the editor. Its `id` is empty until its first change, and `key` is that of its stored version, if any.
 * `origin` and `about` are those of the text that it has begun with, and `source` names that example, if it is one.
 * `changed` is in milliseconds since 1970. `oldPair` is the JSON of its entry in the old list, until it is converted.
 */
interface Draft {
  id: string; key: string; name: string; text: string; origin: string; about: string; source: string; changed: number;
  oldPair?: string;
}

/** The result of `crates/web/src/check.rs`. */
interface Checked { verdict: string; report: string; scenario?: string; failures?: string }

/** The module `site/editor/code.js`. */
declare namespace Code {
  class Field {
    constructor(parent: HTMLElement, handlers: { onChange: () => void; onSubmit: () => void });
    readonly text: string;
    open(text: string): void;
    mark(problems: { line: number; message: string }[]): void;
  }
}

interface Point { x: number; y: number }
/** A thing in the picture of the cluster that the user has clicked. */
type Picked = { kind: "node"; node: number } | { kind: "link"; one: number; other: number } |
  { kind: "message"; message: Message };

// From here on, a step is its index in `Run.steps`, and -1 is none.
interface Step { first: number; end: number; time: number; number: number; node: number }

declare class Run {
  constructor(data: Unpacked);
  about: About;
  nodes: number;
  rows: Rows;
  steps: Step[];
  messages: Message[];
  operations: Map<string, Operation>;
  roles: { role: string; start: number }[][];
  spans: { node: number; text: string; start: number; end: number }[];
  cuts: { from: number[]; to: number[]; start: number; end: number }[];
  edits: Edits;
  story: Sentence[];
  violation?: Row;
  failure?: Failure;
  isExplained?: boolean;
  rowsOf(at: number): Row[];
  messageOf(row: Row): Message | undefined;
  stateAfter(node: number, at: number): unknown;
  explain(explained: Explained): void;
  stepNumbered(number: number): number;
}

declare class Diagram {
  selected: number;
  clients: number[];
  colourOf(role: string): string;
  showAround(count: number, before?: number): void;
}

declare class App {
  constructor(runs: Run[], parting: number);
  run: Run;
  diagram: Diagram;
  diagrams: Diagram[];
  player: Player;
  failure: FailureView;
  show(runs: Run[], parting: number): void;
  firstStep(): number;
  select(at: number): void;
  redraw(): void;
}

interface Window { app: App }

declare const ON_THEIR_WAY: Set<string>;
declare function byId(id: string): HTMLElement;
declare function element<K extends keyof HTMLElementTagNameMap>(tag: K, text?: string, name?: string):
  HTMLElementTagNameMap[K];
declare function textOf(value: unknown): string;
declare function withFields(view: unknown): Record<string, unknown> | null | undefined;
declare function nameOf(node: number): string;
declare function seconds(time: number): string;
declare function partingOf(runs: Run[], row: number): number;
declare function showStory(run: Run, select: (at: number) => void): void;
