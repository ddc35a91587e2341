/**
 * Lets a later start reuse the files that an earlier start unpacked for a service. The files are
 * reused only if their sources are the same, and if no sync has changed them since. The
 * changes of a container stay only as long as that container.
 */
import { createHash } from "node:crypto";
import {
  lstatSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { hasCode } from "@sagong/base";
import type { Workload } from "@sagong/compose";
import type { NamedImage } from "@sagong/node/images";
import { removeFolder } from "@sagong/orchestrator/parts";
import { FilePatterns } from "../../project/build/file-patterns.ts";
import { digestOfStats, scanContext } from "../../project/build/scan-context.ts";
import type { StagedFiles } from "./copy-path.ts";
import { ifPresent } from "./if-present.ts";
import { isFile } from "./prepare-shared-folders.ts";
import { rulesOf } from "./sync-or-rebuild.ts";
import { initialPaths } from "./watch-rules.ts";

interface StagingRecord {
  readonly key: string;
  readonly folder: string;
  readonly staged: readonly StagedFiles[];
  /** Digest of the attributes of all files in the folder. */
  readonly stats: string | undefined;
}

interface StagingSources {
  readonly image: NamedImage | undefined;
  readonly withoutRoot: boolean;
  readonly dataDir: string;
}

const RECORD = "staged.json";

/** A digest of everything from which the files of a service are made. */
export function stagingKey(
  workload: Workload,
  { image, withoutRoot, dataDir }: StagingSources,
): string {
  const copied = rulesOf(workload, [])
    .filter((rule) => rule.target !== undefined && (rule.initialSync || isFile(rule.path)))
    .flatMap((rule) =>
      initialPaths(workload, rule, dataDir).map((path) => join(realpathSync(rule.path), path)),
    )
    .flatMap((path) => ifPresent(() => ({ path, stats: lstatSync(path, { bigint: true }) })) ?? []);
  const { watch, mounts } = workload;
  const all = [image?.target.digest, withoutRoot, watch, mounts, digestOfStats(copied)];
  return createHash("sha256").update(JSON.stringify(all)).digest("hex");
}

export function recordStagedFiles(
  folder: string,
  key: string,
  staged: readonly StagedFiles[],
): void {
  if (staged.length === 0) return;
  const record: StagingRecord = { key, folder, staged, stats: statsOf(folder) };
  const path = join(dirname(folder), RECORD);
  writeFileSync(`${path}.tmp`, JSON.stringify(record));
  renameSync(`${path}.tmp`, path);
}

export function forgetStagedFiles(parent: string): void {
  rmSync(join(parent, RECORD), { force: true });
}

/** Returns the files in the service's folder that can be used again, and deletes all others. */
export function reuseUnchangedFiles(
  parent: string,
  key: string,
  hasContainer: boolean = false,
): readonly StagedFiles[] | undefined {
  const path = join(parent, RECORD);
  // The file is empty if the machine crashed before its content reached the disk.
  const text = ifPresent(() => readFileSync(path, "utf8")) || "{}";
  const { key: own, folder = "", stats, staged } = JSON.parse(text) as Partial<StagingRecord>; // This module has written it.
  const isSame =
    own === key &&
    dirname(folder) === parent &&
    (hasContainer || (stats !== undefined && stats === statsOf(folder)));
  for (const name of ifPresent(() => readdirSync(parent)) ?? []) {
    const entry = join(parent, name);
    if (!isSame || (entry !== folder && entry !== path)) removeFolder(entry);
  }
  return isSame ? staged : undefined;
}

/** Undefined if the folder is gone, or if a container has made a part of it unreadable. */
function statsOf(folder: string): string | undefined {
  try {
    return ifPresent(() => digestOfStats(scanContext(folder, new FilePatterns([]))));
  } catch (error) {
    if (hasCode(error, "EACCES")) return undefined;
    throw error;
  }
}
