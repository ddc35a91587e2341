/**
 * The parts of a control plane's backup beside the store: the record, the shared keys and the kept
 * flags. An archive has them as files, and a continuous backup as JSON beside each snapshot.
 */
import { errorText } from "@sagong/base";
import { readSharedKeys } from "@sagong/client/pki";
import type { BackupSource, Wanted } from "@sagong/kv/backup";
import { readRecord } from "../layout/cluster-record.ts";
import { type KeptFlags, readKeptFlags } from "../layout/kept-flags.ts";
import { machineLayout } from "../layout/machine-layout.ts";
import { ClusterError } from "../layout/options.ts";
import { type BackupContents, readArchive, recordOf } from "./backup-archive.ts";

/** The path of an archive, or a moment in a continuous backup. */
export type MachineBackup = string | { readonly source: BackupSource; readonly wanted: Wanted };

export function placeOf(backup: MachineBackup): string {
  return typeof backup === "string" ? backup : backup.source.storage.location;
}

/** Undefined if `dataDir` is not the folder of a machine of a control plane. */
export function readMachineContents(dataDir: string): BackupContents | undefined {
  const record = readRecord(dataDir);
  if (!record?.machine || !record.network) return undefined;
  const { pkiDir } = machineLayout(dataDir, { machine: record.machine, network: record.network });
  return { record, keys: readSharedKeys(pkiDir), flags: readKeptFlags(dataDir) };
}

/** Rejects with `ClusterError`. */
export async function readBackupContents(backup: MachineBackup): Promise<BackupContents> {
  if (typeof backup === "string") return await readArchive(backup);
  const { readAttachment } = await import("@sagong/kv/backup"); // Only needed here.
  try {
    const text = await readAttachment(backup.source, backup.wanted);
    if (text === undefined) {
      throw new Error(
        "it has no keys of a cluster; expected a backup that `sagong kv backup --recipient` has written in the folder of a machine",
      );
    }
    const contents: BackupContents = JSON.parse(text);
    return { ...contents, record: recordOf(JSON.stringify(contents.record)) };
  } catch (error) {
    const message = `Cannot restore ${placeOf(backup)}: ${errorText(error)}`;
    throw new ClusterError(message, { cause: error });
  }
}

/** The flags that a machine inherits from its backup. Rejects with `ClusterError`. */
export async function readBackupFlags(backup: MachineBackup): Promise<KeptFlags> {
  const { record, flags } = await readBackupContents(backup);
  return { ...flags, apiserverArg: record.machine?.apiServerArgs };
}
