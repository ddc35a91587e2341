/**
 * Brings one image to several nodes. The image crosses the line to the cluster once: it goes to the
 * node that lacks the least of it, and the other nodes fetch it from there.
 */
import type { MissingBlob } from "@sagong/addons/annotations";
import type { Clock, Random, Timer } from "@sagong/base";
import { ImageError, retry } from "@sagong/node/images";
import type { ImageCalls } from "./image-calls.ts";

export interface SpreadDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly onUpload: (node: string, bytes: number) => void;
  readonly onRetry: (node: string, error: ImageError) => void;
}

export interface SpreadOutcome {
  /** Names of the nodes that have the image, ready for containers. */
  readonly holders: readonly string[];
  readonly failures: ReadonlyMap<string, ImageError>;
}

interface Offer {
  readonly calls: ImageCalls;
  readonly missing: readonly MissingBlob[];
}

/** An image on two nodes survives the loss of one. */
export const COPIES_MIN = 2;
/** Number of nodes that get an image at once. All others fetch it when a pod needs it. */
const COPIES = 3;
const ASKED_MAX = 10;
/** Timeout for the other nodes, after enough have answered. A dead node delays a release by this. */
const STRAGGLER_MS = 2_000;
const UPLOADS_AT_ONCE = 3;

export async function spreadImage(
  nodes: readonly ImageCalls[],
  dependencies: SpreadDependencies,
): Promise<SpreadOutcome> {
  const failures = new Map<string, ImageError>();
  const attempt: Attempt = async ({ node }, action) => {
    try {
      return { value: await action() };
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      failures.set(node, error);
      return undefined;
    }
  };
  const offers = await collectOffers(nodes.slice(0, ASKED_MAX), attempt, dependencies.clock);
  for (const offer of offers)
    if (await attempt(offer.calls, () => upload(offer, dependencies))) break;
  const holders: string[] = [];
  const waiting = offers.filter(({ calls }) => !failures.has(calls.node))[Symbol.iterator]();
  const makeCopy = async (): Promise<void> => {
    for (const { calls } of waiting)
      if (await attempt(calls, () => calls.fetch())) return void holders.push(calls.node);
  };
  await Promise.all(Array.from({ length: COPIES }, makeCopy));
  return { holders: holders.toSorted(), failures };
}

/** Runs an action on a node. Records its `ImageError`, and then resolves with undefined. */
type Attempt = <T>(
  calls: ImageCalls,
  action: () => Promise<T>,
) => Promise<{ readonly value: T } | undefined>;

/** Asks the nodes what they lack. The node that lacks the least comes first. */
async function collectOffers(
  nodes: readonly ImageCalls[],
  attempt: Attempt,
  clock: Clock,
): Promise<readonly Offer[]> {
  const late = new AbortController();
  let timer: Timer | undefined;
  let answers = 0;
  const ask = async (calls: ImageCalls): Promise<readonly Offer[]> => {
    const answer = await attempt(calls, () => calls.findMissing(late.signal));
    if (!answer) return [];
    if (++answers === COPIES_MIN)
      timer = clock.schedule(STRAGGLER_MS, () => late.abort(new Error("it does not answer")));
    return [{ calls, missing: answer.value }];
  };
  const offers = await Promise.all(nodes.map(ask)).finally(() => timer?.cancel());
  return offers.flat().toSorted((one, other) => bytesOf(one.missing) - bytesOf(other.missing));
}

/** After a cut connection, the node says what is still missing, and the upload continues there. */
async function upload(offer: Offer, dependencies: SpreadDependencies): Promise<void> {
  const { calls } = offer;
  let { missing } = offer;
  let isRepeated = false;
  const sendMissing = async (): Promise<void> => {
    if (isRepeated) missing = await calls.findMissing();
    isRepeated = true;
    if (missing.length > 0) dependencies.onUpload(calls.node, bytesOf(missing));
    await writeAll(calls, missing);
    await calls.commit();
  };
  const onRetry = (error: ImageError): void => dependencies.onRetry(calls.node, error);
  await retry({ ...dependencies, onRetry }, sendMissing, () => -bytesOf(missing));
}

async function writeAll(calls: ImageCalls, blobs: readonly MissingBlob[]): Promise<void> {
  const waiting = [...blobs];
  const writeNext = async (): Promise<void> => {
    try {
      for (let blob = waiting.shift(); blob; blob = waiting.shift()) await calls.write(blob);
    } finally {
      waiting.length = 0; // After a failure, no further upload begins.
    }
  };
  // All uploads must have ended before the node is asked for their offsets.
  const outcomes = await Promise.allSettled(Array.from({ length: UPLOADS_AT_ONCE }, writeNext));
  const failure = outcomes.find((outcome) => outcome.status === "rejected");
  if (failure) throw failure.reason;
}

function bytesOf(blobs: readonly MissingBlob[]): number {
  return blobs.reduce((sum, { size, offset }) => sum + size - offset, 0);
}
