/** Finds the sandbox in whose network the containers of a pod run. Pure. */
import { JOIN_NETWORK, OFFER_NETWORK } from "@sagong/api/types";
import { type PodSandbox, RuntimeError } from "../runtime.js";

/**
 * A pod joins only a network that a pod of its namespace offers, and never that of the machine.
 * Throws `RuntimeError` if there is none: a container that expects a VPN must not run without it.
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
