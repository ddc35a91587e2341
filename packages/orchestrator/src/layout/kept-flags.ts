/**
 * The flags that a data folder keeps. A start that omitted one of them would weaken a protection or
 * lose data, so each stays until a start changes it or names it in `--forget`.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorText } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import type { HostProcessPolicy, RuntimeKind } from "@sagong/node/runtime";
import { readMachineRecord } from "./cluster-record.ts";
import { ClusterError, type Protection, type ProxyMode } from "./options.ts";

/** Parsed values, by the flag's name in camel case. */
export interface KeptFlags extends Protection {
  readonly advertiseAddress?: string | undefined;
  readonly apiserverArg?: readonly string[] | undefined;
  readonly containerRuntime?: RuntimeKind | undefined;
  readonly containerRuntimeEndpoint?: string | undefined;
  readonly history?: number | undefined;
  readonly hostProcesses?: HostProcessPolicy | undefined;
  readonly keptLogs?: number | undefined;
  readonly proxyMode?: ProxyMode | undefined;
  readonly registryMirror?: readonly (readonly [registry: string, url: string])[] | undefined;
  readonly runtimeConfig?: string | undefined;
}

const FILE = "protection.json";

export function readKeptFlags(dataDir: string): KeptFlags {
  const flags = readFile(join(dataDir, FILE));
  // A machine's record has the API server's flags, because they can change while the machine runs.
  const apiserverArg = readMachineRecord(dataDir)?.apiServerArgs;
  return apiserverArg ? { ...flags, apiserverArg } : flags;
}

/** Call it before anything runs with these flags. The caller must hold the folder's lock. */
export async function writeKeptFlags(dataDir: string, flags: KeptFlags): Promise<void> {
  const path = join(dataDir, FILE);
  const text = JSON.stringify(flags);
  if (!isDeepStrictEqual(JSON.parse(text), readFile(path)))
    await replaceFileDurably(path, (file) => file.writeFile(text));
}

function readFile(path: string): KeptFlags {
  try {
    return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
  } catch (error) {
    throw new ClusterError(
      `Cannot read ${path}: ${errorText(error)}; start as the folder's owner, or delete the file and repeat all flags of earlier starts`,
    );
  }
}
