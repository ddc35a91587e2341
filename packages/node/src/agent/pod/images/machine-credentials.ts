/**
 * Credentials from the Docker configuration of the machine's user (`docker login`). All pods of the
 * node may use them, as in the kubelet.
 */
import { errorText, type Logger } from "@sagong/base";
import { parseImageReference } from "../../../images/format/image-reference.ts";
import { allCredentials, type DockerConfig } from "../../../images/registry-client/credentials.ts";
import type { RegistryCredentials } from "../../runtime/image-service.ts";

/** Credentials with an empty user name, which mean an anonymous pull. */
const ANONYMOUS: RegistryCredentials = { username: "", password: "" };

/**
 * Returns the credentials for an image, followed by anonymous access as the last attempt. An
 * expired login must not make public images unavailable.
 */
export async function machineCredentials(
  image: string,
  readConfig: () => Promise<DockerConfig>,
  logger: Logger,
): Promise<readonly RegistryCredentials[]> {
  try {
    const found = await allCredentials(await readConfig(), parseImageReference(image));
    return found.length > 0 ? [...found, ANONYMOUS] : [];
  } catch (error) {
    logger.warn("cannot use the registry credentials of this machine", { error: errorText(error) });
    return [];
  }
}
