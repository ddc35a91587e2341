/** Finds the digest of each image of a release. Builds images, but sends none. */
import { createHash } from "node:crypto";
import type { KubeObject } from "@sagong/api";
import { isHostImage } from "@sagong/api/extensions";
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
import type { CommandContext } from "@sagong/orchestrator/parts";
import { fullName } from "../../project/build/run-builder.js";
import { ServiceBuilds } from "../../project/build/service-builds.js";
import type { UpdatedImage } from "../../project/build/update-image.js";
import { imageNames, podTemplateOf } from "../../project/object-kinds.js";
import type { ReleaseContent, ReleasedImage } from "./release.js";

/** The images that the project builds, by name. */
export type BuiltImages = ReadonlyMap<string, UpdatedImage>;

export interface ImageChoice {
  readonly objects: readonly KubeObject[];
  readonly built: BuiltImages;
  /** The images of the current release. */
  readonly before: ReleaseContent["images"];
  /** Whether registries are asked again for the tags that have a digest, and new builds count. */
  readonly pull: boolean;
  /** Whether the nodes still have an image that was sent to them. */
  readonly isInCluster: (reference: string) => Promise<boolean>;
}

export interface ResolvedImages {
  readonly images: ReleaseContent["images"];
  readonly remarks: readonly string[];
}

const REGISTRY_TIMEOUT_MS = 5_000;

export async function buildImages(
  workloads: readonly Workload[],
  dataDir: string,
  { io, clock, progress }: CommandContext,
): Promise<BuiltImages> {
  const own = workloads.filter(({ build }) => build !== undefined);
  const builds = new ServiceBuilds(workloads, { io, clock, say: progress.say, dataDir }).start(own);
  try {
    const entries = own.map(
      async (one) => [one.container.image ?? "", await builds.resultOf(one)] as const,
    );
    return new Map(await Promise.all(entries));
  } finally {
    await builds.close();
  }
}

/**
 * An image from a registry keeps the digest of the current release. Otherwise a moved tag would
 * restart the database during a change of something else.
 */
export async function resolveImages(
  choice: ImageChoice,
  context: CommandContext,
): Promise<ResolvedImages> {
  const { objects, built, before, pull } = choice;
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
    if (local && built.has(name)) return chooseBuild(name, send(local), choice, context);
    if (local && !isFresh && !wasPulled(local, stored)) return send(local);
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

/**
 * Another machine builds another image from the same inputs. The released image then stays, so that
 * a colleague's deployment does not restart every service.
 */
async function chooseBuild(
  name: string,
  own: ReleasedImage,
  { built, before, pull, isInCluster }: ImageChoice,
  { progress }: CommandContext,
): Promise<ReleasedImage> {
  const { target, inputs } = built.get(name) ?? {};
  // Another command may have given the name to another image since the build.
  if (inputs === undefined || target?.digest !== own.sentDigest) return own;
  const known = Object.hasOwn(before, name) ? before[name] : undefined;
  if (pull || known?.inputs !== inputs || known.sentDigest === own.sentDigest)
    return { ...own, inputs };
  if (!(await isInCluster(known.reference))) {
    progress.say(
      `No server offers the released image ${name}, so this machine's build replaces it`,
    );
    return { ...own, inputs };
  }
  progress.say(`Image ${name} stays as released, because its build has the same inputs`);
  return known;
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
