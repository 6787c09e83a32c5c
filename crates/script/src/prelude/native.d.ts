// What `natives.rs` gives the prelude. A node is its index.

declare const native: {
  send(to: number[], name: string, content: unknown): void;
  setTimer(timer: string, min: number, max: number): void;
  cancelTimer(timer: string): void;
  save(value: unknown): void;
  log(text: string): void;

  read(request: string, value: number | null | undefined): void;
  written(request: string): void;
  answer(request: string, result: unknown): void;
  refuse(request: string): void;
  redirect(request: string, to: number): void;

  saved(): unknown;
  now(): number;
  choose(bound: number): number;
  random(): number;

  size(view: unknown): number;
  has(view: unknown, key: unknown): boolean;
  get(view: unknown, key: unknown): unknown;
  /** Returns false if a long collection cannot have this key. */
  set(view: unknown, key: unknown, value: unknown): boolean;
  remove(view: unknown, key: unknown): boolean;
  whole(view: unknown): any;
  isView(value: unknown): boolean;
  /** Returns nothing unless the value is a view. */
  keys(value: unknown): string[] | undefined;
  missed(owner: string, word: number): void;
  endAllChainsIn(last: object): void;

  disks(): unknown[];
  history(): unknown;

  clone(value: unknown): unknown;
  unknown(what: string, name: unknown, allowed: string[]): string;
};

/** The names that stand in the script. */
declare const words: string[];
