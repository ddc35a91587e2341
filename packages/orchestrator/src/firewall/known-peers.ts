/**
 * The addresses that the firewall has learned from the cluster. They are kept on disk, because after
 * a power failure the store's members must reach each other before any API server answers.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Node } from "@sagong/api/gen/core-v1";
import { errorText, hasCode, type Logger } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import { parseAllowedRanges } from "./allowed-ranges.ts";

export interface KnownPeers {
  /** Addresses of the store's members. A member that joins has no node yet. */
  readonly members: readonly string[];
  /** Addresses of the nodes, and the ranges in the annotation of this machine's node. */
  readonly nodes: readonly string[];
  readonly pods: readonly string[];
}

const FILE = "peers.json";

/** Undefined if the file is missing or damaged. */
export function readKnownPeers(dataDir: string, logger: Logger): KnownPeers | undefined {
  try {
    const { members, nodes, pods } = JSON.parse(readFileSync(join(dataDir, FILE), "utf8"));
    return { members: members.map(String), nodes: nodes.map(String), pods: pods.map(String) };
  } catch (error) {
    if (!hasCode(error, "ENOENT")) logger.warn(`cannot read ${FILE}`, { error: errorText(error) });
    return undefined;
  }
}

export async function saveKnownPeers(dataDir: string, peers: KnownPeers): Promise<void> {
  await replaceFileDurably(join(dataDir, FILE), (file) => file.writeFile(JSON.stringify(peers)));
}

export function peersOfNodes(all: readonly Node[], allowed: string): Omit<KnownPeers, "members"> {
  const addresses = all.flatMap(({ status }) => status?.addresses ?? []);
  return {
    nodes: toRanges([...addresses.map(({ address }) => address), allowed]),
    pods: toRanges(all.flatMap(({ spec }) => spec?.podCIDRs ?? [])),
  };
}

/** Converts addresses and ranges to sorted ranges. Skips other texts, such as host names. */
export function toRanges(texts: readonly string[]): readonly string[] {
  return parseAllowedRanges(texts.join()).ranges.toSorted();
}
