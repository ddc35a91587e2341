/**
 * Keeps orders below the rate limits of Let's Encrypt (letsencrypt.org/docs/rate-limits). The limits
 * apply to past orders, so deleting and recreating objects does not get around them. Pure.
 */
import { hashText } from "@sagong/base";
import type { WantedCertificate } from "./wanted-certificates.ts";

/** An order of the last week. Names are stored as hashes, to keep the history small. */
export interface PastOrder {
  readonly atMs: number;
  readonly server: string;
  readonly namespace: string;
  readonly hosts: readonly number[];
  /** Registered domains of the hosts. Empty for a renewal, which the limit per domain exempts. */
  readonly domains: readonly number[];
  /** False until the authority has issued the certificate. */
  readonly isIssued: boolean;
}

export interface ReachedLimit {
  readonly untilMs: number;
  readonly text: string;
}

interface Limit {
  readonly max: number;
  readonly windowMs: number;
  readonly text: string;
  /** An order counts once for each of its keys. */
  readonly keysOf: (order: PastOrder) => readonly (number | string)[];
}

const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;

const LIMITS: readonly Limit[] = [
  // Let's Encrypt allows 5.
  {
    max: 4,
    windowMs: HOUR_MS,
    text: "failed orders per host and hour",
    keysOf: ({ isIssued, hosts }) => (isIssued ? [] : hosts),
  },
  // Let's Encrypt allows 300.
  { max: 200, windowMs: 3 * HOUR_MS, text: "orders in three hours", keysOf: () => [""] },
  // One team must not use up the cluster's orders.
  {
    max: 50,
    windowMs: 3 * HOUR_MS,
    text: "orders per namespace in three hours",
    keysOf: ({ namespace }) => [namespace],
  },
  // Let's Encrypt allows 5.
  {
    max: 4,
    windowMs: WEEK_MS,
    text: "certificates for the same hosts per week",
    keysOf: ({ isIssued, hosts }) => (isIssued ? [hosts.join(",")] : []),
  },
  // Let's Encrypt allows 50.
  {
    max: 40,
    windowMs: WEEK_MS,
    text: "new certificates per domain and week",
    keysOf: ({ isIssued, domains }) => (isIssued ? domains : []),
  },
];

export function newPastOrder(
  { hosts, namespace }: Pick<WantedCertificate, "hosts" | "namespace">,
  { isRenewal, ...rest }: Pick<PastOrder, "atMs" | "server"> & { readonly isRenewal: boolean },
): PastOrder {
  // Two labels are too few for suffixes such as co.uk. The limit is then stricter than necessary.
  const domains = isRenewal ? [] : hosts.map((host) => host.split(".").slice(-2).join("."));
  return {
    ...rest,
    namespace,
    hosts: hosts.map((host) => hashText(host)),
    domains: [...new Set(domains)].map((domain) => hashText(domain)),
    isIssued: false,
  };
}

/** The limit that delays the order longest, whether it would fail or succeed. */
export function findReachedLimit(
  order: PastOrder,
  history: readonly PastOrder[],
): ReachedLimit | undefined {
  const reached = LIMITS.flatMap(({ max, windowMs, text, keysOf }) => {
    const recent = history.filter(
      ({ atMs, server }) => server === order.server && atMs > order.atMs - windowMs,
    );
    const keys = new Set([...keysOf(order), ...keysOf({ ...order, isIssued: true })]);
    return [...keys].flatMap((key) => {
      const oldest = recent.filter((past) => keysOf(past).includes(key)).at(-max);
      return oldest ? { untilMs: oldest.atMs + windowMs, text: `${max} ${text}` } : [];
    });
  });
  return reached.toSorted((a, b) => b.untilMs - a.untilMs)[0];
}

/** Removes the orders that no limit counts any more. */
export function pruneHistory(history: readonly PastOrder[], nowMs: number): readonly PastOrder[] {
  return history.filter(({ atMs, isIssued }) => nowMs - atMs < (isIssued ? WEEK_MS : 3 * HOUR_MS));
}

/** Records that the order for these hosts, which began at `startedMs`, has got its certificate. */
export function markIssued(
  history: readonly PastOrder[],
  { hosts }: Pick<WantedCertificate, "hosts">,
  startedMs: number,
): readonly PastOrder[] {
  const hashes = hosts.map((host) => hashText(host)).join(",");
  return history.map((past) =>
    past.atMs === startedMs && past.hosts.join(",") === hashes ? { ...past, isIssued: true } : past,
  );
}
