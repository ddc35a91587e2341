/**
 * The console's connections to a store: one for keys, and one per endpoint for member status. They
 * are opened when a page needs them. Permissions come from the given certificate or user, not from
 * the kubeconfig's user.
 */
import type { Clock } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import { ConnectionError } from "@sagong/client/rest";
import { createEtcdClient, type EtcdClient, type EtcdClientOptions } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";

export interface StoreConnection extends Pick<EtcdClientOptions, "tls" | "user"> {
  /** URLs such as `https://127.0.0.1:2379`. */
  readonly endpoints: readonly string[];
}

/** `missing` explains why the store is not accessible, and how to fix that. */
export type StoreChoice = StoreConnection | { readonly missing: string };

export class StoreAccess {
  readonly #choice: StoreChoice;
  readonly #clock: Clock;
  /** Clients by their endpoints. */
  readonly #clients = new Map<string, EtcdClient>();

  constructor(choice: StoreChoice, clock: Clock) {
    this.#choice = choice;
    this.#clock = clock;
  }

  get isGiven(): boolean {
    return !("missing" in this.#choice);
  }

  /** Throws `ObjectError` if there is no access to a store. */
  get connection(): StoreConnection {
    if ("missing" in this.#choice) throw new ObjectError(this.#choice.missing);
    return this.#choice;
  }

  /** A client that uses all endpoints. Throws `ObjectError` if there is no access to a store. */
  get client(): EtcdClient {
    return this.clientOf(this.connection.endpoints);
  }

  clientOf(endpoints: readonly string[]): EtcdClient {
    const name = endpoints.join(",");
    return this.#clients.getOrInsertComputed(name, () =>
      createEtcdClient({ ...this.connection, endpoints }, { clock: this.#clock }),
    );
  }

  /** Runs a request. Rejects with a `ConnectionError`, or with an `ObjectError` that suggests a fix. */
  async request<T>(send: (client: EtcdClient) => Promise<T>): Promise<T> {
    try {
      return await send(this.client);
    } catch (error) {
      throw error instanceof RpcError ? this.#explain(error) : error;
    }
  }

  /** Rejects unless a majority of the members confirms a read. A refusal is an answer too. */
  async checkQuorum(signal: AbortSignal): Promise<void> {
    const read = { key: Uint8Array.of(0), countOnly: true };
    await this.request((client) => client.range(read, { signal })).catch((error: unknown) => {
      if (signal.aborted || !(error instanceof ObjectError)) throw error;
    });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }

  #explain({ code, message }: RpcError): Error {
    const { endpoints, tls, user } = this.connection;
    switch (code) {
      case StatusCode.unavailable:
      case StatusCode.deadlineExceeded:
        return new ConnectionError(
          `the store at ${endpoints.join(", ")} does not answer: ${message}`,
        );
      case StatusCode.permissionDenied:
      case StatusCode.unauthenticated:
      case StatusCode.invalidArgument:
        if (user ?? tls?.cert) return new ObjectError(message);
        return new ObjectError(
          `${message}: to show what needs a user or a certificate, start \`sagong console\` with --user, or with --cert and --key`,
        );
      default:
        return new ObjectError(message);
    }
  }
}
