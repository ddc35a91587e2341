/** Asks a registry for an image's digest, and whether the image needs this machine's login. */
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

export interface RegistryImage {
  /** For a private image, the digest of the manifest for the platform. */
  readonly digest: string;
  readonly isPrivate: boolean;
}

/** Timeout per question. */
const REGISTRY_TIMEOUT_MS = 5_000;

/** Without `findPlatform`, no image counts as private. */
export async function askRegistry(
  name: string,
  findPlatform: (() => Promise<string>) | undefined,
  { io, clock }: CommandContext,
): Promise<RegistryImage> {
  const image = parseImageReference(name);
  const { registry, repository, tag = "" } = image;
  const [endpoint] = endpointsOf(registry, {});
  if (!endpoint) throw new Error(`${registry} is no registry`);
  const login = await findCredentials([await readDockerConfig(io.env)], image);
  const http = new HttpClient();
  const ask = <T>(credentials: typeof login, question: (client: RegistryClient) => Promise<T>) => {
    const { signal, cancel } = startDeadline(clock, { ms: REGISTRY_TIMEOUT_MS, signal: io.signal });
    return question(new RegistryClient(endpoint, { http, credentials, signal })).finally(cancel);
  };
  try {
    const digest = image.digest ?? (await ask(login, (one) => findDigest(one, repository, tag)));
    if (!login || !findPlatform || (await ask(undefined, (one) => offers(one, repository, digest))))
      return { digest, isPrivate: false };
    const bytes = await ask(login, (one) => one.fetchManifest(repository, digest));
    if (digestOf(bytes, digest) !== digest)
      throw new ImageError("damaged", `${registry} gives ${digestOf(bytes, digest)} for ${digest}`);
    const found = parseManifest(bytes, name);
    if (found.kind === "manifest") return { digest, isPrivate: true };
    const platform = parsePlatform(await findPlatform());
    return { digest: choosePlatform(found.manifests, platform, name).digest, isPrivate: true };
  } finally {
    http.close();
  }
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
