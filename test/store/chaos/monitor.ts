/** Polls the status of the members and records each change. */
import type { TraceRole } from "@sagong/robustness";
import type { ChaosCluster } from "./cluster.ts";
import type { ChaosMember } from "./member.ts";
import type { RunLog } from "./run-log.ts";
import { interruptibleWait } from "./interruptible-wait.ts";

const POLL_MS = 250;

export class Monitor {
  readonly #cluster: ChaosCluster;
  readonly #log: RunLog;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;

  constructor(cluster: ChaosCluster, log: RunLog) {
    this.#cluster = cluster;
    this.#log = log;
    this.#running = Promise.all(cluster.members.map((member) => this.#follow(member))).then(
      () => {},
    );
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #follow(member: ChaosMember): Promise<void> {
    const { signal } = this.#stopping;
    let before = "";
    while (!signal.aborted) {
      const view = await this.#cluster.statusOf(member);
      if (view) {
        // A status only distinguishes leaders from other members.
        const role: TraceRole = view.isLeader ? "leader" : "follower";
        const now = `${role}, term ${view.term}`;
        if (now !== before) {
          this.#log.add({ kind: "raft", who: member.name, text: now, role, term: view.term });
        }
        before = now;
      }
      await interruptibleWait(POLL_MS, signal);
    }
  }
}
