/** Sends images of this machine to the nodes of a cluster, without a registry. */
import { isApiError, NODES, type Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { humanBytes, seededRandom } from "@sagong/base";
import { randomSeed } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { CommandError, type Session } from "@sagong/client/session";
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import { forbiddenError, ImageCalls } from "./image-calls.ts";
import { readOutgoingImage } from "./outgoing-image.ts";
import { planForPlatform, planReceivers } from "./plan-receivers.ts";
import { COPIES_MIN, spreadImage, type SpreadOutcome } from "./spread-image.ts";

export type ImageSession = Pick<Session, "calls" | "clock" | "namespace" | "signal">;

/**
 * Takes names in this machine's image store, and returns for each the reference by digest that pods
 * of the session's namespace can use. Call `keepImages()` when the set of kept releases changes.
 */
export async function sendImages(
  session: ImageSession,
  names: readonly string[],
  io: Pick<Io, "env" | "err">,
  storeFolder: string = defaultStoreFolder(io.env),
): Promise<ReadonlyMap<string, string>> {
  const references = new Map<string, string>();
  if (names.length === 0) return references;
  const { calls, clock, namespace, signal } = session;
  const warn = (text: string): void => io.err(`Warning: ${text}\n`);
  const store = await ImageStore.open(storeFolder, clock);
  const { receivers, warnings } = planReceivers(await listNodes(session));
  warnings.forEach(warn);
  const unusable = new Set<string>();
  // Images go one after another, so that a layer that they share is sent once.
  for (const name of new Set(names)) {
    const { platform } = receivers[0];
    const image = await readOutgoingImage(store, name, { namespace, platform });
    const suited = planForPlatform(receivers, image);
    suited.warnings.forEach(warn);
    const nodes = suited.receivers
      .filter((node) => !unusable.has(node.name))
      .map((node) => new ImageCalls(node.name, image, { calls, clock, store, signal }));
    const title = image.name;
    const outcome = await spreadImage(nodes, {
      clock,
      signal,
      random: seededRandom(randomSeed()),
      onUpload: (node, bytes) => io.err(`Sending ${title} to ${node}: ${humanBytes(bytes)}\n`),
      onRetry: (node, { message }) => warn(`Sending to ${node} was interrupted: ${message}`),
    });
    requireCopies(title, outcome);
    for (const [node, { message, reason }] of outcome.failures) {
      warn(`Node ${node} is skipped: ${message}`);
      if (reason !== "refused") unusable.add(node);
    }
    io.err(`Image ${title} is on ${outcome.holders.join(", ")}\n`);
    references.set(name, image.reference);
  }
  return references;
}

export async function listNodes({ calls }: ImageSession): Promise<readonly Stored<Node>[]> {
  try {
    return (await calls.list(NODES)).items as readonly Stored<Node>[];
  } catch (error) {
    throw isApiError(error, "Forbidden") ? forbiddenError(error) : error;
  }
}

/** Nodes that do not answer or have another runtime do not count. A node with a full disk does. */
function requireCopies(name: string, { holders, failures }: SpreadOutcome): void {
  const refusals = [...failures.values()].filter(({ reason }) => reason === "refused");
  if (holders.length >= (refusals.length > 0 ? COPIES_MIN : 1)) return;
  const lines = [...failures].map(([node, { message }]) => `\n  node ${node}: ${message}`);
  const whom = holders.length === 0 ? "any node" : `a second node beside ${holders.join(", ")}`;
  throw new CommandError(`Cannot send ${name} to ${whom}:${lines.toSorted().join("")}`);
}
