/**
 * `<data-dir>/container.json` marks the folder of a cluster that runs in a container. The data is on
 * a volume of the engine. The folder has only the files that clients on this machine need.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "@sagong/base/real";
import { ClusterError } from "../layout/options.ts";

export const ENGINES = ["docker", "podman"] as const;
export type EngineName = (typeof ENGINES)[number];

export interface ContainerRecord {
  readonly engine: EngineName;
  /** Name of the container and of its volume. */
  readonly name: string;
  readonly baseImage?: string | undefined;
  /** `--port-offset` of the last start. */
  readonly portOffset?: number | undefined;
  /** Whether the last start became ready and wrote the files for clients. */
  readonly wasReady?: boolean | undefined;
  /** Number of store members. Undefined until the cluster has run. */
  readonly members?: number | undefined;
}

const FILE = "container.json";

/** Undefined if the folder has no cluster in a container. Throws `ClusterError` if the file is damaged. */
export function readContainerRecord(dataDir: string): ContainerRecord | undefined {
  const path = join(dataDir, FILE);
  if (!existsSync(path)) return undefined;
  const refusal = `Cannot read ${path}: expected JSON with "engine" (docker or podman) and "name" (that of the cluster's volume)`;
  let record: Partial<ContainerRecord> | null;
  try {
    record = JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new ClusterError(refusal, { cause });
  }
  const engine = ENGINES.find((one) => one === record?.engine);
  const name = record?.name ?? "";
  // The file names the volume that `--reset` deletes.
  if (engine === undefined || !/^sagong-[-\w]+$/.test(name)) throw new ClusterError(refusal);
  return { ...record, engine, name };
}

export function writeContainerRecord(dataDir: string, record: ContainerRecord): void {
  replaceFile(join(dataDir, FILE), `${JSON.stringify(record, undefined, 2)}\n`, 0o644);
}
