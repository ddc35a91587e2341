/** The store of a test suite: one member, with its data in memory and without a port for peers. */
import { randomSeed } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { loadStoreConfig, memoryMemberDisk, type RunningStore, startStore } from "@sagong/kv";
import { type DaemonDependencies, type RunningDaemon, runDaemon } from "../daemon/run-daemon.ts";

export interface MemoryStore extends RunningDaemon, Pick<RunningStore, "memoryChannel"> {}

/** The program `etcd` of `sagong envtest --real-etcd`. */
export function runEtcd(args: readonly string[], io: Io): Promise<number> {
  const start = (surroundings: DaemonDependencies) => startMemoryStore(args, surroundings);
  return runDaemon({ name: "envtest", logLevel: "info", start }, io);
}

/** `args` are etcd's flags. Without them, the store has no port and serves only this process. */
export async function startMemoryStore(
  args: readonly string[] | undefined,
  { clock, logger }: DaemonDependencies,
): Promise<MemoryStore> {
  const loaded = loadStoreConfig(args ?? [], {});
  if (loaded.kind !== "config")
    throw new Error(loaded.kind === "error" ? loaded.error : `see sagong store --${loaded.kind}`);
  if (args) for (const warning of loaded.warnings) logger.warn(warning);
  const store = await startStore(
    { ...loaded.config, listenPeerUrls: [], ...(args ? {} : { listenClientUrls: [] }) },
    { clock, logger, randomSeed: randomSeed(), disk: memoryMemberDisk() },
  );
  return {
    lost: new Promise((_resolve, reject) => void store.onFatal(reject)),
    memoryChannel: () => store.memoryChannel(),
    close: () => store.close(),
  };
}
