/** Parses `--log-rotation-config-json`, with the names and meanings of etcd's logger. */
import { errorText } from "@sagong/base";
import type { ParseResult } from "./store-url.ts";

export interface LogRotation {
  /** Size in MB (2^20 bytes) at which a new file begins. */
  readonly maxsize: number;
  /** Days after which an old file is removed. 0 keeps all files. */
  readonly maxage: number;
  /** Number of old files to keep. 0 keeps all files. */
  readonly maxbackups: number;
  /** Whether the names of old files contain local time instead of UTC. */
  readonly localtime: boolean;
  /** Whether old files are compressed (gzip). */
  readonly compress: boolean;
}

export const DEFAULT_ROTATION: LogRotation = {
  maxsize: 100,
  maxage: 0,
  maxbackups: 0,
  localtime: false,
  compress: false,
};

export function parseRotation(text: string): ParseResult<LogRotation> {
  let given: unknown;
  try {
    given = JSON.parse(text);
  } catch (error) {
    return refuse(`improperly formatted log rotation config: ${errorText(error)}`);
  }
  if (typeof given !== "object" || given === null) {
    return refuse("invalid log rotation config: expected an object");
  }
  const defaults = new Map<string, unknown>(Object.entries(DEFAULT_ROTATION));
  for (const [name, value] of Object.entries(given)) {
    const usual = defaults.get(name);
    if (usual === undefined) continue; // etcd ignores unknown names, too.
    const isFine = typeof value === typeof usual && (typeof value !== "number" || value >= 0);
    if (!isFine) {
      return refuse(
        `invalid log rotation config: ${name} is ${JSON.stringify(value)}, expected one like ${JSON.stringify(usual)}`,
      );
    }
  }
  // Each value has the same type as its default. etcd uses its default if the size is 0.
  const rotation: LogRotation = { ...DEFAULT_ROTATION, ...given };
  return {
    ok: true,
    value: { ...rotation, maxsize: rotation.maxsize || DEFAULT_ROTATION.maxsize },
  };
}

function refuse(error: string): ParseResult<LogRotation> {
  return { ok: false, error };
}
