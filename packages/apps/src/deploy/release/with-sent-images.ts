/**
 * Sends the built and the private images of a release. The servers get no login to a registry: it
 * may expire within hours, and often allows much more than these pulls.
 */
import { parseNamespacedImage } from "@sagong/api/extensions";
import { seededRandom } from "@sagong/base";
import { randomSeed } from "@sagong/base/real";
import { CommandError, type Session } from "@sagong/client/session";
import {
  defaultStoreFolder,
  ImageError,
  ImageStore,
  parseImageReference,
  pullImage,
  readDockerConfig,
  storedName,
} from "@sagong/node/images";
import { hasImage } from "../images/has-image.ts";
import { findLocalImage } from "../images/outgoing-image.ts";
import { sendImages } from "../images/send-images.ts";
import type { Release, ReleasedImage } from "./release.ts";

/** Gives the release the names under which the nodes have the images. */
export async function withSentImages(session: Session, release: Release): Promise<Release> {
  const { content } = release;
  const store = await ImageStore.open(defaultStoreFolder(session.io.env), session.clock);
  const sources = new Map<string, string>();
  for (const [name, image] of Object.entries(content.images)) {
    const source = await prepareSource(session, store, name, image);
    if (source !== undefined) sources.set(name, source);
  }
  const sent = await sendImages(session, [...sources.values()], session.io);
  const entries = Object.entries(content.images).map(([name, image]) => [
    name,
    { ...image, reference: sent.get(sources.get(name) ?? "") ?? image.reference },
  ]);
  return { ...release, content: { ...content, images: Object.fromEntries(entries) } };
}

/** Resolves with the image's reference by digest. Undefined if this machine does not send it. */
async function prepareSource(
  session: Session,
  store: ImageStore,
  name: string,
  { reference, sentDigest: digest, isPrivate }: ReleasedImage,
): Promise<string | undefined> {
  if (digest === undefined) return undefined;
  if (!isPrivate) {
    const pinned = `${name}@${digest}`;
    // An image that the release has kept from the previous one may come from a colleague's machine.
    const isForeign = parseNamespacedImage(reference) && !(await findLocalImage(store, pinned));
    return isForeign ? undefined : pinned;
  }
  // The name has no tag, so that `sagong dev` keeps the image for this machine's platform.
  const source = storedName({ ...parseImageReference(name), digest });
  if (await store.find(source)) return source;
  if (parseNamespacedImage(reference) && (await hasImage(session, reference, store.dir)))
    return undefined;
  const { io, clock, signal } = session;
  io.err(`Pulling ${name} with this machine's login\n`);
  try {
    const options = { credentials: [await readDockerConfig(io.env)], signal };
    await pullImage(store, source, options, { clock, random: seededRandom(randomSeed()) });
    return source;
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    throw new CommandError(`Cannot pull ${name} for the servers: ${error.message}`);
  }
}
