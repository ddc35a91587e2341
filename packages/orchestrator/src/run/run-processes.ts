/** Runs a local cluster whose components are processes. */
import { availableParallelism } from "node:os";
import { NAMESPACES } from "@sagong/api";
import { LOCAL_NODE_PORTS } from "@sagong/api/extensions";
import { formatCount, errorText, reportSlowWait } from "@sagong/base";
import { isRestart } from "@sagong/base/terminal";
import { makeStoreCertificates } from "@sagong/client/pki";
import { closeDetour } from "@sagong/network/nftables";
import { checkPorts, ingressPortWarnings } from "../layout/check-ports.ts";
import { readMachineRecord, recordSuccessfulStart } from "../layout/cluster-record.ts";
import {
  type ComponentProcess,
  componentsOf,
  processesOf,
  restartOrder,
  stopOrder,
} from "../layout/component-commands.ts";
import { type ClusterLayout, storeAddresses } from "../layout/layout.ts";
import { writeKubeconfigs } from "../layout/write-kubeconfigs.ts";
import { migrateMovedFolder } from "./adopt-folder.ts";
import { endRemovedNodes, endUnmanagedPods } from "./end-removed-nodes.ts";
import { namespaceCommandPrefix } from "./node-namespaces.ts";
import { trustOnlyClusterCa } from "./own-authority.ts";
import { publishRestore } from "../backup/publish-restore.ts";
import { publishCa, publishJoinInfo } from "./publish-join-info.ts";
import {
  waitForAgentsListening,
  waitForApiServer,
  waitForDnsReady,
  hasLeader,
  waitForNodesReady,
  waitForStoreResponse,
  waitForStoreReady,
} from "./readiness.ts";
import { renewClusterCertificates, NO_HOLDERS } from "./renew-cluster-certificates.ts";
import type { ClusterNamespace, NamespaceDependencies } from "./rootless/cluster-namespace.ts";
import type { ClusterDependencies, BackgroundService, RunningCluster } from "./running-cluster.ts";
import { StartCrashes } from "./start-crashes.ts";
import { type StartStep, startOrder } from "./start-order.ts";
import { passOnReport } from "./start-reports.ts";
import { Supervisor } from "./supervisor.ts";
import { OWN_MEMBER_TITLE, storeTitle } from "./store-title.ts";

/**
 * Resolves when all components except DNS answer. On failure, stops everything and rejects with
 * `ClusterError`.
 */
export async function runProcesses(
  layout: ClusterLayout,
  dependencies: ClusterDependencies,
): Promise<RunningCluster> {
  const { clock, progress, program, memberChange } = dependencies;
  const crashes = new StartCrashes(layout);
  const signal = AbortSignal.any([dependencies.signal, crashes.signal]);
  await checkPorts(layout);
  for (const sentence of await ingressPortWarnings(layout)) progress.say(sentence);
  await endRemovedNodes(layout, dependencies);
  makeStoreCertificates(layout.storePkiDir, { clock, addresses: storeAddresses(layout) });
  const { say } = progress;
  const pki = await writeKubeconfigs(layout, { clock, say });
  const namespace = await openNamespace(layout, { clock, say, signal: dependencies.signal });
  const supervisor = new Supervisor({
    clock,
    program,
    report: (message) => {
      say(message);
      passOnReport(layout.dataDir, message);
    },
    onCrash: crashes.record,
    obstacle: dependencies.obstacle,
    entrance: (part) => namespace?.entrance(part) ?? namespaceCommandPrefix(layout, part),
    argsOf: (part) => currentArgs(layout, part),
  });
  const closing = new AbortController();
  let companion: BackgroundService | undefined;
  let simulated: BackgroundService | undefined;
  const endRenewal = renewClusterCertificates(layout, NO_HOLDERS, {
    clock,
    say,
    publishCa: (ca) => publishCa(layout, { clock, ca }),
  });
  const waitFor = (step: string, work: Promise<void> | undefined): Promise<void> =>
    reportSlowWait(work, clock, () => say(`Still waiting for ${step} to stop`));
  const close = async (): Promise<void> => {
    closing.abort();
    await waitFor("the certificate renewal", endRenewal());
    await waitFor("the simulated nodes", simulated?.close());
    await waitFor("the port relays", namespace?.localhost.endWatches());
    const order = isRestart(dependencies.signal) ? restartOrder(layout) : stopOrder(layout);
    // Without a majority of the machines, nothing can be stored, and each component would wait in
    // vain.
    const isLost = layout.machine !== undefined && !(await hasLeader(layout, clock));
    await supervisor.stop(isLost ? [order.flat()] : order);
    if (layout.machine !== undefined && layout.publicHosts && !isRestart(dependencies.signal))
      await closeDetour().catch((error: unknown) => say(errorText(error)));
    await waitFor("the machine's services", companion?.close());
    await waitFor("the network namespace", namespace?.close());
  };
  try {
    const leave = (): Promise<void> => supervisor.stopAndDetach(stopOrder(layout));
    const restart: Supervisor["restart"] = (...request) => supervisor.restart(...request);
    companion = await dependencies.companion?.({ leave, restart }, pki);
    signal.throwIfAborted();
    const members = layout.members.length;
    const isMember = ({ name }: ComponentProcess): boolean =>
      layout.members.some((one) => one.name === name);
    const parts = processesOf(
      layout,
      (name) => !namespace && namespaceCommandPrefix(layout, name).length > 0,
    );
    const trust = trustOnlyClusterCa(dependencies.env["NODE_OPTIONS"]);
    for (const part of parts.filter(isMember)) supervisor.start({ ...part, ...trust });
    // A member without a vote does not serve clients: the other components would fail.
    if (memberChange)
      await progress.step(`Store (${memberChange.what})`, () => memberChange.apply());
    const processors = availableParallelism();
    const order = startOrder(
      parts.filter((part) => !isMember(part)),
      { processors: processors - members, hasRun: layout.hasRun || layout.machine !== undefined },
    );
    const start = (step: StartStep): void =>
      order.get(step)?.forEach((part) => supervisor.start(part));
    await migrateMovedFolder(layout, { clock, progress, signal });
    start("begin");
    const awaitAnswer = async (): Promise<void> => {
      await waitForStoreResponse(layout, { clock, signal });
      start("store-answers");
    };
    const awaitReady = (): Promise<void> => waitForStoreReady(layout, { clock, signal });
    if (layout.machine === undefined) {
      await progress.step(storeTitle(members), () => awaitAnswer().then(awaitReady));
    } else {
      await progress.step(OWN_MEMBER_TITLE, awaitAnswer);
      const { readStoreTitle } = await import("./read-store-title.ts"); // Loads the store's client.
      await progress.step(await readStoreTitle(layout, { clock, signal }), awaitReady);
    }
    recordSuccessfulStart(layout.dataDir, layout.nodes.length);
    const client = await progress.step("API server", () =>
      waitForApiServer(layout, { clock, signal }),
    );
    start("api-server-ready");
    namespace?.localhost.watchObjects();
    const nodes = layout.nodes.length;
    await progress.step(`Controllers, scheduler, ${formatCount(nodes, "node")}`, () =>
      Promise.all([
        waitForNodesReady(layout, { clock, signal, client }).then(() =>
          waitForAgentsListening(layout, { clock, signal }),
        ),
        publishRestore(layout.dataDir, client),
        publishJoinInfo(layout, { client, ca: pki.ca }),
      ]),
    );
    const annotations = { [LOCAL_NODE_PORTS]: namespace ? "true" : null };
    await client.patch(
      NAMESPACES,
      { name: "kube-system" },
      { metadata: { annotations } },
      { type: "merge" },
    );
    await client.close();
    start("nodes-ready");
    simulated = await startSimulation(layout, dependencies);
    // DNS is ready a little later. No other step waits for it.
    waitForDnsReady(layout, { clock, signal: closing.signal }).catch((error: unknown) => {
      if (!closing.signal.aborted) progress.say(errorText(error));
    });
  } catch (error) {
    await close();
    if (layout.machine !== undefined && signal.aborted && !isRestart(signal))
      await endUnmanagedPods(layout, dependencies);
    throw crashes.signal.aborted ? crashes.signal.reason : error;
  }
  const clientUrls = layout.members.map(({ clientUrl }) => clientUrl);
  return { clientUrls, pids: () => supervisor.pids(), lost: namespace?.lost, close };
}

/** Undefined if the cluster has no simulated nodes, and had none at its last start. */
async function startSimulation(
  layout: ClusterLayout,
  dependencies: ClusterDependencies,
): Promise<BackgroundService | undefined> {
  if (!layout.simulatedNodes) return undefined;
  const { connectSimulatedNodes } = await import("./run-simulated-nodes.ts"); // Few clusters have any.
  const title = formatCount(layout.simulatedNodes.count, "simulated node");
  return dependencies.progress.step(title, () => connectSimulatedNodes(layout, dependencies));
}

/** Undefined if the components run in the machine's network. */
async function openNamespace(
  layout: ClusterLayout,
  dependencies: NamespaceDependencies,
): Promise<ClusterNamespace | undefined> {
  if (!layout.isInNamespace) return undefined;
  const { openClusterNamespace } = await import("./rootless/cluster-namespace.ts"); // Only needed without root.
  return openClusterNamespace(layout, dependencies);
}

/**
 * Returns a component's current arguments. A machine's API server flags may have changed since the
 * machine started.
 */
function currentArgs(layout: ClusterLayout, { name, args }: ComponentProcess): readonly string[] {
  const apiServerArgs = readMachineRecord(layout.dataDir)?.apiServerArgs;
  if (name !== "apiserver" || apiServerArgs === undefined) return args;
  const current = componentsOf({ ...layout, apiServerArgs }).find((part) => part.name === name);
  return current?.args ?? args;
}
