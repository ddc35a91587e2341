/**
 * Starts a Sagong member and the original etcd for a comparison. Each is a process with its own
 * ports and folder.
 */
import { createChannel } from "@sagong/rpc";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EtcdProcess } from "../../support/etcd-process.ts";
import { PEERS } from "./names.ts";
import { OurStore } from "./our-store.ts";
import { OracleServer } from "./server.ts";

export interface ServerPair {
  readonly ours: OracleServer;
  /** The original etcd. */
  readonly theirs: OracleServer;
  /** The processes behind `ours`. */
  readonly store: OurStore;
  /** Minor release of the original, for example 4 for 3.4.23. */
  readonly minor: number;
  /** A folder for backups. */
  readonly dir: string;
  readonly stop: () => Promise<void>;
}

/** Linux folder that is stored in memory. */
const MEMORY = "/dev/shm";
/**
 * Number of peer URLs. etcd derives a member's id from its URLs and the current second, so programs
 * that run within the same second need different URLs.
 */
const PEERS_STARTED = 32 * PEERS.length;

/** The lowest bcrypt cost, because the passwords need no protection. */
const FLAGS = { "bcrypt-cost": 4 };

/** `etcd` is the path of the original. `mutant` names a mistake to put into our store. */
export async function startPair(etcd: string, mutant?: string): Promise<ServerPair> {
  // Both servers write to the disk before they answer. On a real disk this takes most of the time.
  const dir = mkdtempSync(join(existsSync(MEMORY) ? MEMORY : tmpdir(), "sagong-oracle-"));
  const original = new EtcdProcess();
  // etcd gets one request at a time. More threads would only spend time on waking each other.
  original.env = { GOMAXPROCS: "1", GOGC: "400" };
  const store = new OurStore({ dir, flags: FLAGS, mutant });
  const flags = Object.entries({ ...FLAGS, "data-dir": join(dir, "etcd") }).map(
    ([name, value]) => `--${name}=${value}`,
  );
  const peers = await Promise.all(Array.from({ length: PEERS_STARTED }, startSilentPeer));
  const stopProcesses = async (): Promise<void> => {
    await Promise.all([original.stop("SIGKILL"), store.stop()]);
    for (const peer of peers) peer.stop();
    rmSync(dir, { recursive: true, force: true });
  };
  const starts = [original.start(etcd, flags), store.start()];
  if ((await Promise.allSettled(starts)).some(({ status }) => status === "rejected")) {
    await stopProcesses();
    await Promise.all(starts);
  }
  const urls = peers.map(({ url }) => url);
  const theirs = new OracleServer(createChannel({ endpoint: `http://${original.endpoint}` }), urls);
  return {
    ours: new OracleServer(store.channel, urls),
    theirs,
    store,
    minor: await theirs.minorRelease(),
    dir,
    async stop() {
      await stopProcesses();
      await theirs.channel.close();
    },
  };
}

/** Starts a server for the URL of a member that never starts. It closes every connection. */
async function startSilentPeer(): Promise<{ readonly url: string; readonly stop: () => void }> {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  if (typeof address !== "object" || !address) throw new Error("no port was given");
  return { url: `http://127.0.0.1:${address.port}`, stop: () => server.close() };
}
