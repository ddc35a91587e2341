/** Asks the nodes whether they still have an image that was sent to them. */
import { ImageError, ImageStore } from "@sagong/node/images";
import { ImageCalls } from "./image-calls.ts";
import { planReceivers } from "./plan-receivers.ts";
import { type ImageSession, listNodes } from "./send-images.ts";

const ASKED_MAX = 3;

/** A node's status lists only some images, so the nodes are asked to fetch this one from each other. */
export async function hasImage(
  session: ImageSession,
  reference: string,
  storeFolder: string,
): Promise<boolean> {
  const { calls, clock } = session;
  const { receivers } = planReceivers(await listNodes(session));
  const store = await ImageStore.open(storeFolder, clock);
  const answered = new AbortController();
  const signal = AbortSignal.any([session.signal, answered.signal]);
  const fetches = receivers.slice(0, ASKED_MAX).map(({ name, platform }) => {
    const image = { name: reference, reference, platform, blobs: [] };
    return new ImageCalls(name, image, { calls, clock, store, signal }).fetch();
  });
  try {
    await Promise.any(fetches);
    return true;
  } catch (error) {
    const { errors } = error as AggregateError; // `Promise.any` rejects with nothing else.
    for (const one of errors) if (!(one instanceof ImageError)) throw one;
    return false;
  } finally {
    answered.abort();
  }
}
