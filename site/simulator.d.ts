// What `worker.js` uses of the module that wasm-bindgen generates from `crates/web`.

export default function init(source: { module_or_path: string }): Promise<unknown>;
export function chart(scenario: string, origin: string, keys: string): string;
export function check(script: string, origin: string, failures: string): string;
export class Playground {
  constructor(text: string, origin: string, seed: string, interventions: string);
  readonly branch: number;
  readonly hasOwnSeed: boolean;
  ask(request: string): Uint8Array;
  free(): void;
}
