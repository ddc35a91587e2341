/**
 * Credentials for pulling an image. They come from the pod's pull secrets, including secrets added
 * by its service account.
 */
import type { Pod, Secret } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { parseImageReference } from "../../../images/format/image-reference.ts";
import { ImageError } from "../../../images/image-error.ts";
import {
  allCredentials,
  type AuthEntry,
  type DockerConfig,
  parseDockerConfig,
} from "../../../images/registry-client/credentials.ts";
import type { RegistryCredentials } from "../../runtime/image-service.ts";
import { RuntimeError } from "../../runtime/runtime.ts";
import type { PodSources } from "../node-context.ts";
import type { SecretReference } from "./pull-record.ts";

/** Credentials and the secret that contains them. */
export interface SecretCredentials extends RegistryCredentials {
  /** Undefined for the machine's own credentials. */
  readonly secret: SecretReference | undefined;
}

interface SecretConfig extends DockerConfig {
  readonly secret: SecretReference;
}

interface PullSecrets {
  /** Configs in the order of the pod's spec. */
  readonly configs: readonly SecretConfig[];
  /** Names of secrets that do not exist or have no registry credentials. */
  readonly missing: readonly string[];
}

async function pullSecrets(
  { spec }: Pod,
  sources: Pick<PodSources, "secret">,
): Promise<PullSecrets> {
  const configs: SecretConfig[] = [];
  const missing: string[] = [];
  for (const { name = "" } of spec?.imagePullSecrets ?? []) {
    const secret = await sources.secret(name);
    const config = secret && configOf(secret);
    if (config) configs.push({ ...config, secret: secretReferenceOf(secret) });
    else missing.push(name);
  }
  return { configs, missing };
}

export interface PullCredentials {
  /** Credentials that match the image. */
  readonly credentials: readonly SecretCredentials[];
  readonly missing: readonly string[];
}

export async function pullCredentials(
  pod: Pod,
  image: string,
  sources: Pick<PodSources, "secret" | "machineCredentials">,
): Promise<PullCredentials> {
  const { configs, missing } = await pullSecrets(pod, sources);
  const ofPod = await credentialsFor(configs, image);
  const ofMachine = (await sources.machineCredentials?.(image)) ?? [];
  const credentials = [...ofPod, ...ofMachine.map((one) => ({ ...one, secret: undefined }))];
  return { credentials, missing };
}

/** Returns all credentials that match the image, in the order in which they are tried. */
async function credentialsFor(
  configs: readonly SecretConfig[],
  image: string,
): Promise<readonly SecretCredentials[]> {
  if (configs.length === 0) return [];
  const credentials: SecretCredentials[] = [];
  const reference = await withRuntimeError("InvalidImageName", () => parseImageReference(image));
  for (const { secret, ...config } of configs) {
    const found = await withRuntimeError("ErrImagePull", () => allCredentials(config, reference));
    credentials.push(...found.map((one) => ({ ...one, secret })));
  }
  return credentials;
}

/** Runs the action, and converts an `ImageError` to a `RuntimeError` with this reason. */
async function withRuntimeError<T>(reason: string, action: () => T | Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    throw new RuntimeError(reason, errorText(error), { cause: error });
  }
}

function secretReferenceOf({
  metadata: { namespace = "", name = "", uid = "" },
}: Secret): SecretReference {
  return { namespace, name, uid };
}

/**
 * Reads a pull secret in the current format, or in Docker's pre-1.7 format, which has only the
 * entries. Credential helpers are ignored, because they are programs on a user's machine and a
 * secret must not start programs on the node.
 */
function configOf({ data = {}, metadata }: Secret): DockerConfig | undefined {
  const [text, older] = [data[".dockerconfigjson"], data[".dockercfg"]];
  const from = `secret ${metadata.name}`;
  const decode = (encoded: string): DockerConfig =>
    parseDockerConfig(Buffer.from(encoded, "base64").toString("utf8"), from);
  try {
    if (text !== undefined) return { auths: decode(text).auths ?? {} };
    if (older === undefined) return undefined;
    return { auths: decode(older) as Readonly<Record<string, AuthEntry>> };
  } catch (error) {
    if (error instanceof ImageError) return undefined;
    throw error;
  }
}
