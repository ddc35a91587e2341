/**
 * Starts the store for a single-process cluster. The store is one in-memory member, processes
 * that a test can fail, or members with data folders that restart after a failure.
 */
import { STORE_ROOT } from "@sagong/apiserver/storage";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { heapLimitBytes, randomSeed } from "@sagong/base/real";
import { makeStoreCertificates } from "@sagong/client/pki";
import { loadStoreConfig, memoryMemberDisk, startStore, type StoreConfig } from "@sagong/kv";
import type { Channel } from "@sagong/rpc";
import { storeArgs } from "../layout/component-commands.ts";
import { type ClusterLayout, type MemberLayout, storeAddresses } from "../layout/layout.ts";
import { whyRestartUnsafe } from "../layout/lost-members.ts";
import { ClusterError } from "../layout/options.ts";
import type { StoreFaults } from "../testing/stores/stores.ts";
import { RestartingStore } from "./restarting-store.ts";
import type { ClusterDependencies } from "./running-cluster.ts";

export interface StartedMembers {
  /** Client URLs with the ports that the system chose. */
  readonly clientUrls: readonly string[];
  /** Undefined unless the members are processes of a test. */
  readonly faults?: StoreFaults;
  /** Channels with all rights, one per member. The caller closes them. */
  channels(): readonly Channel[];
  close(): Promise<void>;
}

export interface MemberDependencies extends Pick<
  ClusterDependencies,
  "progress" | "obstacle" | "signal" | "env"
> {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** On failure, stops everything and rejects. */
export async function startMembers(
  layout: ClusterLayout,
  dependencies: MemberDependencies,
): Promise<StartedMembers> {
  if (layout.memberProcesses !== undefined) {
    const { startMemberProcesses } = await import("./start-member-processes.ts"); // Few clusters have any.
    return startMemberProcesses(layout, dependencies);
  }
  return layout.isKept ? startOnDisk(layout, dependencies) : startInMemory(layout, dependencies);
}

async function startOnDisk(
  layout: ClusterLayout,
  { clock, logger, progress, signal, ...around }: MemberDependencies,
): Promise<StartedMembers> {
  const folder = { dataDir: layout.dataDir, members: layout.members.length };
  const { obstacle = (part: string) => whyRestartUnsafe(folder, part) } = around;
  makeStoreCertificates(layout.storePkiDir, { clock, addresses: storeAddresses(layout) });
  const starts = await Promise.allSettled(
    layout.members.map((member) =>
      RestartingStore.start({
        name: member.name,
        clock,
        report: progress.say,
        obstacle,
        start: () =>
          startStore(storeConfig(layout, member), {
            clock,
            logger: logger.with({ part: member.name }),
            randomSeed: randomSeed(),
            heapBytes: heapShareOf(layout),
            signal,
          }),
      }),
    ),
  );
  const stores = starts.flatMap((start) => (start.status === "fulfilled" ? [start.value] : []));
  const close = async (): Promise<void> => {
    await Promise.all(stores.map((store) => store.close()));
  };
  for (const start of starts) {
    if (start.status === "fulfilled") continue;
    await close();
    throw start.reason;
  }
  return {
    clientUrls: layout.members.map(({ clientUrl }) => clientUrl),
    channels: () => stores.map((store) => store.memoryChannel()),
    close,
  };
}

/**
 * Starts a member in memory. There is no restart after a failure, because its data would be lost.
 * The member has no certificates and therefore no peer port. Only this process can access the
 * control plane's keys.
 */
async function startInMemory(
  layout: ClusterLayout,
  { clock, logger, progress }: MemberDependencies,
): Promise<StartedMembers> {
  const stores = await Promise.all(
    layout.members.map((member) =>
      startStore(
        { ...storeConfig(layout, member), listenPeerUrls: [], guardedPrefix: `${STORE_ROOT}/` },
        {
          clock,
          logger: logger.with({ part: member.name }),
          randomSeed: randomSeed(),
          heapBytes: heapShareOf(layout),
          disk: memoryMemberDisk(),
        },
      ),
    ),
  );
  for (const store of stores) {
    store.onFatal((error) => progress.say(`The store has stopped: ${errorText(error)}`));
  }
  return {
    clientUrls: stores.flatMap(({ clientUrls }) => clientUrls),
    channels: () => stores.map((store) => store.memoryChannel()),
    close: async () => {
      await Promise.all(stores.map((store) => store.close()));
    },
  };
}

function storeConfig(layout: ClusterLayout, member: MemberLayout): StoreConfig {
  const loaded = loadStoreConfig(storeArgs(layout, member), {});
  if (loaded.kind === "config") return loaded.config;
  throw new ClusterError(
    `Cannot start ${member.name}: ${loaded.kind === "error" ? loaded.error : loaded.kind}`,
  );
}

/**
 * The members share this process's heap equally. All other components together get one more share.
 */
function heapShareOf({ members }: ClusterLayout): number {
  return heapLimitBytes() / (members.length + 1);
}
