/** Messages between the first process of an ingress and its workers, over Node's IPC channel. */
import type { KeyPair } from "@sagong/client/pki";
import type { Entry } from "../routes/route.js";
import type { ProcessLoad } from "./plan-processes.js";

export type MessageToWorker =
  /** The first message, repeated after a renewal. `defaultPair` is for hosts without a certificate. */
  | { readonly type: "begin"; readonly defaultPair: KeyPair }
  /** Accept connections from the server that comes with the message. */
  | {
      readonly type: "accept";
      readonly entry: Entry;
      readonly host: string;
      readonly isExtra?: boolean | undefined;
    }
  /** Ask this share of the clients to connect again. */
  | { readonly type: "move"; readonly share: number }
  /** Accept no more connections, and close the open ones as soon as no request would fail. */
  | { readonly type: "retire" };

/** The report that a worker sends every second, once it knows all routes. */
export interface MessageFromWorker {
  readonly type: "load";
  readonly load: ProcessLoad;
  /** Whether the worker accepts connections. */
  readonly accepts: boolean;
}

/** Interval of the measurements in all processes. */
export const LOAD_INTERVAL_MS = 1_000;
