/** Finds the digest of each image of a release. Builds images, but sends none. */
import { createHash } from "node:crypto";
import type { KubeObject } from "@sagong/api";
import { isHostImage } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import { startDeadline } from "@sagong/client/objects";
import type { Workload } from "@sagong/compose";
import {
  defaultStoreFolder,
  endpointsOf,
  HttpClient,
  ImageStore,
  type NamedImage,
  parseImageReference,
  readDockerConfig,
  referenceText,
  RegistryClient,
} from "@sagong/node/images";
import type { CommandContext } from "../../command-context.js";
import { fullName } from "../../images/run-builder.js";
import { ServiceBuilds } from "../../images/services/service-builds.js";
import { imageNames, podTemplateOf } from "./object-kinds.js";
import type { ReleaseContent, ReleasedImage } from "./release.js";

export interface ImageChoice {
  readonly objects: readonly KubeObject[];
  /** Names of the images that the project builds. */
  readonly built: readonly string[];
  /** The images of the current release. */
  readonly before: ReleaseContent["images"];
  /** Whether registries are asked again for the tags that have a digest. */
  readonly pull: boolean;
}

export interface ResolvedImages {
  readonly images: ReleaseContent["images"];
  readonly remarks: readonly string[];
}

const REGISTRY_TIMEOUT_MS = 5_000;

/** Resolves with the names of the built images. */
export async function buildImages(
  workloads: readonly Workload[],
  dataDir: string,
  { io, clock, progress }: CommandContext,
): Promise<readonly string[]> {
  const own = workloads.filter(({ build }) => build !== undefined);
  const builds = new ServiceBuilds(workloads, { io, clock, say: progress.say, dataDir }).start(own);
  try {
    await Promise.all(own.map((workload) => builds.imageOf(workload)));
  } finally {
    await builds.close();
  }
  return own.map(({ container }) => container.image ?? "");
}

/**
 * An image from a registry keeps the digest of the current release. Otherwise a moved tag would
 * restart the database during a change of something else.
 */
export async function resolveImages(
  { objects, built, before, pull }: ImageChoice,
  context: CommandContext,
): Promise<ResolvedImages> {
  const store = await ImageStore.open(defaultStoreFolder(context.io.env), context.clock);
  const stored = await store.list();
  const remarks: string[] = [];
  const resolve = async (name: string): Promise<ReleasedImage> => {
    if (isHostImage(name) || name.includes("@")) return { reference: name };
    const known = Object.hasOwn(before, name) ? before[name] : undefined;
    const local = stored.find((image) => image.name === fullName(name));
    const isFresh = pull || isAlwaysPulled(name, objects);
    const send = ({ target: { digest } }: NamedImage): ReleasedImage =>
      known?.sentDigest === digest ? known : { reference: `${name}@${digest}`, sentDigest: digest };
    if (local && (built.includes(name) || (!isFresh && !wasPulled(local, stored))))
      return send(local);
    if (known && !isFresh) return known;
    try {
      return { reference: `${name}@${await askRegistry(name, context)}` };
    } catch (error) {
      context.io.signal.throwIfAborted();
      const instead = known
        ? "it stays as it is"
        : local
          ? "the copy on this machine is sent"
          : "each node pulls the tag";
      remarks.push(`cannot find the digest of ${name}, so ${instead}: ${errorText(error)}`);
      return known ?? (local ? send(local) : { reference: name });
    }
  };
  const entries = imageNames(objects).map(async (name) => [name, await resolve(name)] as const);
  return { images: Object.fromEntries(await Promise.all(entries)), remarks };
}

/** A pull also stores the image under its digest. Its platform may not be that of the nodes. */
function wasPulled({ name, target }: NamedImage, stored: readonly NamedImage[]): boolean {
  const start = `${referenceText({ ...parseImageReference(name), tag: undefined })}@`;
  return stored.some((one) => one.name.startsWith(start) && one.target.digest === target.digest);
}

function isAlwaysPulled(name: string, objects: readonly KubeObject[]): boolean {
  return objects
    .flatMap((object) => podTemplateOf(object)?.spec?.containers ?? [])
    .some(({ image, imagePullPolicy }) => image === name && imagePullPolicy === "Always");
}

async function askRegistry(name: string, { io, clock }: CommandContext): Promise<string> {
  const image = parseImageReference(name);
  const { registry, repository, tag = "" } = image;
  const [endpoint] = endpointsOf(registry, {});
  if (!endpoint) throw new Error(`${registry} is no registry`);
  const configs = [await readDockerConfig(io.env)];
  const http = new HttpClient();
  const { signal, cancel } = startDeadline(clock, { ms: REGISTRY_TIMEOUT_MS, signal: io.signal });
  try {
    const client = await RegistryClient.forImage(endpoint, image, { http, configs, signal });
    const digest = await client.fetchManifestDigest(repository, tag);
    if (digest !== undefined && /^sha256:[a-f\d]{64}$/.test(digest)) return digest;
    const manifest = await client.fetchManifest(repository, tag);
    return `sha256:${createHash("sha256").update(manifest).digest("hex")}`;
  } finally {
    cancel();
    http.close();
  }
}
