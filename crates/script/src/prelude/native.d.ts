// What `natives.rs` gives the prelude. A node is its index, and `tools` is the object `host`.

declare const native: {
  send(tools: object, to: number[], name: string, content: unknown): void;
  setTimer(timer: string, min: number, max: number): void;
  cancelTimer(timer: string): void;
  save(tools: object, value: unknown): void;
  log(text: string): void;

  read(request: string, value: number | null | undefined): void;
  written(request: string): void;
  answer(tools: object, request: string, result: unknown): void;
  refuse(request: string): void;
  redirect(request: string, to: number): void;

  saved(tools: object): unknown;
  now(): number;
  choose(bound: number): number;
  random(): number;

  math: Record<string, (...numbers: number[]) => number>;
  clone(tools: object, value: unknown): unknown;
  nearest(name: string, known: string[]): string | undefined;
  unknown(what: string, name: unknown, allowed: string[]): string;
};
