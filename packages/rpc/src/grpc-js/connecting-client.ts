/**
 * Holds a channel's grpc-js client, and replaces the client if it cannot connect. grpc-js has no
 * timeout for the HTTP/2 handshake: if a server disappears right after accepting a connection and
 * the reset is lost, all calls wait forever.
 *
 * grpc-js does not report when an attempt began either. The timeout therefore starts at the first
 * call that finds no connection, and may cut a later attempt short. The caller then retries on a
 * new client, which gets the full timeout.
 */
import type { Client, connectivityState } from "@grpc/grpc-js";
import type { Clock, Timer } from "@sagong/base";
import { grpcJs } from "./library.ts";

export interface ConnectingOptions {
  readonly clock: Clock;
  /** Time from the first call without a connection until the client is given up. */
  readonly connectMs: number;
  /** Called after the client was closed. The owner must end its calls, because grpc-js does not. */
  readonly onGivenUp: () => void;
}

export class ConnectingClient {
  readonly #create: () => Client;
  readonly #options: ConnectingOptions;
  #client: Client;
  #timer: Timer | undefined;

  constructor(create: () => Client, options: ConnectingOptions) {
    this.#create = create;
    this.#options = options;
    this.#client = create();
  }

  /** Returns the client. Must be called for each call. */
  getClient(): Client {
    if (this.#timer === undefined && this.#state() !== grpcJs().connectivityState.READY) {
      const { clock, connectMs } = this.#options;
      this.#timer = clock.schedule(connectMs, () => this.#checkState());
    }
    return this.#client;
  }

  close(): void {
    this.#timer?.cancel();
    this.#client.close();
  }

  #checkState(): void {
    this.#timer = undefined;
    const state = this.#state();
    // After a failed attempt grpc-js stays in TRANSIENT_FAILURE until it is connected, even while
    // it retries.
    const { CONNECTING, TRANSIENT_FAILURE } = grpcJs().connectivityState;
    if (state !== CONNECTING && state !== TRANSIENT_FAILURE) return;
    this.#client.close();
    this.#client = this.#create();
    this.#options.onGivenUp();
  }

  #state(): connectivityState {
    return this.#client.getChannel().getConnectivityState(false);
  }
}
