/**
 * Finds the digest of each image of a release. A built image is never looked up by its name, because
 * other checkouts on this machine build the same names.
 */
import type { KubeObject } from "@sagong/api";
import { isHostImage } from "@sagong/api/extensions";
import { errorText } from "@sagong/base";
import {
  defaultStoreFolder,
  ImageError,
  ImageStore,
  type NamedImage,
  parseImageReference,
  referenceText,
} from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { fullName } from "../../project/build/run-builder.ts";
import type { UpdatedImage } from "../../project/build/update-image.ts";
import { imageNames, podTemplateOf } from "../../project/object-kinds.ts";
import { readVolumes } from "../images/read-volumes.ts";
import { askRegistry, askRegistryForVolumes } from "../images/ask-registry.ts";
import type { ReleaseContent, ReleasedImage } from "./release.ts";

/** The images that the project builds, by their full names. */
export type BuiltImages = ReadonlyMap<string, UpdatedImage>;

export interface ImageChoice {
  readonly objects: readonly KubeObject[];
  readonly built: BuiltImages;
  /** The names of the images whose `VOLUME` paths are needed. */
  readonly withVolumes?: readonly string[];
  /** The images of the current release. */
  readonly before: ReleaseContent["images"];
  /** Whether registries are asked again for the tags that have a digest, and new builds count. */
  readonly pull: boolean;
  /** Whether the nodes still have an image that was sent to them. */
  readonly isInCluster: (reference: string) => Promise<boolean>;
  /** Finds the nodes' platform. Set if they have no logins, so that private images are sent to them. */
  readonly findPlatform?: (() => Promise<string>) | undefined;
}

export interface ResolvedImages {
  readonly images: ReleaseContent["images"];
  readonly remarks: readonly string[];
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
    const findPlatform = hasPullSecrets(name, objects) ? undefined : choice.findPlatform;
    const isPinned = name.includes("@");
    const known = Object.hasOwn(before, name) ? before[name] : undefined;
    if (isHostImage(name) || (isPinned && !findPlatform))
      return known?.reference === name ? known : { reference: name };
    const local = isPinned ? undefined : stored.find((image) => image.name === fullName(name));
    const isFresh = pull || isAlwaysPulled(name, objects);
    const send = ({ target: { digest } }: Pick<NamedImage, "target">): ReleasedImage =>
      known?.sentDigest === digest ? known : { reference: `${name}@${digest}`, sentDigest: digest };
    const own = built.get(fullName(name));
    if (own) return chooseBuild(name, send(own), choice, context);
    if (local && !isFresh && !wasPulled(local, stored)) return send(local);
    if (known && !isFresh) return known;
    try {
      const { digest, isPrivate } = await askRegistry(name, findPlatform, context);
      const reference = isPinned ? name : `${name}@${digest}`;
      if (!isPrivate) return { reference };
      return known?.sentDigest === digest ? known : { reference, sentDigest: digest, isPrivate };
    } catch (error) {
      context.io.signal.throwIfAborted();
      const instead = known
        ? "it stays as it is"
        : local
          ? "the copy on this machine is sent"
          : "each node pulls the tag";
      const isDenied = error instanceof ImageError && error.reason === "denied";
      const advice = isDenied ? ". For a private image, run docker login on this machine" : "";
      remarks.push(
        `cannot find the digest of ${name}, so ${instead}: ${errorText(error)}${advice}`,
      );
      return known ?? (local ? send(local) : { reference: name });
    }
  };
  const addVolumes = async (name: string, image: ReleasedImage): Promise<ReleasedImage> => {
    if (image.volumes || !choice.withVolumes?.includes(name)) return image;
    try {
      const volumes = await findVolumes(name, image, { store, built }, context);
      return volumes ? { ...image, volumes } : image;
    } catch (error) {
      context.io.signal.throwIfAborted();
      remarks.push(`cannot read the VOLUME paths of ${name}: ${errorText(error)}`);
      return image;
    }
  };
  const entries = imageNames(objects).map(
    async (name) => [name, await addVolumes(name, await resolve(name))] as const,
  );
  return { images: Object.fromEntries(await Promise.all(entries)), remarks };
}

/** Undefined for an image without a digest, whose registry has just failed. */
export async function findVolumes(
  name: string,
  { reference, sentDigest, isPrivate }: ReleasedImage,
  { store, built }: { readonly store: ImageStore; readonly built: BuiltImages },
  context: Pick<CommandContext, "io" | "clock">,
): Promise<readonly string[] | undefined> {
  if (isHostImage(name)) return [];
  const digest = built.get(fullName(name))?.target.digest ?? sentDigest ?? reference.split("@")[1];
  if (digest === undefined) return undefined;
  try {
    return await readVolumes(name, digest, (one) => store.blobs.read(one));
  } catch (error) {
    if (!(error instanceof ImageError) || (sentDigest !== undefined && !isPrivate)) throw error;
    return askRegistryForVolumes(name, digest, context);
  }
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
  const { inputs } = built.get(fullName(name)) ?? {};
  if (inputs === undefined) return own;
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

function hasPullSecrets(name: string, objects: readonly KubeObject[]): boolean {
  return objects
    .filter((object) => imageNames([object]).includes(name))
    .every((object) => podTemplateOf(object)?.spec?.imagePullSecrets?.length);
}
