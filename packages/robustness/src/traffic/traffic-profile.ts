/**
 * The kinds of clients in a run, their number and their activity. Selected by the seed, so that
 * many seeds produce many mixtures (swarm testing, Groce et al. 2012: runs that omit some features
 * find more than runs with all of them).
 */
import type { Random } from "@sagong/base";
import { randomBetween, randomChance, oneOf } from "./random-choices.ts";

/** The relative frequency of each kind of request from a key-value client. */
export type KvWeights = Readonly<Record<KvAction, number>>;

export type KvAction =
  | "put"
  | "get"
  | "list"
  | "old-revision"
  | "limited"
  | "serializable"
  | "delete"
  | "delete-range"
  | "txn"
  | "compare-and-swap"
  | "txn-old-read";

export const SERVICES = [
  "writer",
  "writer",
  "watch",
  "cache",
  "mirror",
  "registration",
  "leader",
] as const;
export type Service = (typeof SERVICES)[number];

export interface TrafficProfile {
  readonly name: string;
  readonly kvClients: number;
  /** The programs that use the shipped client, besides the lock clients. */
  readonly services: readonly Service[];
  /** Mean pause of a client between two requests. */
  readonly thinkMs: number;
  readonly keys: number;
  readonly weights: KvWeights;
  readonly watchClients: number;
  /** Number of watch clients that read slowly. */
  readonly slowWatchClients: number;
  readonly leaseClients: number;
  /** The longest TTL that lease clients request. */
  readonly leaseSecondsMax: number;
  readonly lockClients: number;
  /** Number of clients that send open ranges, nested transactions and the like. */
  readonly unusualClients: number;
  /** Length of the longest keys that the unusual clients use. */
  readonly longKeyBytes: number;
  /** Mean pause between two compactions; undefined means no compactions. */
  readonly compactionMs: number | undefined;
}

const EVEN: KvWeights = {
  put: 30,
  get: 18,
  list: 8,
  "old-revision": 5,
  limited: 4,
  serializable: 6,
  delete: 6,
  "delete-range": 1,
  txn: 10,
  "compare-and-swap": 10,
  "txn-old-read": 2,
};

export const STEADY: TrafficProfile = {
  name: "steady",
  kvClients: 4,
  services: ["writer"],
  thinkMs: 500,
  keys: 10,
  weights: EVEN,
  watchClients: 3,
  slowWatchClients: 1,
  leaseClients: 2,
  leaseSecondsMax: 6,
  lockClients: 2,
  unusualClients: 1,
  longKeyBytes: 300,
  compactionMs: 8_000,
};

/** Each profile emphasizes one kind of activity, so that it happens often. */
export const TRAFFIC_PROFILES: readonly TrafficProfile[] = [
  STEADY,
  {
    ...STEADY,
    name: "contended",
    kvClients: 8,
    thinkMs: 600,
    keys: 2,
    weights: { ...EVEN, "compare-and-swap": 30, txn: 20, delete: 12 },
  },
  {
    ...STEADY,
    name: "kubernetes",
    keys: 24,
    weights: { ...EVEN, put: 4, list: 12, "compare-and-swap": 45, "delete-range": 0 },
    watchClients: 6,
    compactionMs: 5_000,
  },
  {
    ...STEADY,
    name: "watched",
    kvClients: 4,
    watchClients: 10,
    slowWatchClients: 4,
    weights: { ...EVEN, put: 50, delete: 20 },
    compactionMs: 3_000,
  },
  {
    ...STEADY,
    name: "leased",
    kvClients: 3,
    leaseClients: 5,
    lockClients: 5,
    watchClients: 1,
    slowWatchClients: 0,
  },
  { ...STEADY, name: "read-mostly", weights: { ...EVEN, put: 10, get: 50, serializable: 20 } },
  { ...STEADY, name: "plain", leaseClients: 0, lockClients: 0, compactionMs: undefined },
  { ...STEADY, name: "unusual", kvClients: 2, unusualClients: 4, lockClients: 0 },
];

/** V8 hashes a string of more than 16,383 characters only by its length. */
const LONG_KEY_BYTES = [130, 300, 300, 2_000, 17_000] as const;
/** A long lease survives a long pause of its leader. */
const LEASE_SECONDS_MAX = [6, 16] as const;

export function chooseProfile(random: Random): TrafficProfile {
  const profile = oneOf(random, TRAFFIC_PROFILES);
  return {
    ...profile,
    keys: Math.max(1, Math.round((profile.keys * randomBetween(random, [50, 150])) / 100)),
    thinkMs: Math.round((profile.thinkMs * randomBetween(random, [80, 130])) / 100),
    leaseSecondsMax: oneOf(random, LEASE_SECONDS_MAX),
    longKeyBytes: oneOf(random, LONG_KEY_BYTES),
    services: SERVICES.filter(() => randomChance(random, 0.5)),
  };
}
