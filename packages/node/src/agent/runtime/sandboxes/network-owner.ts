/** Finds the sandbox whose network a pod's containers use. Pure. */
import { JOIN_NETWORK, OFFER_NETWORK } from "@sagong/api/extensions";
import type { PodSandbox } from "../model/pod-sandbox.ts";
import { RuntimeError } from "../runtime.ts";

/**
 * A pod can only join a network that another pod in its namespace offers, never the machine's
 * network. Throws `RuntimeError` if no such network exists, because a container that expects a VPN
 * must not run without it.
 */
export function networkOwner(sandbox: PodSandbox, all: Iterable<PodSandbox>): PodSandbox {
  const { joinsNetwork, namespace, hostNetwork } = sandbox.config;
  // Pods without networks of their own already share one.
  if (joinsNetwork === undefined || hostNetwork || sandbox.isReady === undefined) return sandbox;
  const [newest] = [...all]
    .filter(({ config }) => config.namespace === namespace && config.offersNetwork === joinsNetwork)
    .filter(({ config, isReady }) => isReady && !config.hostNetwork && !config.joinsNetwork)
    .toSorted((one, other) => other.createdAtMs - one.createdAtMs);
  if (newest) return newest;
  throw new RuntimeError(
    "CreateContainerConfigError",
    `${JOIN_NETWORK} is "${joinsNetwork}", expected a running pod on this node and in this namespace with that value in ${OFFER_NETWORK}`,
  );
}
