/** All open shells. A shell stays open for a while after its page disconnects. */
import { randomBytes } from "node:crypto";
import { isApiError, qualifiedResource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Timer } from "@sagong/base";
import { defaultContainer, ObjectError } from "@sagong/client/objects";
import { ConnectionError } from "@sagong/client/rest";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ShellRequest } from "../../protocol/terminal.ts";
import { findTopOwner } from "../find-top-owner.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { findPods } from "../find-pods.ts";
import { Shell, type ShellListener } from "./shell.ts";

/** Time limit for a page to reconnect. */
const KEPT_MS = 5 * 60_000;
const MAX_SHELLS = 50;
const NAME_BYTES = 16;

export class Shells {
  readonly #shells = new Map<string, Shell>();
  /** Timers that end shells whose page has disconnected. */
  readonly #timers = new Map<Shell, Timer>();

  /** Opens a shell, or finds the one that the page had before an interruption. */
  async open(request: ShellRequest, cluster: ClusterAccess): Promise<Shell> {
    const { place, resumed } = request;
    if (resumed) {
      const shell = this.#shells.get(resumed.shell);
      if (!shell) throw new ObjectError("the shell was closed because the page was away too long");
      this.#timers.get(shell)?.cancel();
      return shell;
    }
    if (this.#shells.size >= MAX_SHELLS) {
      throw new ObjectError(`expected at most ${MAX_SHELLS} open shells: close others first`);
    }
    const { pods } = await findPods(place, cluster);
    const [pod] = pods;
    if (!pod) throw new ObjectError(`${place.name} has no pod`);
    const container = request.container ?? defaultContainer(pod);
    if (container === undefined) throw new ObjectError(`${place.name} has no container`);
    const { namespace = "", name: podName = "" } = pod.metadata;
    const owner = findOwnerLocation({ type: "pods", namespace, name: podName }, cluster);
    const name = randomBytes(NAME_BYTES).toString("base64url");
    const source = { namespace, pod: podName, container };
    const findNext = async (): Promise<ObjectLocation> =>
      (await isGone(pod, cluster)) ? await owner : { type: "pods", namespace, name: podName };
    const shell = new Shell({ name, source, findNext }, cluster);
    this.#shells.set(name, shell);
    return shell;
  }

  /** Ends the shell unless its page comes back in time. */
  scheduleClose(shell: Shell, listener: ShellListener, { session }: ClusterAccess): void {
    if (!shell.detach(listener)) return;
    this.#timers.set(
      shell,
      session.clock.schedule(KEPT_MS, () => this.end(shell)),
    );
  }

  end(shell: Shell): void {
    shell.close();
    this.#timers.get(shell)?.cancel();
    this.#timers.delete(shell);
    for (const [name, one] of this.#shells) if (one === shell) this.#shells.delete(name);
  }

  close(): void {
    for (const shell of this.#shells.values()) this.end(shell);
  }
}

async function isGone({ metadata }: Pod, cluster: ClusterAccess): Promise<boolean> {
  const { namespace, name = "", uid } = metadata;
  try {
    const { object } = await findPods({ type: "pods", namespace, name }, cluster);
    return object.metadata.uid !== uid || object.metadata.deletionTimestamp !== undefined;
  } catch (error) {
    return isApiError(error, "NotFound"); // Without an answer, the same pod is the best guess.
  }
}

/**
 * Finds the object under which a pod's replacement will appear, which is the pod's workload. A
 * stateful set's pod returns under the same name. Called when a shell starts, because a rollout may
 * later delete the objects that link the pod to its workload.
 */
async function findOwnerLocation(
  pod: ObjectLocation,
  cluster: ClusterAccess,
): Promise<ObjectLocation> {
  try {
    const { resource, key } = await findTopOwner(pod, cluster);
    const type = qualifiedResource(resource);
    return type === "statefulsets.apps" ? pod : { type, ...key };
  } catch (error) {
    if (isApiError(error) || error instanceof ConnectionError) return pod;
    throw error;
  }
}
