/**
 * Collects the data that a machine needs to join the control plane: its address, the cluster's
 * settings and the keys. Changes nothing in the cluster or on this machine.
 */
import { isApiError } from "@sagong/api";
import { type ControlPlaneSecrets, KEYS_PATH } from "@sagong/apiserver";
import { createBoxRecipient, type SealedBox } from "@sagong/client/pki";
import type { RestConnection } from "@sagong/client/rest";
import type { WaitDependencies } from "../step-dependencies.js";
import { type BootstrapOptions, withBootstrapToken } from "./bootstrap-client.js";
import type { ClusterSettings } from "./cluster-settings.js";
import { JoinError } from "./join-error.js";

export interface FoundControlPlane extends ControlPlaneSecrets {
  /** Address of this machine. */
  readonly address: string;
  readonly settings: ClusterSettings;
}

/** Rejects with `JoinError`. */
export function findControlPlane(
  options: BootstrapOptions,
  dependencies: WaitDependencies,
): Promise<FoundControlPlane> {
  return withBootstrapToken(options, dependencies, async ({ connection, settings, address }) => {
    const secrets = await fetchSecrets(options.endpoint, { ...dependencies, connection });
    return { ...secrets, settings, address };
  });
}

async function fetchSecrets(
  endpoint: string,
  { connection, signal }: { readonly connection: RestConnection; readonly signal: AbortSignal },
): Promise<ControlPlaneSecrets> {
  const reader = createBoxRecipient();
  const body = { publicKey: reader.publicKey };
  try {
    const answer = await connection.json({ method: "POST", path: KEYS_PATH, body, signal });
    return JSON.parse(reader.open(answer as SealedBox)) as ControlPlaneSecrets; // The server seals this type.
  } catch (error) {
    if (!isApiError(error)) throw error;
    throw new JoinError(`Cannot join the control plane at ${endpoint}: ${error.message}`, {
      cause: error,
    });
  }
}
