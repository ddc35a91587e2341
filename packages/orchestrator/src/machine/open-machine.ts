/**
 * Prepares a folder for this machine's part of a control plane on several machines. The machine is
 * either the first one or joins an existing control plane. The components are the same as in a
 * cluster on one machine (run/run-processes.ts).
 *
 *   find the control plane ▶ folder ▶ ports ▶ keys ▶ add the store member ▶ record ▶ (run) ▶ promote
 *
 * An interrupted join can be continued. Before the record is written, repeat the same command. After
 * that no token is needed.
 */
import { randomUUID } from "node:crypto";
import type { Clock } from "@sagong/base";
import { makeStoreCertificates, type SharedKeys, writeSharedKeys } from "@sagong/client/pki";
import type { FoundControlPlane } from "../joining/join-control-plane.ts";
import { DAILY_BACKUPS } from "../layout/backup-schedule.ts";
import { checkPorts } from "../layout/check-ports.ts";
import { claimDataDir } from "../layout/claim-data-dir.ts";
import { readMachineRecord, recordedNetwork, recordMachine } from "../layout/cluster-record.ts";
import { isInUse, findStoppingProcess } from "../layout/data-dir-lock.ts";
import { type ClusterLayout, storeAddresses } from "../layout/layout.ts";
import { availableAddresses, hasAddress, machineAddress } from "../layout/machine-address.ts";
import { machineLayout, peerUrlOf } from "../layout/machine-layout.ts";
import type { MachineRecord, MachineSettings } from "../layout/machine-record.ts";
import { type NetworkRecord, podNetwork } from "../layout/network.ts";
import { ClusterError } from "../layout/options.ts";
import { withStoreAdmin } from "../layout/store-administrator.ts";
import type { MemberChange } from "../run/running-cluster.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import { storeEndpoints } from "./control-plane-admin.ts";
import { addMember, moveMember, promoteMember } from "./join-store.ts";

export interface MachineOptions extends MachineSettings {
  /** Absolute path. */
  readonly dataDir: string;
  /** Name of both the node and the store member. */
  readonly name: string;
  /** Address at which the other machines reach this one. */
  readonly address: string;
}

export interface FirstMachineOptions extends MachineSettings, Pick<MachineOptions, "dataDir"> {
  readonly hostname: string;
  /** Undefined: the name in the folder's record, or the host name. */
  readonly name: string | undefined;
  readonly address: string | undefined;
  /** Whether this machine continues alone because the other machines are lost. */
  readonly forceNewCluster?: boolean | undefined;
}

export interface OpenedMachine {
  readonly layout: ClusterLayout;
  /** See `MachineRecord`. */
  readonly id: string;
  /** See `ClusterDependencies`. */
  readonly memberChange: MemberChange | undefined;
  /** See `MachineRecord`. */
  readonly isAlone: boolean;
  /** Releases the folder. */
  release(): void;
}

/** Opens the first machine of a control plane, or any machine that already joined. Rejects with `ClusterError`. */
export async function openMachine(
  { dataDir, hostname, forceNewCluster = false, ...wanted }: FirstMachineOptions,
  dependencies: StepDependencies,
): Promise<OpenedMachine> {
  const known = readMachineRecord(dataDir);
  const { name = known?.name ?? hostname } = wanted;
  const machine = known
    ? updatedMachineRecord(known, { name, address: wanted.address })
    : newFirstMachineRecord(name, machineAddress(wanted.address));
  const release = await claimMachineDataDir(dataDir, machine);
  try {
    recordMachine(dataDir, { machine: { ...machine, ...settingsOf(wanted) } });
    if (forceNewCluster) {
      const { continueAsSoleMember } = await import("./continue-alone.ts"); // Rarely needed.
      await continueAsSoleMember(dataDir, dependencies);
    }
    return readOpenedMachine(dataDir, release, dependencies);
  } catch (error) {
    release();
    throw error;
  }
}

/**
 * Joins an existing control plane. Rejects with `ClusterError`. All checks run before anything in
 * the cluster changes.
 */
export async function joinMachine(
  { dataDir, name, ...wanted }: Omit<MachineOptions, "address">,
  { address, settings, keys, storeEndpoints }: FoundControlPlane,
  dependencies: StepDependencies,
): Promise<OpenedMachine> {
  const { clock } = dependencies;
  const joining: MachineRecord = {
    ...newFirstMachineRecord(name, machineAddress(address)),
    standing: "joining",
    storeEndpoints,
    controlPlaneEndpoint: settings.loadBalancer,
    ...settingsOf(wanted),
    certSans: [...new Set([...(settings.certSans ?? []), ...(wanted.certSans ?? [])])],
  };
  const { podIps = "", serviceIps, loadBalancerIps = podNetwork(0).loadBalancerIps } = settings;
  const network: NetworkRecord = { kind: "pods", podIps, serviceIps, loadBalancerIps };
  const release = await claimMachineDataDir(dataDir, joining);
  try {
    const { storePkiDir } = await prepareMachine(
      dataDir,
      { machine: joining, network, keys },
      clock,
    );
    await withStoreAdmin(storeEndpoints, { storePkiDir, clock }, async (store) => {
      const member = { name, peerUrl: peerUrlOf(address) };
      const initialCluster = await addMember(store, member, dependencies);
      recordMachine(dataDir, { machine: { ...joining, standing: "learner", initialCluster } });
    });
    return readOpenedMachine(dataDir, release, dependencies);
  } catch (error) {
    release();
    throw error;
  }
}

/** Records the machine, checks its ports, and writes the cluster's keys and the store's certificates. */
export async function prepareMachine(
  dataDir: string,
  {
    keys,
    ...record
  }: {
    readonly machine: MachineRecord;
    readonly network: NetworkRecord;
    readonly keys: SharedKeys;
  },
  clock: Clock,
): Promise<ClusterLayout> {
  recordMachine(dataDir, record);
  const layout = machineLayout(dataDir, record);
  await checkPorts(layout);
  writeSharedKeys(layout.pkiDir, keys);
  makeStoreCertificates(layout.storePkiDir, { clock, addresses: storeAddresses(layout) });
  return layout;
}

/**
 * Stores new API server flags for a running machine. The flags apply when the API server next
 * starts. Returns false if the machine is not running.
 */
export function saveApiServerArgs(dataDir: string, apiServerArgs: readonly string[]): boolean {
  const machine = readMachineRecord(dataDir);
  if (!machine || !isInUse(dataDir) || findStoppingProcess(dataDir) !== undefined) return false;
  recordMachine(dataDir, { machine: { ...machine, apiServerArgs } });
  return true;
}

/** Returns the settings that were given. Omitted settings keep their values. */
export function settingsOf({
  apiServerArgs,
  certSans,
  controlPlaneEndpoint,
  backups,
}: MachineSettings): MachineSettings {
  return {
    ...(apiServerArgs ? { apiServerArgs } : {}),
    ...(certSans ? { certSans } : {}),
    ...(controlPlaneEndpoint === undefined ? {} : { controlPlaneEndpoint }),
    ...(backups ? { backups } : {}),
  };
}

export function newFirstMachineRecord(name: string, address: string): MachineRecord {
  const initialCluster = `${name}=${peerUrlOf(address)}`;
  return {
    name,
    id: randomUUID(),
    address,
    standing: "member",
    initialCluster,
    storeEndpoints: [],
    backups: DAILY_BACKUPS,
  };
}

/**
 * Returns the machine recorded in the folder, with a new address if one is requested. Throws if the
 * recorded name differs, or if this machine no longer has the recorded address.
 */
function updatedMachineRecord(
  machine: MachineRecord,
  { name, address }: { readonly name: string; readonly address: string | undefined },
): MachineRecord {
  const old = machine.address;
  if (name !== machine.name) {
    throw new ClusterError(
      `Cannot start as ${name}: the folder belongs to machine ${machine.name}, whose name cannot change; omit --node-name, or choose another --data-dir`,
    );
  }
  if (address === undefined || address === old) {
    if (hasAddress(old)) return machine;
    const [command, flag] =
      machine.storeEndpoints.length > 0 ? ["join", "address"] : ["init", "advertise-address"];
    throw new ClusterError(
      `Cannot start machine ${name} at ${old}, which is not an address of this machine any more; available: ${availableAddresses()}. To change it, type \`sagong ${command} --${flag} IP\``,
    );
  }
  if (machine.standing !== "member") {
    throw new ClusterError(
      `Cannot move machine ${name} from ${old} to ${address} before it has joined; move its folder aside, and join again`,
    );
  }
  return {
    ...machine,
    address: machineAddress(address),
    initialCluster: machine.initialCluster.replaceAll(peerUrlOf(old), peerUrlOf(address)),
    hasMoved: true,
  };
}

export function claimMachineDataDir(dataDir: string, machine: MachineRecord): Promise<() => void> {
  return claimDataDir({ dataDir, members: 1, networkKind: "pods", machine });
}

function readOpenedMachine(
  dataDir: string,
  release: () => void,
  dependencies: StepDependencies,
): OpenedMachine {
  const machine = readMachineRecord(dataDir);
  const network = recordedNetwork(dataDir);
  if (machine?.standing === "restoring") {
    throw new ClusterError(
      `Cannot start in ${dataDir}: a restore was interrupted; repeat the command with --restore-from, or move the folder aside`,
    );
  }
  if (!machine || !network || machine.standing === "joining") {
    throw new ClusterError(
      `Cannot continue in ${dataDir}: this machine has not joined yet; expected HOST:PORT and --token, which \`sagong token create --control-plane --print-join-command\` prints`,
    );
  }
  const layout = machineLayout(dataDir, { machine, network });
  const { id, isAlone = false } = machine;
  const memberChange = memberChangeOf(layout, machine, dependencies);
  return { layout, id, memberChange, isAlone, release };
}

function memberChangeOf(
  layout: ClusterLayout,
  machine: MachineRecord,
  dependencies: StepDependencies,
): MemberChange | undefined {
  if (machine.standing === "learner") {
    const apply = (): Promise<void> => promote(layout, machine, dependencies);
    return { what: "copying data to this machine's member", apply };
  }
  if (machine.hasMoved !== true) return undefined;
  const apply = (): Promise<void> => announceAddress(layout, machine, dependencies);
  return { what: `announcing the new address ${machine.address}`, apply };
}

/**
 * Sends the new address to the other machines first, if there are any. This member has no leader
 * without those machines.
 */
async function announceAddress(
  layout: ClusterLayout,
  machine: MachineRecord,
  dependencies: StepDependencies,
): Promise<void> {
  const { storePkiDir, dataDir } = layout;
  const endpoints = storeEndpoints(layout).toReversed();
  const member = { name: machine.name, peerUrl: peerUrlOf(machine.address) };
  await withStoreAdmin(endpoints, { ...dependencies, storePkiDir }, (store) =>
    moveMember(store, member, dependencies),
  );
  recordMachine(dataDir, { machine: { ...machine, hasMoved: undefined } });
}

async function promote(
  { dataDir, storePkiDir }: ClusterLayout,
  machine: MachineRecord,
  dependencies: StepDependencies,
): Promise<void> {
  await withStoreAdmin(machine.storeEndpoints, { ...dependencies, storePkiDir }, (store) =>
    promoteMember(store, peerUrlOf(machine.address), dependencies),
  );
  recordMachine(dataDir, { machine: { ...machine, standing: "member" } });
}
