/**
 * Clients whose operations and results are recorded in the format of the linearizability check.
 * Calls and returns are numbered in the order in which this process sees them, which is more
 * precise than any clock.
 */
import type { EtcdClient } from "@sagong/kv/client";
import type { KeyOperation, KvSpan } from "@sagong/robustness";
import { RpcError, StatusCode } from "@sagong/rpc";
import { performOperation } from "./perform-operation.js";

export interface Acknowledged {
  readonly calledMs: number;
  readonly returnedMs: number;
}

export class HistoryRecorder {
  readonly spans: KvSpan[] = [];
  /** Acknowledged writes, including transactions that wrote nothing. */
  acknowledgedCount = 0;
  #onAcknowledged: (times: Acknowledged) => void = () => {};
  #moment = 0;

  /** Resolves with the first write that starts after this call and is acknowledged. */
  nextAcknowledged(): Promise<Acknowledged> {
    const sinceMs = performance.now();
    return new Promise((resolve) => {
      this.#onAcknowledged = (times) => {
        if (times.calledMs >= sinceMs) resolve(times);
      };
    });
  }

  /** Runs and records `operation`. Throws errors that do not come from the store. */
  async run(
    client: EtcdClient,
    who: { readonly client: string; readonly key: string },
    operation: KeyOperation,
  ): Promise<KeyOperation> {
    const calledAt = ++this.#moment;
    const calledMs = performance.now();
    try {
      const done = await performOperation(client, who.key, operation);
      this.spans.push({ ...who, calledAt, returnedAt: ++this.#moment, operation: done });
      if (done.kind !== "get") {
        this.acknowledgedCount++;
        this.#onAcknowledged({ calledMs, returnedMs: performance.now() });
      }
      return done;
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      const mayHaveBeenDone = !wasNotSent(error) && operation.kind !== "get";
      if (mayHaveBeenDone) {
        this.spans.push({ ...who, calledAt, returnedAt: undefined, operation });
      }
      return operation;
    }
  }
}

/**
 * Whether the connection was refused, so that the request had no effect. After any other error it
 * may have had one.
 */
function wasNotSent({ code, message }: RpcError): boolean {
  return code === StatusCode.unavailable && message.includes("ECONNREFUSED");
}
