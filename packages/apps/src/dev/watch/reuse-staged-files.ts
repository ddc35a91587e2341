/**
 * Lets a later start reuse the files that an earlier start unpacked for a service. The files are
 * reused only if their sources are the same, and if nothing has changed them since. A container
 * that still exists keeps its folder, and only needs the changed sources copied again.
 */
import { createHash } from "node:crypto";
import {
  lstatSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { hasCode } from "@sagong/base";
import type { WatchRule, Workload } from "@sagong/compose";
import type { NamedImage } from "@sagong/node/images";
import { removeFolder } from "@sagong/orchestrator/parts";
import { FilePatterns } from "../../project/build/file-patterns.ts";
import { digestOfStats, scanContext } from "../../project/build/scan-context.ts";
import type { StagedFiles } from "./copy-path.ts";
import { ifPresent } from "./if-present.ts";
import { isFile } from "./prepare-shared-folders.ts";
import { rulesOf } from "./sync-or-rebuild.ts";
import { initialPaths } from "./watch-rules.ts";

interface StagingKey {
  /** Digest of the image and the mounts. */
  readonly key: string;
  /** Digest of the attributes of the files that a start copies. */
  readonly sources: string;
}

interface StagingRecord extends StagingKey {
  readonly folder: string;
  readonly staged: readonly StagedFiles[];
  /** Digest of the attributes of all files in the folder. Undefined if a container has used them. */
  readonly stats: string | undefined;
}

interface StagingSources {
  readonly image: NamedImage | undefined;
  readonly withoutRoot: boolean;
  readonly dataDir: string;
}

const RECORD = "staged.json";

/** The rules whose files are copied at a start. */
export function initialRules(workload: Workload): readonly WatchRule[] {
  return rulesOf(workload, []).filter(
    (rule) => rule.target !== undefined && (rule.initialSync || isFile(rule.path)),
  );
}

/** Digests of everything from which the files of a service are made. */
export function stagingKey(
  workload: Workload,
  { image, withoutRoot, dataDir }: StagingSources,
): StagingKey {
  const rules = initialRules(workload);
  const copied = rules
    .flatMap((rule) =>
      initialPaths(workload, rule, dataDir).map((path) => join(realpathSync(rule.path), path)),
    )
    .flatMap((path) => ifPresent(() => ({ path, stats: lstatSync(path, { bigint: true }) })) ?? []);
  const { watch, mounts } = workload;
  const all = [
    image?.target.digest,
    withoutRoot,
    watch,
    mounts,
    rules.map(({ path }) => isFile(path)),
  ];
  const key = createHash("sha256").update(JSON.stringify(all)).digest("hex");
  return { key, sources: digestOfStats(copied) };
}

export function recordStagedFiles(
  folder: string,
  key: StagingKey,
  staged: readonly StagedFiles[],
  isUsed: boolean = false,
): void {
  if (staged.length === 0) return;
  const record: StagingRecord = {
    ...key,
    folder,
    staged,
    stats: isUsed ? undefined : statsOf(folder),
  };
  const path = join(dirname(folder), RECORD);
  writeFileSync(`${path}.tmp`, JSON.stringify(record));
  renameSync(`${path}.tmp`, path);
}

/** Returns the files in the service's folder that can be used again, and deletes all others. */
export function reuseUnchangedFiles(
  parent: string,
  { key, sources }: StagingKey,
  hasContainer: boolean = false,
): StagingRecord | undefined {
  const path = join(parent, RECORD);
  // The file is empty if the machine crashed before its content reached the disk.
  const text = ifPresent(() => readFileSync(path, "utf8")) || "{}";
  const record = JSON.parse(text) as StagingRecord; // This module has written it.
  const { folder, stats } = record;
  const isSame =
    record.key === key &&
    dirname(folder) === parent &&
    (hasContainer ||
      (record.sources === sources && stats !== undefined && stats === statsOf(folder)));
  for (const name of ifPresent(() => readdirSync(parent)) ?? []) {
    const entry = join(parent, name);
    if (!isSame || (entry !== folder && entry !== path)) removeFolder(entry);
  }
  return isSame ? record : undefined;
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
