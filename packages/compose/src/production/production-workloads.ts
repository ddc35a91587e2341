/** Changes the workloads of a Compose project, so that they serve through releases and failures. */
import { WAIT_FOR_PORT, waitForPortText } from "@sagong/addons/annotations";
import { NAMES_SERVICE, STAYS_ON_FULL_DISK } from "@sagong/api/extensions";
import type { Toleration, TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import { usualPortOf, withAddresses } from "../addresses.ts";
import type { ProductionSettings } from "../compose/compose-context.ts";
import type { Remarks } from "../source/remarks.ts";
import type { SourceFiles } from "../source/source-files.ts";
import type { PodSettings, Rollout, StableAddress, Workload } from "../workload.ts";
import { withPublicAccess } from "./public-access.ts";
import { reportRole, reportStorage } from "./role-remarks.ts";
import { findServiceCalls } from "./service-calls.ts";
import { isClaim, type ProjectFacts, roleOf, type ServiceRole } from "./service-roles.ts";

/** Time in which all servers learn that a pod gets no more connections. A release does not wait for it. */
const DRAIN_SECONDS = 3;
/** Docker's default of `stop_grace_period`. Many programs ignore SIGTERM as process 1, and need all of it. */
const STOP_SECONDS = 10;
/** The node controller has already waited before it sets these taints. */
const LEAVE_SOON: readonly Toleration[] = ["not-ready", "unreachable"].map((state) => ({
  key: `node.kubernetes.io/${state}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 5,
}));

export function productionWorkloads(
  read: readonly Workload[],
  { servers }: ProductionSettings,
  { files, remarks }: { readonly files: SourceFiles; readonly remarks: Remarks },
): readonly Workload[] {
  const workloads = withAddresses(withPublicAccess(read, remarks));
  const facts = { workloads, calls: findServiceCalls(workloads, files), servers };
  return workloads.map((workload) => {
    reportStorage(workload, remarks);
    if (workload.runs === "once" || !workload.production) return workload;
    const role = roleOf(workload, facts);
    reportRole(workload, role, remarks);
    return applyRole(workload, role, facts);
  });
}

function applyRole(workload: Workload, role: ServiceRole, facts: ProjectFacts): Workload {
  const { name, runs, container, pod, network, production } = workload;
  const { isServer, replicas, stopsFirst, awaitedPorts } = role;
  const isReplicated = runs === "always";
  const drains = isServer && !container.lifecycle?.preStop && (!stopsFirst || replicas > 1);
  const preStop = { sleep: { seconds: DRAIN_SECONDS } };
  const stopSeconds = Number(pod.terminationGracePeriodSeconds ?? STOP_SECONDS);
  const stableAddress = stableAddressOf(workload, role, facts);
  // A worker that has ended without an error may have been meant to run once.
  const restart = { when: isServer ? "always" : "on-failure" } as const;
  return {
    ...workload,
    ...(isReplicated ? { replicas, rollout: rolloutOf(workload, role, facts.servers) } : {}),
    isExclusive: isReplicated && stopsFirst === "data",
    restart: production?.hasRestartPolicy ? workload.restart : restart,
    container: drains
      ? { ...container, lifecycle: { ...container.lifecycle, preStop } }
      : container,
    pod: {
      ...pod,
      terminationGracePeriodSeconds: stopSeconds + (drains ? DRAIN_SECONDS : 0),
      ...(isReplicated && stopsFirst !== "data" ? movableSettings(workload) : {}),
    },
    annotations: {
      ...workload.annotations,
      [STAYS_ON_FULL_DISK]: "true",
      ...(awaitedPorts ? { [WAIT_FOR_PORT]: waitForPortText(awaitedPorts) } : {}),
      ...(stableAddress ? { [NAMES_SERVICE]: name } : {}),
    },
    network: network && { ...network, stableAddress },
  };
}

/** No setting depends on the number of servers, so that a new server replaces no pod. */
function movableSettings({ name, pod, mounts }: Workload): PodSettings {
  if (mounts.some(isClaim)) return {};
  const spread: TopologySpreadConstraint = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: { app: name } },
    // Old pods do not count, because they are about to go.
    matchLabelKeys: ["pod-template-hash"],
  };
  const others = (pod.topologySpreadConstraints ?? []).filter(
    ({ topologyKey }) => topologyKey !== spread.topologyKey,
  );
  return { tolerations: LEAVE_SOON, topologySpreadConstraints: [...others, spread] };
}

function rolloutOf(
  { rollout, pod }: Workload,
  { replicas, stopsFirst }: ServiceRole,
  servers: number,
): Rollout {
  const { minReadySeconds, maxSurge, maxUnavailable } = rollout ?? {};
  if (stopsFirst !== undefined && replicas <= 1) return { isRecreate: true, minReadySeconds };
  const parallelism = maxSurge || maxUnavailable;
  // With `max_replicas_per_node: 1`, a new pod may find no free server.
  const isFull = pod.affinity?.podAntiAffinity !== undefined && replicas >= servers;
  return stopsFirst !== undefined || isFull
    ? { maxSurge: 0, maxUnavailable: parallelism ?? 1, minReadySeconds }
    : { maxSurge: parallelism ?? "100%", maxUnavailable: 0, minReadySeconds };
}

function stableAddressOf(
  workload: Workload,
  { replicas, stopsFirst }: ServiceRole,
  facts: ProjectFacts,
): StableAddress | undefined {
  const { name, network, production } = workload;
  if (!network || network.isJoined || network.reach === "nothing") return undefined;
  if (network.pod.hostNetwork || production?.wantsPodAddresses) return undefined;
  const calls = facts.calls.filter(({ to }) => to === name);
  const callers = facts.workloads.filter((one) => calls.some(({ from }) => from === one.name));
  const isWidespread = (caller: Workload): boolean =>
    caller.runs !== "always" || roleOf(caller, facts).replicas >= Math.min(replicas, facts.servers);
  return {
    calledPorts: [...calls.map(({ port }) => port), usualPortOf(workload)].flatMap(
      (port) => port ?? [],
    ),
    prefersSameNode: replicas > 1 && callers.some(isWidespread),
    includesUnready: stopsFirst === "data",
  };
}
