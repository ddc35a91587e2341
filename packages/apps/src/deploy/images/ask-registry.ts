/** Asks a registry for an image's digest and volumes, and whether the image needs this machine's login. */
import { readStream } from "@sagong/base/real";
import { startDeadline } from "@sagong/client/objects";
import {
  choosePlatform,
  digestOf,
  endpointsOf,
  findCredentials,
  HttpClient,
  ImageError,
  parseImageReference,
  parseManifest,
  parsePlatform,
  readDockerConfig,
  RegistryClient,
} from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { readVolumes } from "./read-volumes.ts";

export interface RegistryImage {
  /** For a private image, the digest of the manifest for the platform. */
  readonly digest: string;
  readonly isPrivate: boolean;
}

/** Timeout per question. */
const REGISTRY_TIMEOUT_MS = 5_000;
const CONFIG_BYTES_MAX = 4 * 1024 * 1024;

/** Without `findPlatform`, no image counts as private. */
export async function askRegistry(
  name: string,
  findPlatform: (() => Promise<string>) | undefined,
  context: CommandContext,
): Promise<RegistryImage> {
  const image = parseImageReference(name);
  const { registry, repository, tag = "" } = image;
  using connection = await connect(name, context);
  const { login, ask } = connection;
  const digest = image.digest ?? (await ask(login, (one) => findDigest(one, repository, tag)));
  if (!login || !findPlatform || (await ask(undefined, (one) => offers(one, repository, digest))))
    return { digest, isPrivate: false };
  const bytes = await ask(login, (one) => one.fetchManifest(repository, digest));
  const found = parseManifest(checkDigest(bytes, digest, registry), name);
  if (found.kind === "manifest") return { digest, isPrivate: true };
  const platform = parsePlatform(await findPlatform());
  return { digest: choosePlatform(found.manifests, platform, name).digest, isPrivate: true };
}

export async function askRegistryForVolumes(
  name: string,
  digest: string,
  context: Pick<CommandContext, "io" | "clock">,
): Promise<readonly string[]> {
  const { registry, repository } = parseImageReference(name);
  using connection = await connect(name, context);
  return await readVolumes(name, digest, (wanted, kind) =>
    connection.ask(connection.login, async (client) => {
      if (kind === "manifest")
        return checkDigest(await client.fetchManifest(repository, wanted), wanted, registry);
      const { stream } = await client.fetchBlob(repository, wanted, 0);
      const tooLarge = () =>
        new ImageError("refused", `${wanted} has more than ${CONFIG_BYTES_MAX} bytes`);
      return checkDigest(await readStream(stream, CONFIG_BYTES_MAX, tooLarge), wanted, registry);
    }),
  );
}

async function connect(name: string, { io, clock }: Pick<CommandContext, "io" | "clock">) {
  const image = parseImageReference(name);
  const [endpoint] = endpointsOf(image.registry, {});
  if (!endpoint) throw new Error(`${image.registry} is no registry`);
  const login = await findCredentials([await readDockerConfig(io.env)], image);
  const http = new HttpClient();
  const ask = <T>(credentials: typeof login, question: (client: RegistryClient) => Promise<T>) => {
    const { signal, cancel } = startDeadline(clock, { ms: REGISTRY_TIMEOUT_MS, signal: io.signal });
    return question(new RegistryClient(endpoint, { http, credentials, signal })).finally(cancel);
  };
  return { login, ask, [Symbol.dispose]: () => http.close() };
}

function checkDigest(bytes: Uint8Array, digest: string, registry: string): Uint8Array {
  if (digestOf(bytes, digest) === digest) return bytes;
  throw new ImageError("damaged", `${registry} gives ${digestOf(bytes, digest)} for ${digest}`);
}

async function findDigest(
  client: RegistryClient,
  repository: string,
  tag: string,
): Promise<string> {
  const digest = await client.fetchManifestDigest(repository, tag);
  if (digest !== undefined && /^sha256:[a-f\d]{64}$/.test(digest)) return digest;
  return digestOf(await client.fetchManifest(repository, tag));
}

/** Any refusal counts: registries answer strangers with 401, 403, 404 or 429. */
async function offers(
  client: RegistryClient,
  repository: string,
  digest: string,
): Promise<boolean> {
  try {
    await client.requireManifest(repository, digest);
    return true;
  } catch (error) {
    if (error instanceof ImageError) return false;
    throw error;
  }
}
