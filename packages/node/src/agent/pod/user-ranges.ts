/**
 * User id ranges for pods with their own user namespace (`hostUsers: false`). Each pod gets 65536
 * host ids for itself, and its user 0 maps to the first id. The range is stored with the pod's
 * sandbox, so the next agent knows which ranges are taken.
 */
import { createHash } from "node:crypto";
import { Mutex } from "@sagong/base";
import type { IdRange } from "../runtime/model/pod-sandbox.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";

/**
 * Size of a range, as in the kubelet. Kubernetes' validation allows runAsUser up to this value in
 * such pods.
 */
const LENGTH = 65_536;
/** Ranges that systems reserve for containers (systemd's "Users, Groups, UIDs and GIDs"). */
const FIRST = 8;
const LAST = 0x6fff;

export class UserRanges {
  readonly #runtime: Pick<ContainerRuntime, "listPodSandboxes">;
  /** Ranges of pods whose sandboxes are being created, keyed by uid. */
  readonly #reserved = new Map<string, IdRange>();
  /**
   * Serializes choosing and releasing ranges. Otherwise a range could look free because its new
   * sandbox is missing from a list that was read earlier.
   */
  readonly #mutex = new Mutex();

  constructor(runtime: Pick<ContainerRuntime, "listPodSandboxes">) {
    this.#runtime = runtime;
  }

  /**
   * Reserves a range while `use` creates the pod's sandbox, and returns the result of `use`. A pod
   * that already has a sandbox keeps its range.
   */
  async withRange<T>(uid: string, use: (range: IdRange) => Promise<T>): Promise<T> {
    const range = await this.#mutex.run(() => this.#chooseRange(uid));
    try {
      return await use(range);
    } finally {
      void this.#mutex.run(async () => this.#reserved.delete(uid));
    }
  }

  async #chooseRange(uid: string): Promise<IdRange> {
    const sandboxes = await this.#runtime.listPodSandboxes();
    const known = sandboxes.map(({ config }) => config);
    const own = known.find((one) => one.uid === uid)?.userNamespace;
    const taken = [...known.map(({ userNamespace }) => userNamespace), ...this.#reserved.values()];
    const range = own ?? findFreeRange(uid, new Set(taken.map((one) => one?.hostId)));
    this.#reserved.set(uid, range);
    return range;
  }
}

/**
 * Finds a free range. The search starts at a position derived from the pod's uid, so that agents on
 * the same machine rarely collide.
 */
function findFreeRange(uid: string, taken: ReadonlySet<number | undefined>): IdRange {
  const count = LAST - FIRST + 1;
  const start = createHash("sha256").update(uid).digest().readUInt32BE();
  for (let step = 0; step < count; step++) {
    const hostId = (FIRST + ((start + step) % count)) * LENGTH;
    if (!taken.has(hostId)) return { hostId, length: LENGTH };
  }
  throw new RangeError(`Cannot give the pod its own users: all ${count} ranges are in use`);
}
