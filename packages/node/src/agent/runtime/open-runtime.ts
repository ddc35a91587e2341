/**
 * Opens a node's container runtime. There may be several side by side, depending on the options and
 * the machine. pod/choose-runtime-handler.ts decides which pod uses which runtime.
 */
import { join, resolve } from "node:path";
import { PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Clock, Logger, Random } from "@sagong/base";
import type { NetworkList, PodNetworkSettings } from "./network/cni-config.ts";
import { nodeNetworkList } from "./network/cni-network.ts";
import { openPodNetwork, type PodNetworkOptions } from "./network/open-network.ts";
import { shareNetwork } from "./network/shared-network.ts";
import { whyOciUnavailable } from "./oci/requirements.ts";

import { chooseRuntime } from "./combined-runtime.ts";
import type { ProcessUser } from "./model/container-state.ts";
import { openProcessRuntime } from "./process/process-runtime.ts";
import type { HostSecrets } from "./process/view/host-secrets.ts";
import { whyUserNamespaceUnavailable } from "./rootless/entrance.ts";
import type { ContainerRuntime } from "./runtime.ts";
import type { RequestedRuntime } from "./runtime-kind.ts";

export interface NodeRuntimeOptions extends RequestedRuntime {
  readonly rootDir: string;
  readonly podCidr?: string | undefined;
  readonly network?: PodNetworkOptions | undefined;
  /**
   * Whether no agent has used the folder before. If so, the search for a previous agent's leftovers
   * is skipped.
   */
  readonly isNew?: boolean | undefined;
  /** See `OciRuntimeOptions`. */
  readonly isTrial?: boolean | undefined;
  /** The machine's image store, which `sagong image` also uses. */
  readonly imageDir: string;
  /** The user for host processes if the agent is in a user namespace. Default: the agent's user. */
  readonly hostUser?: ProcessUser | undefined;
  /**
   * Files that host processes must not use. By default, host processes run as the agent's user and
   * see its files.
   */
  readonly secrets?: HostSecrets | undefined;
}

export interface NodeRuntimeDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const CRI_ENDPOINT = "unix:///run/containerd/containerd.sock";

/**
 * Rejects if the machine does not support the requested runtime. The message names the missing
 * requirement.
 */
export async function openNodeRuntime(
  options: NodeRuntimeOptions,
  dependencies: NodeRuntimeDependencies,
): Promise<ContainerRuntime> {
  const { kind, endpoint = CRI_ENDPOINT } = options;
  // The path must be absolute, because it is passed to other programs.
  const rootDir = resolve(options.rootDir);
  const obstacle = kind === "oci" || kind === "auto" ? whyOciUnavailable() : undefined;
  if (kind === "oci" && obstacle !== undefined) {
    throw new Error(`Cannot run containers from images (--container-runtime=oci): ${obstacle}`);
  }
  const hasOci = kind === "oci" || (kind === "auto" && obstacle === undefined);
  const network = openPodNetwork({ ...options, rootDir }, dependencies);
  const [podNetwork = network, second = network] = shareNetwork(network, hasOci ? 2 : 1);
  const { isNew = false, hostUser, secrets } = options;
  const whyOnlyHostImage = explainOnlyHostImage(options, obstacle);
  const processes = await openProcessRuntime(
    { rootDir, podNetwork, isNew, hostUser, secrets, whyOnlyHostImage },
    dependencies,
  );
  dependencies.logger.info("container runtime chosen", explainRuntimeChoice(options, obstacle));
  const choices = [{ handler: PROCESS_HANDLER, runtime: processes }];
  // Loaded only if needed.
  if (hasOci) {
    const { openOciRuntime } = await import("./oci/oci-runtime.ts");
    const place = { ...options, rootDir: join(rootDir, "oci"), network: second };
    choices.push({ handler: "oci", runtime: await openOciRuntime(place, dependencies) });
  }
  if (kind === "cri") {
    if (options.registries) {
      dependencies.logger.warn(
        "--registry-mirror and --insecure-registry do not apply to containerd or CRI-O: configure the registries there",
      );
    }
    const { openCriRuntime } = await import("./cri/cri-runtime.ts");
    const networkDir = join(rootDir, "network");
    const nodeNetwork = (settings: PodNetworkSettings): NetworkList =>
      nodeNetworkList(networkDir, settings);
    const place = {
      rootDir: join(rootDir, "cri"),
      endpoint,
      pullsDir: join(options.imageDir, "pulls", encodeURIComponent(endpoint)),
      ...(options.network ? { nodeNetwork } : {}),
    };
    choices.push({ handler: "cri", runtime: await openCriRuntime(place, dependencies) });
  }
  if (choices.length === 1) return processes;
  // The first runtime takes the pods that name no handler.
  return chooseRuntime(options.prefersProcesses ? choices : choices.toReversed());
}

/** A command that was written for an image runs on the machine only if the user has chosen that. */
function explainOnlyHostImage(
  { kind, prefersProcesses }: RequestedRuntime,
  obstacle: string | undefined,
): string | undefined {
  if (kind === "process" || prefersProcesses) return undefined;
  if (obstacle === undefined)
    return "the pod has started as processes of the machine. Delete the pod, so that a new one starts from its images";
  // Root is not what a user lacks for whom `sagong start` could not make a user namespace.
  const missing = process.getuid?.() === 0 ? undefined : whyUserNamespaceUnavailable();
  return missing ?? obstacle;
}

function explainRuntimeChoice(
  { kind, prefersProcesses = false }: RequestedRuntime,
  obstacle: string | undefined,
): { readonly runtime: string; readonly why: string } {
  if (kind !== "auto") return { runtime: kind, why: "requested" };
  if (obstacle !== undefined) {
    return { runtime: "process", why: `images cannot run on this machine: ${obstacle}` };
  }
  if (!prefersProcesses) return { runtime: "oci", why: "images can run here" };
  const why =
    "if any container has no command, the pod runs from its images; other pods run as processes";
  return { runtime: "process and oci", why };
}
