/**
 * Reacts to what the cluster asks of this machine: restart its components, leave the cluster, or
 * stop after it was removed. Checks every two seconds, through any API server that works.
 */
import { CONFIG_MAPS, ifFound, isCertificateRevoked, NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { ClusterError } from "../layout/options.ts";
import {
  certificatesOf,
  CONTROL_PLANE_LABEL,
  type Note,
  readMachineAnnotation,
  NOTES,
  annotationsPatch,
  REMOVED_MACHINES,
  REVOKED_CERTIFICATES,
  wasRemoved,
} from "./machine-messages.ts";

export interface MachineTasksOptions {
  readonly nodeName: string;
  /** See `NOTES.machine`. */
  readonly machineId: string;
  readonly isControlPlane: boolean;
  /** The machine's data directory. */
  readonly dataDir: string;
  /** Serial numbers of the certificates that the machine currently uses. */
  readonly certificates: () => readonly string[];
}

export interface MachineTasksDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Restarts all components, one after the other. Undefined if the machine cannot restart them. */
  readonly restart?: (() => Promise<void>) | undefined;
  /** Rejects these certificates from now on. Undefined if the machine serves no clients. */
  readonly revoke?: ((serials: readonly string[]) => void) | undefined;
  /** Stops pods and everything that works on the cluster. */
  readonly leave: () => Promise<void>;
}

const POLL_MS = 2_000;
/** Interval between the annotation updates that report a restart still in progress. */
const RESTARTING_MS = 10_000;

/** Error for a machine that the cluster has removed. No later start can succeed. */
export class MachineRemovedError extends ClusterError {}

export class MachineTasks {
  readonly #options: MachineTasksOptions;
  readonly #dependencies: MachineTasksDependencies;
  readonly #closing = new AbortController();
  readonly #done: Promise<void>;
  readonly #removed = Promise.withResolvers<never>();
  /** Rejects with `MachineRemovedError` after the machine was removed from the cluster. */
  readonly removed: Promise<never> = this.#removed.promise;
  readonly #checked = Promise.withResolvers<void>();
  /** Resolves after the first answer from the cluster. */
  readonly checked: Promise<void> = this.#checked.promise;
  readonly #registered = Promise.withResolvers<void>();
  /** Resolves when the machine's node has the machine's ID and role. */
  readonly registered: Promise<void> = this.#registered.promise;

  constructor(options: MachineTasksOptions, dependencies: MachineTasksDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.removed.catch(() => {}); // Prevents an unhandled rejection while no caller awaits it.
    this.#done = this.#poll();
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#done;
  }

  async #poll(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      try {
        const isRemoved = await this.#check();
        this.#checked.resolve();
        if (isRemoved) return;
      } catch (error) {
        if (isCertificateRevoked(error)) return this.#handleRemoval();
        logger.debug("cannot reach the cluster", { error: errorText(error) });
      }
      await sleep(clock, POLL_MS, signal);
    }
  }

  /** Runs one check. Returns true if no further checks are needed. */
  async #check(): Promise<boolean> {
    const { client } = this.#dependencies;
    const { nodeName: name, machineId, isControlPlane } = this.#options;
    const { signal } = this.#closing;
    await this.#revoke();
    const node = await ifFound(client.get(NODES, { name }, { signal }));
    if (!node || readMachineAnnotation(node, "machine") !== machineId) {
      // A worker may not read this list. Its revoked certificate tells it of its removal.
      const removed = isControlPlane
        ? await ifFound(client.get(CONFIG_MAPS, REMOVED_MACHINES, { signal }))
        : undefined;
      if (wasRemoved(removed, machineId)) {
        this.#handleRemoval();
        return true;
      }
      if (node) await this.#register();
      return false;
    }
    this.#registered.resolve();
    const known = certificatesOf(node);
    const added = this.#options.certificates().filter((serial) => !known.includes(serial));
    if (added.length > 0)
      await this.#annotate(node, { certificates: [...known, ...added].join(",") });
    await this.#handleRequests(node);
    return false;
  }

  async #revoke(): Promise<void> {
    const { client, revoke } = this.#dependencies;
    if (!revoke) return;
    const { signal } = this.#closing;
    const revoked = await ifFound(client.get(CONFIG_MAPS, REVOKED_CERTIFICATES, { signal }));
    revoke(Object.keys(revoked?.data ?? {}));
  }

  #handleRemoval(): void {
    const { nodeName: name, isControlPlane, dataDir } = this.#options;
    const again = isControlPlane ? "join --control-plane" : "join";
    this.#removed.reject(
      new MachineRemovedError(
        `machine ${name} was removed from the cluster; to join again, move ${dataDir} aside and run \`sagong ${again}\` with a new token. That folder may have the only copy of its volumes`,
      ),
    );
    this.#checked.resolve();
  }

  async #register(): Promise<void> {
    const { nodeName: name, machineId, isControlPlane } = this.#options;
    const annotations = { [NOTES.machine]: machineId };
    const labels = isControlPlane ? { [CONTROL_PLANE_LABEL]: "" } : {};
    const patch = { metadata: { annotations, labels } };
    const { signal } = this.#closing;
    await this.#dependencies.client.patch(NODES, { name }, patch, { type: "merge", signal });
    this.#registered.resolve();
  }

  async #handleRequests(node: Node): Promise<void> {
    const { restart, leave, logger } = this.#dependencies;
    const [leaves, restarts] = [
      readMachineAnnotation(node, "leave"),
      readMachineAnnotation(node, "restart"),
    ];
    if (leaves !== undefined && readMachineAnnotation(node, "left") !== leaves) {
      logger.info("leaving the cluster");
      await leave();
      await this.#annotate(node, { left: leaves });
    }
    const isDone = readMachineAnnotation(node, "restarted") === restarts;
    if (restarts === undefined || isDone || hasReportedFailure(node, restarts)) return;
    try {
      if (!restart)
        throw new Error("it runs in one process (--single): stop it, and start it again");
      logger.info("restarting all components");
      await this.#withHeartbeat(node, { restarts, work: restart });
      await this.#annotate(node, { restarted: restarts });
    } catch (error) {
      if (this.#closing.signal.aborted) return;
      await this.#annotate(node, { restartFailed: `${restarts} ${errorText(error)}` });
    }
  }

  /** Sends heartbeats, so that the operator sees that a long restart is still in progress. */
  async #withHeartbeat(
    node: Node,
    { restarts, work }: { readonly restarts: string; readonly work: () => Promise<void> },
  ): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const done = new AbortController();
    const { signal } = done;
    const sendHeartbeats = async (): Promise<void> => {
      for (let count = 1; !signal.aborted; count++) {
        await this.#annotate(node, { restarting: `${restarts} ${count}` }, signal).catch(
          (error: unknown) => logger.debug("cannot reach the cluster", { error: errorText(error) }),
        );
        await sleep(clock, RESTARTING_MS, signal);
      }
    };
    const heartbeats = sendHeartbeats();
    try {
      await work();
    } finally {
      done.abort(new Error("done"));
      await heartbeats;
    }
  }

  async #annotate(
    { metadata: { name = "" } }: Node,
    changed: Readonly<Partial<Record<Note, string>>>,
    signal: AbortSignal = this.#closing.signal,
  ): Promise<void> {
    const options = { type: "merge", signal } as const;
    await this.#dependencies.client.patch(NODES, { name }, annotationsPatch(changed), options);
  }
}

/** Whether the machine has already reported that this restart failed. */
function hasReportedFailure(node: Node, restart: string): boolean {
  return readMachineAnnotation(node, "restartFailed")?.startsWith(`${restart} `) ?? false;
}
