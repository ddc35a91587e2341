/**
 * `--force-new-cluster`: this machine continues alone with its data, because the majority of the
 * control plane is lost for good.
 */
import { type Clock, silentLogger } from "@sagong/base";
import {
  forceNewCluster,
  loadStoreConfig,
  nodeMemberDisk,
  readRecordedIdentity,
} from "@sagong/kv/backup";
import { CLIENT_PORT } from "../layout/ports.ts";
import { readRecord, recordMachine } from "../layout/cluster-record.ts";
import { machineLayout } from "../layout/machine-layout.ts";
import { ClusterError } from "../layout/options.ts";
import { storeArgs } from "../layout/component-commands.ts";
import { findReachableMembers } from "./control-plane-admin.ts";

/**
 * The machine's store must be stopped. Rejects with `ClusterError` if another machine still
 * answers.
 */
export async function continueAsSoleMember(
  dataDir: string,
  { clock, say }: { readonly clock: Clock; readonly say: (sentence: string) => void },
): Promise<void> {
  const { machine, network } = readRecord(dataDir) ?? {};
  if (!machine || !network) throw new Error("the folder of a machine has a record");
  const layout = machineLayout(dataDir, { machine, network });
  const [member] = layout.members;
  const loaded = loadStoreConfig(member ? storeArgs(layout, member) : [], {});
  if (loaded.kind !== "config") throw new Error("the flags of a machine's member are valid");
  const disk = nodeMemberDisk(loaded.config.dataDir);
  const identity = await readRecordedIdentity(disk);
  if (!identity || machine.standing !== "member") {
    throw new ClusterError(
      `Cannot continue alone in ${dataDir}: the machine has not received the cluster's data; use a machine that has, or restore a backup with \`sagong init --restore-from\``,
    );
  }
  const others = identity.members.filter(({ id }) => id !== identity.memberId);
  const reachable = others.map((other) => ({
    ...other,
    clientUrls: other.peerUrls.map((url) => `https://${new URL(url).hostname}:${CLIENT_PORT}`),
  }));
  const answering = await findReachableMembers(reachable, {
    storePkiDir: layout.storePkiDir,
    clock,
  });
  if (answering.length > 0) {
    const names = answering.map(({ name }) => name).join(", ");
    throw new ClusterError(
      `Cannot continue alone: ${names} still runs, and would be another cluster with the same data; start without --force-new-cluster, or stop the control plane there first`,
    );
  }
  if (others.length > 0) {
    await forceNewCluster(disk, { config: loaded.config, clock, logger: silentLogger });
    const names = others.map(({ name }) => name).toSorted();
    say(`Continuing without ${names.join(" and ")}: never start them again with their data`);
  }
  // Also runs if an earlier start was interrupted here, so that the lost machines are still removed
  // from the cluster.
  recordMachine(dataDir, { machine: { ...machine, storeEndpoints: [], isAlone: true } });
}
