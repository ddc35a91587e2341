/** The Secret with a project's webhook, and the record of deliveries that the cluster keeps on it. Pure. */
import type { Secret } from "@sagong/api/gen/core-v1";
import { isRecord, recordOrEmpty, tryParseJson } from "@sagong/base";

/** Name of the Secret. Its key `webhook` has the URL. */
export const NOTIFY_SECRET = "sagong-notify";
/** Annotation with `Deliveries` as JSON. */
export const NOTIFIED = "sagong.dev/notified";
/** Annotation that requests one test message for each new value. */
export const NOTIFY_TEST = "sagong.dev/notify-test";
/** The ClusterRole of the sender. Versions that send nothing lack it. */
export const NOTIFY_ROLE = "sagong:notifications";

/** The deliveries of the current problems, by `KIND/NAME`. */
export type Deliveries = Readonly<Record<string, Delivery>>;

export interface Delivery {
  readonly attempts: number;
  /** Time of the last attempt. */
  readonly atMs: number;
  /** Undefined if the message has arrived. */
  readonly error?: string | undefined;
}

export function isNotifySecret({ kind, metadata }: Pick<Secret, "kind" | "metadata">): boolean {
  return kind === "Secret" && metadata.name === NOTIFY_SECRET;
}

/** Damaged entries count as never sent. */
export function deliveriesOf({ metadata }: Secret): Deliveries {
  const all = recordOrEmpty(tryParseJson(metadata.annotations?.[NOTIFIED] ?? "{}"));
  return Object.fromEntries(Object.entries(all).filter(hasDelivery));
}

function hasDelivery(entry: [string, unknown]): entry is [string, Delivery] {
  const { attempts, atMs, error = "" } = isRecord(entry[1]) ? entry[1] : {};
  return typeof attempts === "number" && typeof atMs === "number" && typeof error === "string";
}
