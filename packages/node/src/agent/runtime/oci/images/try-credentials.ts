/** Pulls an image with the first credentials that the registry accepts, or anonymously if there are none. */
import type { Clock, Random } from "@sagong/base";
import { parseImageReference } from "../../../../images/format/image-reference.ts";
import { ImageError, NoConnectionError } from "../../../../images/image-error.ts";
import {
  type PulledImage,
  pullImage,
  type PullOptions,
} from "../../../../images/pull/pull-image.ts";
import type { AuthEntry, DockerConfig } from "../../../../images/registry-client/credentials.ts";
import type { ImageStore } from "../../../../images/store/image-store.ts";
import type { RegistryCredentials } from "../../image-service.ts";

export interface PullWithCredentialsOptions extends Omit<PullOptions, "credentials"> {
  readonly credentials: readonly RegistryCredentials[];
}

export interface PullResult {
  readonly pulled: PulledImage;
  /** Index of the credentials that the registry accepted. Undefined if none were used. */
  readonly acceptedAt: number | undefined;
}

/** Rejects with the `ImageError` for the last credentials. */
export async function pullWithCredentials(
  store: ImageStore,
  reference: string,
  { credentials, ...options }: PullWithCredentialsOptions,
  surroundings: { readonly clock: Clock; readonly random: Random },
): Promise<PullResult> {
  const { result: pulled, acceptedAt } = await tryCredentials(reference, credentials, (shown) =>
    pullImage(store, reference, { ...options, credentials: shown }, surroundings),
  );
  return { pulled, acceptedAt };
}

/** Runs `action` with each set of credentials in turn, until the registry accepts one. */
async function tryCredentials<T>(
  reference: string,
  credentials: readonly RegistryCredentials[],
  action: (shown: readonly DockerConfig[]) => Promise<T>,
): Promise<{ readonly result: T; readonly acceptedAt: number | undefined }> {
  const { registry } = parseImageReference(reference);
  const act = (one?: RegistryCredentials): Promise<T> =>
    action(one ? [{ auths: { [registry]: entryOf(one) } }] : []);
  for (const [at, one] of credentials.slice(0, -1).entries()) {
    try {
      return { result: await act(one), acceptedAt: at };
    } catch (error) {
      // Registries report wrong credentials in many ways, for example as a missing image.
      if (!(error instanceof ImageError) || error instanceof NoConnectionError) throw error;
    }
  }
  const last = credentials.length - 1;
  return { result: await act(credentials[last]), acceptedAt: last < 0 ? undefined : last };
}

function entryOf({ username, password, identityToken }: RegistryCredentials): AuthEntry {
  return { username, password, ...(identityToken ? { identitytoken: identityToken } : {}) };
}
