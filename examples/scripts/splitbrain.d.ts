// The types of a script for splitbrain. Editors use them for completions, if a script begins with
// `/// <reference path="splitbrain.d.ts" />`. Splitbrain itself does not read this file.

/** Defines the protocol. A script calls this once. */
declare function protocol(definition: Protocol): void;

/** The name of a node: "n1", "n2" and so on. */
type NodeId = string;

/** The state of a node: a plain object of numbers, strings, booleans, null, arrays, plain objects, sets and maps. */
type State = any;

/** A time, or the shortest and the longest one of a random time. */
type Milliseconds = number | readonly number[];

/** The code of one kind of node. Handlers change their first argument. */
interface Handlers {
  /** The number of these nodes. The default is 1 in a role, and otherwise 3. */
  nodes?: number;
  /** Searches crash at most so many of these nodes in a run, each any number of times. With 0, they never fail. */
  failures?: number;
  /** Returns the state of a node, at its first start and after every crash. */
  start?(cx: Cx): State;
  /** For each name of a message, its handler. `cx.from` is the sender. */
  messages?: Record<string, (node: State, message: any, cx: Cx) => unknown>;
  /** For each name of a timer, its handler. `key` is the third argument of `cx.setTimer`. */
  timers?: Record<string, (node: State, key: any, cx: Cx) => unknown>;
  /** For each name of a request, its handler. With `get` and `put`, the history must be linearizable. */
  requests?: Record<string, (node: State, request: ClientRequest, cx: Cx) => unknown>;
}

interface Protocol extends Handlers {
  /** One sentence about the protocol. */
  about?: string;
  /** Several kinds of node, instead of the handlers at the top. They get their nodes in this order, from n1. */
  roles?: Record<string, Handlers>;
  /** Conditions that must hold after every step. */
  always?: Record<string, Property>;
  /** Conditions that must hold in some run, at a moment when all nodes are up. */
  sometimes?: Record<string, Property>;
  /** Conditions that must hold at some moment after the faults, within `timeLimit`. */
  eventually?: Record<string, Property>;
  /** `explore` goes on only from states in which every node meets this condition. */
  constraint?(node: State): boolean;
  /** The faults that the protocol is not meant to survive. Searches leave them out. */
  assumes?: ("no-crashes" | "no-loss" | "no-duplicates" | "timing" | "ordered-links")[];
  /** The fields that need not exist or be read, and the handlers that need not run or act. Others are slips. */
  optional?: string[];
  /** The defaults of `cx.settings`. A scenario can replace them in its `config`. */
  settings?: Record<string, unknown>;
  /** The main timeout in milliseconds, to which faults and clients scale. The default is 100. */
  timeout?: number;
  /** The milliseconds that the cluster has after the faults. The default is 100 timeouts, and at least 10 s. */
  timeLimit?: number;
  /** Keys of a scenario, such as `faults`. They apply if a command names the script itself. */
  scenario?: Record<string, unknown>;
}

/** `nodes` has the states of the nodes that are up. `saved` has what is durable, also of nodes that are down. */
type Property = (nodes: States, more: { saved: States; settings: any; history: Call[] }) => boolean;

/** An array of states. Its field `n1` is the state of that node, and the name of a role is an array for that role. */
type States = State[] & Record<string, any>;

/** A request of a client. Keep the whole object until you answer it. */
interface ClientRequest {
  /** Unique in a run, such as "c1#4". */
  id: string;
  name: string;
  /** Unique in a run. `get` and `put` have none. */
  number: number;
  /** Only for `get` and `put`, such as "k1". */
  key: string;
  /** Only for `put`. */
  value: number;
}

/** A request that has reached a node, with its first answer. */
interface Call extends ClientRequest {
  /** Such as "c1". */
  client: string;
  status: "open" | "replied" | "refused";
  /** The second argument of `cx.reply`. */
  result: any;
  /** The node that has answered. */
  node: NodeId | null;
  /** The places of its arrival and of its answer among all of those. `answered` is `Infinity` while it is open. */
  asked: number;
  answered: number;
}

/** All that a handler can see and do. Its actions happen in order, after it has returned. */
interface Cx {
  readonly id: NodeId;
  /** The number of this node, from 0. */
  readonly index: number;
  readonly role: string | undefined;
  /** All nodes, with this one. */
  readonly nodes: readonly NodeId[];
  /** All other nodes. */
  readonly peers: readonly NodeId[];
  /** The nodes of each role. */
  readonly roles: Record<string, readonly NodeId[]>;
  readonly settings: any;
  /** The sender of the message that is being handled. */
  readonly from: NodeId;
  /** A copy of the value that was saved last, or undefined. After a crash, it is the last one that was durable. */
  readonly saved: any;

  /** Sends a copy of a value. The network may lose, delay, duplicate or reorder it. */
  send(to: NodeId | readonly NodeId[] | Set<NodeId>, name: string, message?: unknown): void;
  /** Sends a message to all other nodes. */
  broadcast(name: string, message?: unknown): void;
  /** Sets a timer, or replaces it. It fires once. Each key has its own timer. */
  setTimer(name: string, after: Milliseconds, key?: number | string): void;
  cancelTimer(name: string, key?: number | string): void;
  /** Replaces what is on the disk with a copy of a value. Later messages and replies wait until it is durable. */
  save(value: unknown): void;

  /** Completes a request. The result of a `get` is the value of a `put`, or null. */
  reply(request: ClientRequest, result?: any): void;
  /** Tells the client that its request has no effect, and never will. */
  refuse(request: ClientRequest): void;
  /** Tells the client to ask another node. */
  redirect(request: ClientRequest, to: NodeId): void;

  /** Returns the milliseconds on the clock of this node. In `explore`, it is always 0. */
  now(): number;
  /** Returns a random number from 0 to `bound - 1`. `explore` tries each. */
  choose(bound: number): number;
  /** Returns a random item. `explore` tries each. */
  choose<T>(among: readonly T[]): T;
}
