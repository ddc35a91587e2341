import { hasCode } from "@sagong/base";
import { ClusterError } from "./options.ts";

const SENTENCES: readonly (readonly [code: string, sentence: string])[] = [
  ["ENOSPC", "its disk is full; free some space, or choose another folder with --data-dir"],
  [
    "EDQUOT",
    "your disk quota is exceeded; free some space, or choose another folder with --data-dir",
  ],
  ["EROFS", "it is read-only; make it writable, or choose another folder with --data-dir"],
  [
    "EACCES",
    "you have no write permission; change its owner, or choose another folder with --data-dir",
  ],
];

/**
 * Explains a system error that is caused by a full or read-only disk under `dataDir`. Other errors
 * are returned unchanged.
 */
export function explainDiskError(error: unknown, dataDir: string): unknown {
  for (const [code, sentence] of SENTENCES) {
    if (hasCode(error, code)) {
      return new ClusterError(`Cannot write to ${dataDir}: ${sentence}`, { cause: error });
    }
  }
  return error;
}
