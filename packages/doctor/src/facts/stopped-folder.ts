/** Runs the start's own checks of a data folder. Changes nothing. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { quoteIfNeeded } from "@sagong/base";
import {
  commandFor,
  diagnoseFolder,
  type DoctorTarget,
  type Finding,
  problemFinding,
} from "@sagong/insight/doctor";
import {
  checkClusterRecord,
  checkNewFolder,
  ClusterError,
  findMembersWithoutData,
  readRecord,
} from "@sagong/orchestrator/parts";

/** Returns the reason why a start would refuse the folder, if there is one. */
export function checkStoppedFolder(target: DoctorTarget): Finding | undefined {
  const { dataDir, members, unreadable } = target;
  if (target.process || unreadable) return undefined;
  const record = readRecord(dataDir);
  try {
    if (record)
      checkClusterRecord(record, {
        dataDir,
        members,
        machine: record.machine,
        isStoreOnly: record.isStoreOnly,
      });
    // A joined node's folder has no record either.
    else if (existsSync(join(dataDir, "store-1"))) checkNewFolder(dataDir);
    return undefined;
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    // The members' folders are closed to other users, so their data only seems to be missing.
    if (![0, undefined, statSync(dataDir).uid].includes(process.getuid?.()))
      return diagnoseFolder({ ...target, unreadable: { error: error.message, isForbidden: true } });
    return problemFinding("cluster", error.message, fixOf(target));
  }
}

function fixOf(target: DoctorTarget): string {
  const { dataDir, members, machine, exists } = target;
  if (!exists) return "sagong start --data-dir NEW-FOLDER --restore-from BACKUP";
  if (machine !== undefined) return `ssh OTHER-MACHINE sagong node remove ${machine}`;
  if (findMembersWithoutData(dataDir).length < members / 2)
    return commandFor(target, "start --refill-members");
  return `sagong kv snapshot restore BACKUP --data-dir ${quoteIfNeeded(dataDir)}`;
}
