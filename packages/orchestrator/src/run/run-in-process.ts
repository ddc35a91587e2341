/**
 * Runs a local cluster in this process, with the usual components, flags, ports and folders.
 * Function calls replace the network between the components and the API server, and between the API
 * server and the store.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { RunningApiServer } from "@sagong/apiserver";
import { seededRandom } from "@sagong/base";
import { logStalls, randomSeed, streamLogger } from "@sagong/base/real";
import { makeStoreCertificates } from "@sagong/client/pki";
import type { NodeAgent } from "@sagong/node";
import type { Channel } from "@sagong/rpc";
import { publishCaCertificate } from "../joining/publish-cluster.ts";
import { checkPorts, ingressPortWarnings } from "../layout/check-ports.ts";
import { recordSuccessfulStart } from "../layout/cluster-record.ts";
import { type ClusterLayout, storeAddresses } from "../layout/layout.ts";
import { writeKubeconfigs } from "../layout/write-kubeconfigs.ts";
import { migrateMovedFolder } from "./adopt-folder.ts";
import { ControlLoops } from "./control-loops.ts";
import { checkLimits } from "./check-limits.ts";
import { endRemovedNodes } from "./end-removed-nodes.ts";
import {
  type Closable,
  runControllers,
  runProxy,
  runScheduler,
  runIngress,
  runMetricsServer,
  runDns,
  runApiServer,
  runNode,
} from "./in-process-components.ts";
import { LogFile } from "./log-file.ts";
import { publishRestore } from "../backup/publish-restore.ts";
import { publishJoinInfo } from "./publish-join-info.ts";
import { waitForBootstrap, hasLeader, waitForNodesReady, waitForStoreReady } from "./readiness.ts";
import { renewClusterCertificates } from "./renew-cluster-certificates.ts";
import type { ClusterDependencies, RunningCluster } from "./running-cluster.ts";
import { type StartedMembers, startMembers } from "./start-members.ts";
import { readStoreTitle } from "./read-store-title.ts";
import { OWN_MEMBER_TITLE, storeTitle } from "./store-title.ts";

/**
 * Number of parts that a leaving machine still needs. They are the first to start: log, companion,
 * store and API server.
 */
const LEAVING_PARTS = 4;

/** The components that a reset of the cluster needs. */
export interface ResetParts {
  readonly api: RunningApiServer;
  /** By node name. */
  readonly agents: ReadonlyMap<string, NodeAgent>;
  readonly loops: ControlLoops;
}

export interface InProcessRun extends RunningCluster, ResetParts {
  /**
   * Opens channels to the members, with access to the guarded keys. The caller closes the channels.
   */
  readonly storeChannels: () => readonly Channel[];
  readonly faults: StartedMembers["faults"];
}

/** Resolves when all components answer. On failure, stops everything and rejects. */
export async function runSingle(
  layout: ClusterLayout,
  dependencies: ClusterDependencies,
): Promise<InProcessRun> {
  const { clock, progress, signal, memberChange } = dependencies;
  checkLimits({ isSingle: true, members: layout.members.length });
  await checkPorts(layout);
  for (const sentence of await ingressPortWarnings(layout)) progress.say(sentence);
  await endRemovedNodes(layout, dependencies);
  mkdirSync(layout.logDir, { recursive: true });
  const log = new LogFile(join(layout.logDir, "sagong.log"), progress);
  const around = {
    clock,
    random: seededRandom(randomSeed()),
    logger: streamLogger({ level: "info", clock, write: (text) => log.write(text) }),
  };
  const stopStallLog = logStalls(around.logger);
  const closeLog = (): Promise<void> => {
    stopStallLog();
    return log.close();
  };
  const parts: Closable[] = [{ close: closeLog }];
  const { say } = progress;
  let faults: StartedMembers["faults"];
  const canStore = async (): Promise<boolean> =>
    faults
      ? faults.leader({ timeoutMs: 0 }).then(Boolean, () => false)
      : layout.machine === undefined || hasLeader(layout, clock);
  // Components stop in the reverse order of their start: node agents end their pods while the API
  // server can still store their status.
  const close = async (): Promise<void> => {
    // Without a majority of the members, nothing can be stored, and each component would wait in vain.
    if (!(await canStore())) await Promise.all(parts.splice(1).map((part) => part.close()));
    for (const part of parts.toReversed()) await part.close();
  };
  try {
    if (dependencies.companion) {
      makeStoreCertificates(layout.storePkiDir, { clock, addresses: storeAddresses(layout) });
      const pki = await writeKubeconfigs(layout, { clock, say });
      const kept = LEAVING_PARTS;
      const leave = async (): Promise<void> => {
        while (parts.length > kept) await parts.pop()?.close();
      };
      parts.push(await dependencies.companion({ leave }, pki));
      signal.throwIfAborted();
    }
    const title =
      layout.machine === undefined ? storeTitle(layout.members.length) : OWN_MEMBER_TITLE;
    const store = await progress.step(title, () =>
      startMembers(layout, { ...dependencies, ...around }),
    );
    parts.push(store);
    faults = store.faults;
    if (memberChange)
      await progress.step(`Store (${memberChange.what})`, () => memberChange.apply());
    if (layout.machine !== undefined)
      await progress.step(await readStoreTitle(layout, { clock, signal }), () =>
        waitForStoreReady(layout, { clock, signal }),
      );
    await migrateMovedFolder(layout, { clock, progress, signal });
    if (layout.isKept) recordSuccessfulStart(layout.dataDir, layout.nodes.length);
    const addOns = await dependencies.loadAddOns();
    const api = await progress.step("API server", async () => {
      const server = await runApiServer(layout, {
        ...around,
        store,
        progress,
        options: { ...dependencies.apiServer, addOns: addOns.apiServer },
      });
      parts.push(server);
      await waitForBootstrap(server, { clock, signal });
      return server;
    });
    const client = api.inProcessClient();
    const agents = new Map<string, NodeAgent>();
    const loops = await progress.step("Controllers, scheduler, nodes", async () => {
      const cluster = { ...around, layout, api, parts, env: dependencies.env, addOns };
      for (const node of layout.nodes) agents.set(node.name, await runNode(node, cluster));
      const schedulerMetrics = await runMetricsServer(
        { name: "scheduler", port: layout.schedulerPort },
        cluster,
      );
      const controllerMetrics = await runMetricsServer(
        { name: "controller-manager", port: layout.controllerManagerPort },
        cluster,
      );
      if (layout.isKept) {
        const components = [schedulerMetrics, controllerMetrics].flatMap(
          (one) => one?.server ?? [],
        );
        parts.push({
          close: renewClusterCertificates(
            layout,
            { agents, components },
            { clock, say, publishCa: (ca) => publishCaCertificate(ca, client) },
          ),
        });
      }
      const started = new ControlLoops((start) => [
        runScheduler(schedulerMetrics?.registry, cluster),
        runControllers(controllerMetrics?.registry, start, cluster),
      ]);
      parts.push(started);
      // Nodes become ready at the same time.
      if (layout.isKept || layout.podDns !== undefined) await runDns(cluster);
      if (layout.isKept) await runIngress(cluster);
      if (layout.proxyMode !== "none") await runProxy(cluster);
      if (layout.simulatedNodes) {
        const { runSimulatedNodes } = await import("./run-simulated-nodes.ts"); // Few clusters have any.
        parts.push(await runSimulatedNodes(layout, { ...around, signal, client }));
      }
      await waitForNodesReady(layout, { clock, signal, client });
      await publishRestore(layout.dataDir, client);
      if (layout.isKept) await publishJoinInfo(layout, { client, ca: api.pki.ca });
      return started;
    });
    return {
      api,
      agents,
      loops,
      clientUrls: store.clientUrls,
      faults,
      pids: () => new Map(),
      storeChannels: () => store.channels(),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}
