/** Says in one line what works in a cluster on this machine, and in one command how to add the rest. */
import { IS_LINUX } from "@sagong/base/real";
import {
  combineFixes,
  findRootlessProblems,
  findRunc,
  type RequestedRuntime,
  type RootlessProblem,
} from "@sagong/node/runtime";
import { privilegedPortCommand } from "../layout/privileged-ports.ts";
import { missingForImages } from "./node-namespaces.ts";
import { needsUserNamespace, type NetworkChoice, whyNoPodNetworksFor } from "./pod-networks.ts";

export interface PlannedCluster {
  readonly network: NetworkChoice;
  readonly runtime: RequestedRuntime;
  readonly isSingle: boolean;
}

export interface MachineGaps {
  readonly isLinux: boolean;
  /** Set if the runtime cannot run images. */
  readonly whyNoImages: string | undefined;
  readonly hasRunc: boolean;
  readonly problems: readonly RootlessProblem[];
  /** Whether a new cluster would get pod networks. */
  readonly canHavePodNetworks: () => boolean;
  /** Set if this user may not listen at the port of DNS. */
  readonly lowPortsFix: string | undefined;
}

/** Returns no lines if everything works. */
export function describeMissingFeatures(
  cluster: PlannedCluster,
  gaps: MachineGaps = findGaps(cluster),
): readonly string[] {
  const { network, runtime } = cluster;
  const wantsImages = runtime.kind !== "process";
  const needsPodNetworks = wantsImages && network.kind === "host" && !network.isChosen;
  const runsImages = wantsImages && !needsPodNetworks && gaps.whyNoImages === undefined;
  const problems = gaps.problems.filter(({ blocks }) =>
    blocks === "users" ? wantsImages : needsPodNetworks || network.kind === "pods",
  );
  const lacks = (feature: RootlessProblem["blocks"]): boolean =>
    problems.some(({ blocks }) => blocks === feature);
  const lowPortsFix = network.kind === "host" ? gaps.lowPortsFix : undefined;
  const limits = [
    ...(network.kind === "pods" && lacks("outside")
      ? ["they reach no other machine and pull no images"]
      : []),
    ...(runsImages && lacks("users") ? ["containers run only as their root"] : []),
    ...(lowPortsFix === undefined ? [] : ["services have no names and no ports below 1024"]),
  ];
  if (limits.length === 0 && runsImages === wantsImages) return [];
  const link = runsImages === wantsImages ? ", but " : ", and ";
  const works = `${subjectOf(runtime, runsImages)}${limits.length > 0 ? link : ""}${limits.join(", and ")}.`;
  if (!gaps.isLinux) return [works, "To add the rest: sagong start --in docker"];

  const fixes = [
    ...(gaps.whyNoImages === undefined || gaps.hasRunc ? [] : [{ fix: "", packages: "runc" }]),
    ...problems,
    ...(lowPortsFix === undefined || needsPodNetworks ? [] : [{ fix: `sudo ${lowPortsFix}` }]),
  ];
  const command = fixes.length === 0 ? undefined : combineFixes(fixes);
  if (!needsPodNetworks) {
    // No known command helps, for example, if the kernel lacks something.
    const other = gaps.hasRunc ? gaps.whyNoImages : undefined;
    return [
      works,
      ...(command === undefined ? [] : [`To add the rest, run this and start again: ${command}`]),
      ...(other === undefined ? [] : [`To run images, ${other}`]),
    ];
  }
  return [
    works,
    podNetworksCure(command, cluster, gaps),
    "To run images on this machine's network, where other computers reach all their ports: --network=host",
  ];
}

function subjectOf({ kind, hostProcesses }: RequestedRuntime, runsImages: boolean): string {
  if (kind === "process" || runsImages) return "Pods run";
  return hostProcesses === "never" ? "No pod runs" : 'Only pods with the image "host" run';
}

/** A cluster keeps its network, because its services keep their addresses. */
function podNetworksCure(
  command: string | undefined,
  { isSingle }: PlannedCluster,
  { canHavePodNetworks }: MachineGaps,
): string {
  const create = `create a new cluster${isSingle && needsUserNamespace() ? " without --single" : ""}`;
  if (command !== undefined) return `To add the rest, run this and ${create}: ${command}`;
  return canHavePodNetworks()
    ? `To add the rest, ${create}: this one has no pod networks`
    : "To see what the rest needs: sagong doctor";
}

function findGaps({ network, runtime, isSingle }: PlannedCluster): MachineGaps {
  const usesRunc = runtime.kind === "auto" || runtime.kind === "oci";
  const mayLackPrograms = IS_LINUX && network.kind === "host" && !network.isChosen;
  const problems = needsUserNamespace() || mayLackPrograms ? findRootlessProblems() : [];
  return {
    isLinux: IS_LINUX,
    whyNoImages: usesRunc ? missingForImages({ isSingle }) : undefined,
    hasRunc: findRunc() !== undefined,
    // Root needs only the programs of pod networks.
    problems: problems.filter(
      ({ blocks, packages }) => needsUserNamespace() || (blocks === "networks" && packages),
    ),
    canHavePodNetworks: () => whyNoPodNetworksFor({}) === undefined,
    lowPortsFix: privilegedPortCommand(),
  };
}
