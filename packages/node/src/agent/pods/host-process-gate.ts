/**
 * Decides whether a pod may run as host processes. The node's flag or the namespace's Pod Security
 * level can forbid this. If the API server does not answer, no new pod is allowed.
 */
import { PODS } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { HostProcessVerdict } from "../pod/node-context.ts";
import type { HostProcessPolicy } from "../runtime/runtime-kind.ts";
import { buildDryRunPod, enforcedLevelOf } from "./host-process-check.ts";

export interface HostProcessGateDependencies {
  readonly client: Pick<ObjectClient, "create">;
  readonly clock: Clock;
  /** Returns this agent's Node, as the API server has it. */
  readonly node: (signal: AbortSignal) => Promise<Node>;
  /** Aborted when the agent closes. */
  readonly signal: AbortSignal;
}

const CHECK_TIMEOUT_MS = 5_000;
const ALLOWED: HostProcessVerdict = { kind: "allowed" };

export class HostProcessGate {
  readonly #policy: HostProcessPolicy;
  readonly #dependencies: HostProcessGateDependencies;
  /**
   * Uids of pods whose last answer was "allowed". These pods can restart while the API server is
   * unreachable.
   */
  readonly #allowed = new Set<string>();

  constructor(policy: HostProcessPolicy, dependencies: HostProcessGateDependencies) {
    this.#policy = policy;
    this.#dependencies = dependencies;
  }

  /** Does not cache the result, because a namespace can get its label at any moment. Never rejects. */
  async check(pod: Pod): Promise<HostProcessVerdict> {
    if (this.#policy === "never")
      return forbiddenVerdict("its node runs with --host-processes=never");
    const { uid = "", namespace } = pod.metadata;
    try {
      const level = await this.#readLevel(pod);
      if (level === "privileged") {
        this.#allowed.add(uid);
        return ALLOWED;
      }
      this.forget(uid);
      return forbiddenVerdict(`namespace "${namespace}" enforces Pod Security "${level}"`);
    } catch (error) {
      if (this.#allowed.has(uid)) return ALLOWED;
      const message = `Cannot find out whether namespace "${namespace}" allows host processes: ${errorText(error)}`;
      return { kind: "unknown", message };
    }
  }

  forget(uid: string): void {
    this.#allowed.delete(uid);
  }

  async #readLevel(pod: Pod): Promise<string> {
    const { client, clock, node, signal: closing } = this.#dependencies;
    closing.throwIfAborted();
    const call = new AbortController();
    const abort = (): void => call.abort(new Error(`no answer within ${CHECK_TIMEOUT_MS} ms`));
    const timer = clock.schedule(CHECK_TIMEOUT_MS, abort);
    closing.addEventListener("abort", abort);
    try {
      const { signal } = call;
      await client.create(PODS, buildDryRunPod(pod, await node(signal)), { dryRun: true, signal });
      return "privileged";
    } catch (error) {
      const level = enforcedLevelOf(error);
      if (level === undefined) throw error;
      return level;
    } finally {
      timer.cancel();
      closing.removeEventListener("abort", abort);
    }
  }
}

function forbiddenVerdict(why: string): HostProcessVerdict {
  return { kind: "forbidden", message: `The pod may not run as processes of the machine: ${why}` };
}
