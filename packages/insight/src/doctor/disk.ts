/** Judges the data folder's disk against the limits at which the store refuses writes. Pure. */
import { type DiskReserve, bytesNeededToResume, quoteIfNeeded } from "@sagong/base";
import {
  withSudoIfNeeded,
  type Finding,
  okFinding,
  problemFinding,
  warningFinding,
} from "./finding.ts";
import type { MachineFacts } from "./machine-facts.ts";

export interface DiskFacts extends DiskReserve {
  /** The data folder, or the nearest path above it that exists. */
  readonly folder: string;
  readonly mountPoint: string;
  readonly hasInodes: boolean;
  readonly access: "writable" | "read-only" | "forbidden" | "no folder";
}

const MEBIBYTE = 1024 * 1024;
/** Space for a few typical images. */
const ROOMY_BYTES = 1024 * MEBIBYTE;

export function diagnoseDisk(facts: DiskFacts, machine: MachineFacts): Finding {
  const { folder, freeBytes, hasInodes, access } = facts;
  const mountPoint = quoteIfNeeded(facts.mountPoint);
  const elsewhere = "sagong start --data-dir ~/.sagong";
  if (access === "no folder")
    return problemFinding("disk", `${folder} is a file, expected a folder`, elsewhere);
  if (access === "forbidden")
    return problemFinding("disk", `This user may not write to ${folder}`, elsewhere);
  if (access === "read-only")
    return problemFinding(
      "disk",
      `The disk of ${folder} is read-only`,
      withSudoIfNeeded(`mount -o remount,rw ${mountPoint}`, machine),
    );
  const largestFoldersCommand = (unit: string): string =>
    `du -x ${unit} -d 2 ${mountPoint} | sort -n | tail`;
  const advice = "Delete files in the largest folders";
  if (!hasInodes)
    return problemFinding(
      "disk",
      `The disk of ${folder} has no inodes left. ${advice}`,
      largestFoldersCommand("--inodes"),
    );
  const free = `${Math.floor(freeBytes / MEBIBYTE)} MiB free`;
  if (freeBytes < bytesNeededToResume(facts)) {
    const needed = `${Math.ceil(bytesNeededToResume(facts) / MEBIBYTE)} MiB`;
    return problemFinding(
      "disk",
      `The disk of ${folder} is full (${free}), and the store needs ${needed}. ${advice}`,
      largestFoldersCommand("-m"),
    );
  }
  const message = `The disk of ${folder} has ${free}`;
  if (freeBytes >= ROOMY_BYTES) return okFinding("disk", message);
  return warningFinding(
    "disk",
    `${message}, which is little for images. ${advice}`,
    largestFoldersCommand("-m"),
  );
}
