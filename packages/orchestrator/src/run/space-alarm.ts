import type { Clock } from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import type { ClusterLayout } from "../layout/layout.ts";

const TIMEOUT_MS = 1_500;

/** Asks the store for the alarm NOSPACE. The connections stay open, because a new one costs more than the question. */
export class SpaceAlarm {
  readonly #layout: Pick<ClusterLayout, "members" | "transport">;
  readonly #clock: Clock;
  readonly #clients: EtcdClient[] = [];
  #isClosed = false;

  constructor(layout: Pick<ClusterLayout, "members" | "transport">, clock: Clock) {
    this.#layout = layout;
    this.#clock = clock;
  }

  /** Returns the first answer of a member. Without any answer, the alarm counts as off. */
  async isRaised(): Promise<boolean> {
    // Loaded on demand, so that it does not delay the start of the cluster.
    const { AlarmType, createEtcdClient } = await import("@sagong/kv/client");
    const { members, transport } = this.#layout;
    for (const [i, { clientUrl }] of members.entries()) {
      if (this.#isClosed) break;
      const options = { endpoints: [clientUrl], transport };
      const client = (this.#clients[i] ??= createEtcdClient(options, { clock: this.#clock }));
      // The supervisor reports a member that is down.
      const answer = await client.alarms({ timeoutMs: TIMEOUT_MS }).catch(() => undefined);
      if (answer) return answer.alarms.some(({ alarm }) => alarm === AlarmType.NOSPACE);
    }
    return false;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#clients.splice(0).map((client) => client.close()));
  }
}
