/** Checks whether this user can give pods networks of their own, with or without root. */
import { IS_LINUX } from "@sagong/base/real";
import {
  CNI_BIN_DIRS,
  formatProblems,
  requirePodNetworks,
  type RootlessProblem,
  findRootlessProblems,
} from "@sagong/node/runtime";
import { ClusterError } from "../layout/options.js";

const CANNOT = "Cannot give pods networks of their own (--network=pods)";

const LIMITS = {
  outside: "Pods cannot reach other machines, and nodes cannot pull their images",
  users: "Containers can only run as their root, so images such as postgres and nginx will fail",
} as const;

/** Whether a cluster with pod networks must run in a namespace, because its user is not root. */
export function needsUserNamespace(): boolean {
  return IS_LINUX && process.getuid?.() !== 0;
}

/**
 * If pods cannot have their own networks, throws an error that names the cause and the fix.
 * Otherwise returns a sentence for each feature that the pods will lack.
 */
export function checkPodNetworks(): readonly string[] {
  if (!needsUserNamespace()) {
    requirePodNetworks({ binDirs: CNI_BIN_DIRS });
    return [];
  }
  const obstacles = findRootlessProblems();
  // List all obstacles, so that the user can fix them with one command.
  if (obstacles.some(({ blocks }) => blocks === "networks"))
    throw new ClusterError(`${CANNOT}: ${formatProblems(obstacles)}`);
  return Object.entries(LIMITS).flatMap(([feature, limit]) => {
    const causes: readonly RootlessProblem[] = obstacles.filter(({ blocks }) => blocks === feature);
    return causes.length === 0 ? [] : `${limit}: ${formatProblems(causes)}`;
  });
}

/** Throws `ClusterError` if a flag of `sagong start` does not work in the cluster's namespace. */
export function checkNamespaceFlags(flags: {
  readonly single: boolean;
  readonly advertiseAddress?: string | undefined;
  readonly containerRuntime?: { readonly kind: string } | undefined;
}): void {
  const refused = [
    flags.single && "--single",
    flags.advertiseAddress !== undefined && "--advertise-address",
    flags.containerRuntime?.kind === "cri" && "--container-runtime=cri",
  ].find((flag) => flag !== false);
  if (refused === undefined) return;
  throw new ClusterError(`${CANNOT} with ${refused}: this needs root; start without ${refused}`);
}
