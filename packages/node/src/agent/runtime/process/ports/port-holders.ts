/**
 * Finds the owners of the sockets that answer on pod addresses. Pods in this runtime share the
 * machine's network, so a server that listens on all addresses answers for every pod. Linux only.
 * Other systems do not provide the information, so no conflicts are detected there.
 *
 * Each check reads the machine's socket table, which takes a few milliseconds in another thread. A
 * socket's owner is cached while the socket exists, because finding the owner requires a search
 * through processes.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { findAcceptingSockets, readSockets, type ListeningSocket } from "@sagong/network/proxy";
import { readRecordFile } from "../../../record-file.ts";
import type { PodSandbox, PodSandboxConfig } from "../../model/pod-sandbox.ts";
import type { Listener, PortOwner, PortAddress } from "../../model/port-holders.ts";
import type { PodNetwork } from "../../network/pod-network.ts";
import { findDescendants, hasOwnNetwork } from "../../proc-files.ts";
import { readRecord } from "../../records/container-record.ts";
import type { ContainerRuntime } from "../../runtime.ts";
import {
  findSocketOwners,
  findDescendantSockets,
  type SocketProcess,
} from "../container-processes.ts";

type Protocol = PortAddress["protocol"];

export interface SandboxProcesses {
  readonly pod: PodSandboxConfig;
  /** The wrapper process id of each running container in the pod. */
  readonly wrappers: readonly number[];
}

/**
 * Returns the runtime's port functions that the machine and the pod network support. `rootDir` is
 * the process runtime's folder.
 */
export function portFinders(
  rootDir: string,
  network: PodNetwork,
  sandbox: (id: string) => SandboxProcesses | undefined,
): Pick<ContainerRuntime, "findListeners" | "findPortHolders"> {
  if (!existsSync("/proc/net/tcp")) return {};
  const holders = new PortHolders(rootDir, sandbox);
  const findListeners = (sandboxId: string): Promise<readonly Listener[]> =>
    holders.listeners(sandboxId);
  if (network.connect) return { findListeners };
  return { findListeners, findPortHolders: (places) => holders.find(places) };
}

class PortHolders {
  readonly #sandbox: (id: string) => SandboxProcesses | undefined;
  readonly #rootDir: string;
  /** Cache of owners, keyed by inode. */
  #owners = new Map<string, SocketOwner>();

  constructor(rootDir: string, sandbox: (id: string) => SandboxProcesses | undefined) {
    this.#rootDir = rootDir;
    this.#sandbox = sandbox;
  }

  async find(places: readonly PortAddress[]): Promise<readonly (readonly PortOwner[])[]> {
    const tables = new Map<Protocol, readonly ListeningSocket[]>();
    for (const protocol of new Set(places.map((place) => place.protocol))) {
      tables.set(protocol, await readSockets(protocol));
    }
    this.#pruneClosedSockets(new Set([...tables.values()].flat().map(({ inode }) => inode)));
    const found = places.map((place) =>
      findAcceptingSockets(tables.get(place.protocol) ?? [], place),
    );
    this.#resolveOwners(places, found);
    return places.map((place, i) =>
      (found[i] ?? []).map(({ address, inode }) => {
        const known = this.#owners.get(inode);
        if (known) return { address, ...known };
        const pod = this.#presumedOwner(place, address);
        return { address, pod, ...(pod ? { isPresumed: true } : {}) };
      }),
    );
  }

  /**
   * Returns all sockets on which the pod's processes listen, in the pod's own network or the
   * machine's.
   */
  async listeners(sandboxId: string): Promise<readonly Listener[]> {
    const sandbox = this.#sandbox(sandboxId);
    const inside = (sandbox?.wrappers ?? []).flatMap(findDescendants).find(hasOwnNetwork);
    const all: Listener[] = [];
    for (const protocol of PROTOCOLS) {
      const sockets = await readSockets(protocol, inside);
      all.push(...sockets.map(({ address, port }) => ({ protocol, address, port })));
    }
    if (inside !== undefined) return all;
    const isRoot = process.getuid?.() === 0;
    const holders = await this.find(
      all.map(({ port, protocol }) => ({ sandboxId, port, protocol })),
    );
    return all.flatMap((one, i) => {
      const holder = holders[i]?.find(({ address }) => address === one.address);
      if (holder?.pod) return holder.pod.uid === sandbox?.pod.uid ? one : [];
      return isRoot ? [] : { ...one, isPresumed: true };
    });
  }

  /**
   * Returns the presumed owner of a socket. Processes with capabilities hide their files from all
   * users except root. In that case, a process that listens on the pod's own address is assumed to
   * belong to the pod, because nobody else knows this address.
   */
  #presumedOwner(
    { sandboxId, ...place }: PortAddress,
    bound: string,
  ): PodSandboxConfig | undefined {
    const isRoot = process.getuid?.() === 0;
    return isRoot || bound !== place.address ? undefined : this.#sandbox(sandboxId)?.pod;
  }

  #pruneClosedSockets(present: ReadonlySet<string>): void {
    this.#owners = new Map([...this.#owners].filter(([inode]) => present.has(inode)));
  }

  #resolveOwners(
    places: readonly PortAddress[],
    found: readonly (readonly ListeningSocket[])[],
  ): void {
    const unknown = new Set(
      found
        .flatMap((sockets) => sockets.map(({ inode }) => inode))
        .filter((inode) => !this.#owners.has(inode)),
    );
    // The expected pods are searched first, because a pod usually answers on its own port.
    for (const { sandboxId } of places) {
      if (unknown.size === 0) return;
      const sandbox = this.#sandbox(sandboxId);
      for (const wrapper of sandbox?.wrappers ?? []) {
        for (const inode of findDescendantSockets(wrapper, unknown)) {
          if (sandbox) this.#owners.set(inode, { pod: sandbox.pod });
          unknown.delete(inode);
        }
      }
    }
    if (unknown.size === 0) return;
    for (const [inode, home] of findSocketOwners(unknown)) {
      this.#owners.set(inode, this.#ownerOf(home));
    }
  }

  #ownerOf({ pid, program, folder }: SocketProcess): SocketOwner {
    const pod = folder === undefined ? undefined : podOfContainer(folder);
    if (folder === undefined || !pod) return { pod, outsider: { pid, program } };
    const rootDir = dirname(dirname(folder));
    if (clusterFolder(rootDir) === clusterFolder(this.#rootDir)) return { pod };
    return { pod, outsider: { pid, program, nodeFolder: dirname(rootDir) } };
  }
}

type SocketOwner = Pick<PortOwner, "pod" | "outsider">;

/**
 * Returns the cluster's folder. A runtime's folder is inside its node's folder, and all node
 * folders of a cluster have the same parent.
 */
function clusterFolder(rootDir: string): string {
  return dirname(dirname(rootDir));
}

const PROTOCOLS: readonly Protocol[] = ["TCP", "UDP"];

/** Reads the pod from the records of this or another process runtime. */
function podOfContainer(folder: string): PodSandboxConfig | undefined {
  try {
    const container = readRecord(folder);
    if (!container) return undefined;
    const sandboxDir = join(dirname(dirname(folder)), "sandboxes", container.sandboxId);
    return readRecordFile<PodSandbox>(join(sandboxDir, "sandbox.json"))?.config;
  } catch {
    return undefined; // The files were just removed, or belong to another user.
  }
}
