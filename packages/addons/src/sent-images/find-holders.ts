/** Finds the other nodes that have a sent image. */
import { NODES, type Stored } from "@sagong/api";
import { parseNamespacedImage } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import type { ObjectClient } from "@sagong/client";
import { type AgentAddress, agentAddress } from "@sagong/client/agent";
import type { ImageSource } from "@sagong/node/for-add-ons";
import { NodeSource, type NodeSourceDependencies } from "./node-source.ts";

export interface HolderSearch extends NodeSourceDependencies {
  readonly client: ObjectClient;
  /** Name of this node. */
  readonly self: string;
}

export type HolderAnswer = { readonly source: ImageSource } | { readonly error: unknown };

const ASKED_AT_ONCE = 16;

/**
 * Asks several nodes at once, and yields their answers as they arrive. So a dead node delays
 * nothing while a live one has the image. Open requests end with the iteration.
 */
export async function* findHolders(
  image: string,
  search: HolderSearch,
): AsyncGenerator<HolderAnswer> {
  const { items } = await search.client.list(NODES, { signal: search.signal });
  const waiting = agentsToAsk(items, image, search.self)[Symbol.iterator]();
  const ended = new AbortController();
  const signal = AbortSignal.any([search.signal, ended.signal]);
  const asked = new Map<NodeSource, Promise<readonly [NodeSource, HolderAnswer]>>();
  const askNext = (): void => {
    const { value: agent } = waiting.next();
    if (!agent) return;
    const source = new NodeSource(agent, image, { ...search, signal });
    const answer = source.fetchManifest("", parseNamespacedImage(image)?.digest ?? "").then(
      () => [source, { source }] as const,
      (error: unknown) => [source, { error }] as const,
    );
    asked.set(source, answer);
  };
  try {
    for (let count = 0; count < ASKED_AT_ONCE; count++) askNext();
    while (asked.size > 0) {
      const [source, answer] = await Promise.race(asked.values());
      asked.delete(source);
      askNext();
      yield answer;
    }
  } finally {
    ended.abort(new Error("search ended"));
  }
}

/**
 * Orders the nodes by their chance to provide the image. The list of images in a node's status is
 * late and incomplete, so it is only a hint.
 */
function agentsToAsk(nodes: readonly Stored<Node>[], image: string, self: string): AgentAddress[] {
  const listsImage = ({ status }: Node): boolean =>
    status?.images?.some(({ names }) => names?.includes(image)) ?? false;
  const rankOf = (node: Node): number => 2 * Number(isReady(node)) + Number(listsImage(node));
  return nodes
    .toSorted((one, other) => rankOf(other) - rankOf(one))
    .flatMap((node) => agentAddress(node) ?? [])
    .filter(({ nodeName, isKubelet }) => nodeName !== self && !isKubelet);
}
