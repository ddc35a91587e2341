/** The fairness of a member in virtual time. The test runs the turns of the event loop. */
import { MetricsRegistry } from "@sagong/base";
import type { Caller } from "../authentication/authenticator.ts";
import type { Lane } from "../fairness/client.ts";
import { type Fairness, openFairness } from "../fairness/open-fairness.ts";
import type { Ticket } from "../fairness/ticket.ts";

export const TIMEOUT_MS = 7_000;

export class ClientsFixture {
  /** Tests move it forward, also within a turn. */
  nowMs = 0;
  readonly #deferred: (() => void)[] = [];
  readonly fairness: Fairness = openFairness({
    clock: { monotonicMs: () => this.nowMs },
    defer: (callback) => this.#deferred.push(callback),
    afterCurrent: (callback) => this.#deferred.push(callback),
    registry: new MetricsRegistry(),
    authenticator: { userOf: ({ peerIdentity }) => peerIdentity?.commonName },
    timeoutMs: TIMEOUT_MS,
  });

  /** `from` is a caller, or the address and port of one. */
  admit(from: string | Partial<Caller>, lane: Lane, key?: Uint8Array): Ticket {
    const caller = { metadata: {}, ...(typeof from === "string" ? { peer: from } : from) };
    return this.fairness.clients.admit(caller, lane, key);
  }

  runTurn(): void {
    for (const callback of this.#deferred.splice(0)) callback();
  }
}
