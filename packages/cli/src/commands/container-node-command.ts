/**
 * `sagong container-node`: the part of `--in` that runs inside the container, and the relay outside
 * it. This command is internal. Its caller always has the same version.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { loadKubeconfig } from "@sagong/client/rest";
import { findNftablesProblem } from "@sagong/network/proxy";
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import {
  type ClusterAccess,
  clusterPorts,
  containerLayout,
  INNER_DATA_DIR,
  openRelays,
  RELAY_KEY,
  runHostRelay,
} from "@sagong/orchestrator/in-container";
import {
  ignoredFlagsWarning,
  waitForClusterReady,
  recordedMembers,
} from "@sagong/orchestrator/parts";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import { startCommand } from "./start.ts";

const STORE_FILES = ["ca.crt", "admin.crt", "admin.key"];

const ACTIONS: ReadonlyMap<string, (io: Io) => Promise<unknown>> = new Map(
  Object.entries({ access: waitForClusterAccess, images: listImageDigests }),
);

export async function containerNodeCommand(
  [name = "", ...args]: readonly string[],
  io: Io,
): Promise<number> {
  if (name === "run") return run(args, io);
  const command = { command: "container-node", dataDir: INNER_DATA_DIR };
  if (name === "relay")
    return runForegroundCommand(command, io, () => runHostRelay(args[0] ?? "", io));
  const action = ACTIONS.get(name);
  if (action)
    return runForegroundCommand(command, io, async () => io.out(JSON.stringify(await action(io))));
  printError(io, "sagong container-node: only `sagong start --in` runs this command");
  return EXIT_USAGE;
}

async function run([members = "", ...args]: readonly string[], io: Io): Promise<number> {
  const dataDir = INNER_DATA_DIR;
  const layout = containerLayout({ dataDir, members: Number(members), portOffset: 0 });
  const close = await openRelays(clusterPorts(layout), io.env[RELAY_KEY] ?? "");
  try {
    const own = [`--data-dir=${dataDir}`, `--members=${members}`, "--network=pods"];
    const problem = await findNftablesProblem();
    if (problem !== undefined) {
      io.err(`Services use the userspace proxy, because the kernel refuses nftables: ${problem}\n`);
      own.push("--proxy-mode=userspace");
    }
    // The summary has paths and ports that are wrong outside the container.
    return await startCommand([...own, ...args], { ...io, out: () => {} });
  } finally {
    close();
  }
}

/** Waits until the cluster is ready. */
async function waitForClusterAccess({ env, signal }: Io): Promise<ClusterAccess> {
  await waitForClusterReady(INNER_DATA_DIR, { clock: realClock(), signal });
  const members = recordedMembers(INNER_DATA_DIR) ?? 1;
  const layout = containerLayout({ dataDir: INNER_DATA_DIR, members, portOffset: 0 });
  const { kubeconfig, storePkiDir } = layout;
  const config = loadKubeconfig({
    path: kubeconfig,
    context: KUBECONFIG_CONTEXT,
    isUntrusted: true,
  });
  const { caData: ca = "", certData: cert = "", keyData: key = "" } = config;
  const storeFiles = Object.fromEntries(
    STORE_FILES.map((name) => [name, readFileSync(join(storePkiDir, name), "utf8")]),
  );
  const forbidsHostProcesses = !ignoredFlagsWarning(INNER_DATA_DIR, {
    "--host-processes": "never",
  });
  return {
    members,
    ca,
    pair: { cert, key },
    storeFiles,
    forbidsHostProcesses,
    relayKey: env[RELAY_KEY],
  };
}

/** Digests by name. */
async function listImageDigests(io: Io): Promise<Readonly<Record<string, string>>> {
  const all = await (await openStore(io)).list();
  return Object.fromEntries(all.map(({ name, target }) => [name, target.digest]));
}

function openStore({ env }: Io): Promise<ImageStore> {
  return ImageStore.open(defaultStoreFolder(env), realClock());
}
