/** The digests of a workload's configuration. */
import { createHash } from "node:crypto";
import { writeJson } from "@sagong/api/codec";
import type { ConfigMap, Secret } from "@sagong/api/gen/core-v1";
import type { Digests } from "./plan.ts";

/** A missing object is undefined. */
export interface UsedConfiguration {
  readonly configMaps: readonly (ConfigMap | undefined)[];
  readonly secrets: readonly (Secret | undefined)[];
}

/**
 * The digest includes the secrets' uids. A user who may read only the workload does not know the
 * uids, and so cannot check password guesses against the digest.
 */
export function digestsOf({ configMaps, secrets }: UsedConfiguration): Digests {
  const data = [
    ...configMaps.map((one) => [one?.data ?? null, one?.binaryData ?? null]),
    ...secrets.map((one) => [one?.data ?? null, null]),
  ];
  const uids = secrets.flatMap((one) => one?.metadata.uid ?? []);
  return { current: hash([...data, ...uids]), withoutUids: hash(data) };
}

function hash(value: unknown): string {
  return createHash("sha256").update(writeJson(value)).digest("hex").slice(0, 16);
}
