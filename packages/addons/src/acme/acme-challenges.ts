/**
 * Finds the answers to ACME challenges (RFC 8555, 8.3). Each request waits for a read from the API
 * server that begins after its arrival. Every process on every server therefore knows a challenge
 * as soon as it is stored, which an informer could not promise. Concurrent requests share a read.
 */
import { CONFIG_MAPS, isApiError } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { delay, errorText } from "@sagong/base";
import type { ComponentDependencies } from "@sagong/client/controller";
import type { Reservation, ReservedPaths } from "@sagong/network/ingress";
import { ACME_CHALLENGES, findAcmeHost } from "../annotations/index.ts";

/** Pause before each read. It limits the load that anonymous clients put on the API server. */
const GATHER_MS = 100;
/** Authorities wait about ten seconds for an answer, and a request may wait for two reads. */
const READ_MS = 4_000;
/** Further requests are answered from the last read. */
const WAITING_MAX = 1_024;

export class AcmeChallenges implements ReservedPaths {
  readonly prefix: string = "/.well-known/acme-challenge/";
  readonly #dependencies: Pick<ComponentDependencies, "client" | "clock" | "logger">;
  #data: ConfigMap["data"];
  #latestRead: Promise<void> = Promise.resolve();
  /** Number of requests that wait for a read that has not begun. */
  #waiting = 0;
  #hasFailed = false;

  constructor(dependencies: Pick<ComponentDependencies, "client" | "clock" | "logger">) {
    this.#dependencies = dependencies;
  }

  /** Undefined if no certificate is ordered for the host. Uses the last read if a new one fails. */
  async find(host: string, token: string): Promise<Reservation | undefined> {
    if (this.#waiting < WAITING_MAX) {
      if (this.#waiting++ === 0) this.#latestRead = this.#readAfter(this.#latestRead);
      await this.#latestRead;
    }
    const found = findAcmeHost(this.#data, host);
    const body = found?.answers.find((one) => one.startsWith(`${token}.`));
    return found && { namespace: found.namespace, body };
  }

  async #readAfter(previous: Promise<void>): Promise<void> {
    const { client, clock, logger } = this.#dependencies;
    await previous;
    await delay(clock, GATHER_MS);
    this.#waiting = 0;
    const late = new AbortController();
    const timer = clock.schedule(READ_MS, () => late.abort(new Error("no answer in time")));
    try {
      this.#data = (await client.get(CONFIG_MAPS, ACME_CHALLENGES, { signal: late.signal })).data;
      this.#hasFailed = false;
    } catch (error) {
      if (isApiError(error, "NotFound")) return void (this.#data = undefined);
      if (!this.#hasFailed) logger.warn("cannot read ACME challenges", { error: errorText(error) });
      this.#hasFailed = true;
    } finally {
      timer.cancel();
    }
  }
}
