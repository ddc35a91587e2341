/** Reads Helm's releases from the labels of their secrets. The data has a chart's values, and is not read. Pure. */
import { SECRETS, type Stored } from "@sagong/api";
import type { Facts } from "../facts.ts";

export interface HelmRevision {
  readonly record: Stored;
  readonly release: string;
  readonly number: number;
  /** For example `deployed`, `superseded`, `failed` or `pending-upgrade`. */
  readonly status: string;
  /** Helm creates the record before it changes any object. */
  readonly ms: number;
}

/** Lowest number first. Default: all releases. */
export function helmRevisionsOf(
  facts: Facts,
  namespace: string | undefined,
  release?: string,
): readonly HelmRevision[] {
  const matchLabels = { owner: "helm", ...(release !== undefined && { name: release }) };
  return (facts.select(SECRETS, namespace, { matchLabels }) ?? [])
    .map((record) => {
      const { labels: { name = "", version, status = "" } = {}, creationTimestamp = "" } =
        record.metadata;
      const ms = Date.parse(creationTimestamp);
      return { record, release: name, number: Number(version), status, ms };
    })
    .toSorted((a, b) => a.number - b.number);
}
