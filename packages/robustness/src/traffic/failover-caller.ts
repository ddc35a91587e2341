/**
 * Makes calls with the store's own client, which has a channel to each member. It retries reads on
 * the next member, and writes only if they certainly did not arrive. If it retries a write wrongly,
 * the history contains the same value twice.
 */
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { ANY_MEMBER, type KvRequest, type KvResponse, type Outcome } from "../history/history.ts";
import {
  compactAnswer,
  deleteAnswer,
  putAnswer,
  rangeAnswer,
  toCompaction,
  toDelete,
  toPut,
  toRange,
  toTxn,
  txnAnswer,
} from "../history/convert-operations.ts";
import type { TrafficClient } from "./traffic-client.ts";

export class FailoverCaller {
  readonly #owner: TrafficClient;
  readonly #client: EtcdClient;

  constructor(owner: TrafficClient) {
    const { members, clock } = owner.run.surroundings;
    this.#owner = owner;
    const channels = members.map((member) => owner.channel(member));
    this.#client = createEtcdClient({ channels }, { clock });
  }

  async perform(request: KvRequest): Promise<Outcome> {
    const { run, name } = this.#owner;
    const operation = run.recorder.recordCall({ client: name, member: ANY_MEMBER }, request);
    try {
      const response = await this.#call(request);
      run.trackRevisions(response);
      return operation.recordAnswer(response);
    } catch (error) {
      return operation.recordFailure(error);
    }
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  async #call(request: KvRequest): Promise<KvResponse> {
    const options = { timeoutMs: this.#owner.timeoutMs() };
    switch (request.kind) {
      case "range":
        return rangeAnswer(await this.#client.range(toRange(request), options));
      case "put":
        return putAnswer(await this.#client.put(toPut(request), options));
      case "delete":
        return deleteAnswer(await this.#client.deleteRange(toDelete(request), options));
      case "txn":
        return txnAnswer(await this.#client.txn(toTxn(request), options));
      case "compact":
        return compactAnswer(await this.#client.compact(toCompaction(request), options));
    }
  }
}
