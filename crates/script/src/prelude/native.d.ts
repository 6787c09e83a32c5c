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
  /** Returns nothing unless the value is a view. */
  keys(value: unknown): string[] | undefined;
  missed(owner: string, word: number): void;
  endAllChainsIn(last: object): void;

  /** Returns nothing unless the value is a view. */
  isFrozen(value: unknown): boolean | undefined;
  freeze(value: unknown): void;
  alter(value: unknown, name: string): void;
  compared(value: unknown, name: string): void;
  /** Returns whether the running line of the script adds something to a string. */
  joinsText(): boolean;

  disks(): unknown[];
  history(): unknown;

  clone(value: unknown): unknown;
  unknown(what: string, name: unknown, allowed: string[]): string;
};

/** The names that stand in the script. */
declare const words: string[];
/** The paths such as `ROLES.leader` that it compares with something. */
declare const compared: string[][];
