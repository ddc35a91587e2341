/**
 * Starts a new control plane on this machine from a backup of another one. The old machines may
 * still run: the new store is another cluster for them.
 *
 *   check the backup ▶ folder ▶ ports ▶ keys ▶ store ▶ (run) ▶ remove the old machines
 *
 * An interrupted restore can be repeated.
 */
import { type MachineBackup, placeOf, readBackupContents } from "../backup/machine-backup.ts";
import { readMachineRecord, recordMachine } from "../layout/cluster-record.ts";
import { machineAddress } from "../layout/machine-address.ts";
import type { MachineRecord } from "../layout/machine-record.ts";
import { ClusterError } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import {
  claimMachineDataDir,
  newFirstMachineRecord,
  type FirstMachineOptions,
  type OpenedMachine,
  openMachine,
  prepareMachine,
  settingsOf,
} from "./open-machine.ts";

/** Rejects with `ClusterError`. Writes nothing until it has read the backup's keys. */
export async function restoreMachine(
  backup: MachineBackup,
  { dataDir, hostname, name = hostname, address, ...wanted }: FirstMachineOptions,
  dependencies: StepDependencies,
): Promise<OpenedMachine> {
  const path = placeOf(backup);
  const { record, keys } = await readBackupContents(backup);
  const { network, machine: old } = record;
  if (!network || !old) throw new ClusterError(`Cannot restore ${path}: it names no machine`);
  const known = readMachineRecord(dataDir);
  if (known && known.standing !== "restoring") {
    throw new ClusterError(
      `Cannot restore ${path} into ${dataDir}: it contains machine ${known.name} of a control plane, expected an empty folder; move it away, or choose another --data-dir`,
    );
  }
  const machine: MachineRecord = {
    ...newFirstMachineRecord(name, machineAddress(address)),
    ...settingsOf(old),
    ...settingsOf(wanted),
    standing: "restoring",
  };
  const release = await claimMachineDataDir(dataDir, machine);
  try {
    const layout = await prepareMachine(dataDir, { machine, network, keys }, dependencies.clock);
    const { restoreStore } = await import("./restore-store.ts"); // Only needed here.
    await restoreStore(backup, layout, dependencies);
    recordMachine(dataDir, {
      machine: { ...machine, standing: "member", isAlone: true },
      restoredAtMs: dependencies.clock.wallMs(),
    });
  } finally {
    release();
  }
  return openMachine({ dataDir, hostname, name, address }, dependencies);
}
