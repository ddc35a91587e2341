/** Derives a trial from its seed. Consecutive seeds cover each aim on each file system. */
import { type Random, seededRandom } from "@sagong/base";
import { pick } from "../../support/pick.ts";
import { type FileSystem, MIB } from "./loop-disk.ts";
import type { LoadShape } from "./writer.ts";

const PHASES = ["merge", "snapshot", "migration", "restore", "load"] as const;

export type Phase = (typeof PHASES)[number];

export interface Plan {
  readonly seed: number;
  readonly fault: "own writes" | "foreign file" | "power cut";
  readonly aim: Phase;
  readonly fileSystem: FileSystem;
  readonly diskBytes: number;
  readonly shape: LoadShape;
  /** The free space that a foreign file leaves. */
  readonly leftBytes: number;
  /** For all later choices. */
  readonly random: Random;
}

/** mkfs.xfs refuses a smaller disk. */
const XFS_BYTES_MIN = 300 * MIB;

export function planTrial(kind: "fill" | "power cut", seed: number): Plan {
  const random = seededRandom(seed);
  const fileSystem = seed % 2 === 0 ? "ext4" : "xfs";
  const filler = seed % 4 < 2 ? "own writes" : "foreign file";
  const fault = kind === "fill" ? filler : kind;
  const aim = fault === "own writes" ? "load" : (PHASES[seed % PHASES.length] ?? "load");
  const ext4Bytes = MIB * (fault === "own writes" ? pick(random, [28, 48, 32, 96]) : 200);
  // Long keys with tiny values make the index large, and reach a merge with few requests.
  const hasLongKeys = aim === "merge" || pick(random, [true, false]);
  const shape = {
    keyBytes: pick(random, hasLongKeys ? [200, 500, 1_000, 3_000] : [16, 40, 100]),
    valueBytes: pick(random, hasLongKeys ? [0, 10, 50] : [300, 2_000, 10_000, 100_000]),
    overwritePercent: pick(random, [0, 0, 20, 60]),
    leasePercent: pick(random, [0, 10, 80]),
  };
  const diskBytes = fileSystem === "xfs" ? XFS_BYTES_MIN : ext4Bytes;
  const leftBytes = MIB * pick(random, [0, 1, 4, 16]);
  return { seed, fault, aim, fileSystem, diskBytes, shape, leftBytes, random };
}
