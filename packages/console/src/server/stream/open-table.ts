/** A table that a page has opened. */
import { errorText } from "@sagong/base";
import type { StreamRequest } from "../../protocol/stream.ts";
import type { TableQuery } from "../../protocol/table.ts";
import { followVerdicts } from "../status/follow-verdicts.ts";
import { TableSubscription } from "../tables/table-subscription.ts";
import type { PartOptions } from "./part-options.ts";

export class OpenTable {
  readonly #id: number;
  readonly #at: number | undefined;
  readonly #options: PartOptions;
  #query: TableQuery;
  /** Undefined until the type is found. */
  #subscription: TableSubscription | undefined;
  #release: (() => void) | undefined;
  readonly #closing = new AbortController();

  constructor(
    { id, at, query }: { id: number; at?: number | undefined; query: TableQuery },
    options: PartOptions,
  ) {
    this.#id = id;
    this.#at = at;
    this.#query = query;
    this.#options = options;
    void this.#open();
  }

  change(request: StreamRequest): void {
    if (request.kind !== "table") return;
    this.#query = request.query;
    this.#subscription?.change(request.query);
  }

  close(): void {
    this.#closing.abort();
    this.#subscription?.close();
    this.#release?.();
  }

  async #open(): Promise<void> {
    const { send } = this.#options;
    const id = this.#id;
    try {
      const cluster = await this.#options.cluster.at(this.#at);
      const resource = await cluster.resource(this.#query.type);
      const { signal } = this.#closing;
      if (signal.aborted) return;
      const namespace = resource.namespaced ? this.#query.namespace : undefined;
      const { source, release } = cluster.tables.acquire({ resource, namespace });
      this.#release = release;
      this.#subscription = new TableSubscription(this.#query, {
        source,
        clock: cluster.session.clock,
        send: (update) => send({ kind: "table", id, update }),
      });
      await followVerdicts(cluster, { source, resource, namespace, signal });
    } catch (error) {
      await send({ kind: "failed", id, message: errorText(error) });
    }
  }
}
