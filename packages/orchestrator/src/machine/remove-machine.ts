/**
 * Permanently removes a machine from the cluster, whether it is running or lost:
 *
 *   check that the store keeps its majority ▶ ask about volumes ▶ drain ▶ stop its components ▶
 *   remove the store member ▶ list it as removed ▶ revoke its certificates ▶ delete the node
 */
import { randomUUID } from "node:crypto";
import { ifFound, NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { ClusterService, isEtcdError, type Member } from "@sagong/kv/client";
import { publishLiveServer } from "../joining/live-server.ts";
import { mergeConfigMap } from "../joining/publish-cluster.ts";
import { ClusterError } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import {
  type ControlPlaneAdmin,
  findUnhealthyMembers,
  SLOW_MOMENT_MS,
  waitUntil,
} from "./control-plane-admin.ts";
import { drainNode } from "./drain-node.ts";
import {
  describeOtherLosses,
  describeStrandedClaims,
  describeVolumesAtRisk,
} from "./left-claims.ts";
import {
  certificatesOf,
  readMachineAnnotation,
  annotationsPatch,
  REMOVED_MACHINES,
  REVOKED_CERTIFICATES,
} from "./machine-messages.ts";

export interface RemovalOptions {
  readonly name: string;
  /** Maximum time for the pods to end. */
  readonly timeoutMs: number;
  /** Shows the warning, and asks whether to go on. Called before any change, and only if the machine has volumes. */
  readonly confirm: (warning: string) => Promise<boolean>;
}

const LEAVE_MS = 30_000;
/**
 * Timeout for removing the store member. The store accepts the removal only after the other members
 * have been connected for five seconds and count as healthy.
 */
const STORE_MS = 30_000;

/** Rejects with `ClusterError`. */
export async function removeMachine(
  { name, timeoutMs, confirm }: RemovalOptions,
  operator: ControlPlaneAdmin,
  dependencies: StepDependencies,
): Promise<void> {
  const { client, store } = operator;
  const { say } = dependencies;
  const node = await ifFound(client.get(NODES, { name }));
  const { members } = await store.memberList();
  const member = members.find((one) => one.name === name);
  if (!node && !member) {
    const { items } = await client.list(NODES);
    const names = items.map(({ metadata }) => metadata.name).join(", ");
    throw new ClusterError(`There is no machine ${name}: expected one of ${names}`);
  }
  if (member) await checkMajority(member, members, { ...operator, ...dependencies });
  for (const sentence of await describeOtherLosses(name, client)) say(sentence);
  const warning = await describeVolumesAtRisk(name, client);
  if (warning !== undefined) {
    if (!(await confirm(warning)))
      throw new ClusterError(
        `Nothing was changed, because ${name} has volumes. To remove it anyway, add --yes`,
      );
    // A member may have failed while the question was open.
    if (member) await checkMajority(member, members, { ...operator, ...dependencies });
  }
  if (node) {
    say(`Draining ${name}`);
    await drainNode({ name, timeoutMs }, { ...dependencies, client });
    // The machine may have failed in the meantime.
    await requestGracefulLeave(await client.get(NODES, { name }), { ...dependencies, client });
  }
  if (member) {
    say(`Removing ${name} from the store`);
    await removeMember(member, operator, dependencies);
  }
  await deregisterMachine({ name, node }, { client, say });
  const address = node?.status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
  await publishLiveServer(client, { removed: address });
  const left = await describeStrandedClaims(new Set([name]), client);
  if (left !== undefined) say(left);
}

/** Lists a machine as removed, revokes its certificates and deletes its node, if it has one. */
export async function deregisterMachine(
  { name, node }: { readonly name: string; readonly node: Node | undefined },
  { client, say }: Pick<StepDependencies, "say"> & { readonly client: ObjectClient },
): Promise<void> {
  const machineId = readMachineAnnotation(node, "machine");
  if (machineId !== undefined)
    await mergeConfigMap({ metadata: REMOVED_MACHINES, data: { [machineId]: name } }, client);
  const revoked = certificatesOf(node).map((serial) => [serial, name]);
  const data = Object.fromEntries(revoked);
  if (revoked.length > 0) await mergeConfigMap({ metadata: REVOKED_CERTIFICATES, data }, client);
  else
    say(
      `The certificates of ${name} are not known to the cluster, so they remain valid until they expire`,
    );
  await ifFound(client.delete(NODES, { name }));
}

/**
 * Throws if the store would lose its majority. The store's own check would come too late, after the
 * pods are gone.
 */
async function checkMajority(
  member: Member,
  members: readonly Member[],
  operator: Pick<ControlPlaneAdmin, "storePkiDir"> & StepDependencies,
): Promise<void> {
  const others = members.filter(({ id, isLearner }) => id !== member.id && !isLearner);
  if (others.length === 0) {
    throw new ClusterError(
      `Cannot remove ${member.name}: it is the last machine of the control plane, and contains all data of the cluster`,
    );
  }
  let silent: readonly Member[] = [];
  const hasMajority = async (): Promise<boolean> => {
    silent = await findUnhealthyMembers(others, operator);
    return others.length - silent.length > others.length / 2;
  };
  if (await waitUntil(hasMajority, SLOW_MOMENT_MS, operator)) return;
  const names = silent.map(({ name, id }) => name || id.toString(16)).join(", ");
  throw new ClusterError(
    `Cannot remove ${member.name}: the store would lose its majority, because of the ${others.length} remaining members ${names} do not answer; start them first, or remove them`,
  );
}

/** Asks a running machine to stop its components gracefully, and waits until they have stopped. */
async function requestGracefulLeave(
  node: Node,
  { client, say, ...around }: StepDependencies & { readonly client: ObjectClient },
): Promise<void> {
  const { name = "" } = node.metadata;
  if (readMachineAnnotation(node, "machine") === undefined || !isReady(node)) return;
  const leave = randomUUID();
  await client.patch(NODES, { name }, annotationsPatch({ leave }), { type: "merge" });
  const hasLeft = async (): Promise<boolean> =>
    readMachineAnnotation(await ifFound(client.get(NODES, { name })), "left") === leave;
  if (await waitUntil(hasLeft, LEAVE_MS, around)) return;
  say(`${name} has not confirmed within ${LEAVE_MS / 1_000} s that it leaves; removing it anyway`);
}

/** The store refuses for some seconds after a start, or until it has noticed that a member is down. */
export async function removeMember(
  { id, name }: Pick<Member, "id" | "name">,
  { store }: Pick<ControlPlaneAdmin, "store">,
  around: StepDependencies,
): Promise<void> {
  let why = "";
  const isRemoved = async (): Promise<boolean> => {
    try {
      await store.call(ClusterService.methods.memberRemove, { id });
      return true;
    } catch (error) {
      why = errorText(error);
      return isEtcdError(error, "memberNotFound"); // The member is already removed: an earlier response was lost.
    }
  };
  if (await waitUntil(isRemoved, STORE_MS, around)) return;
  throw new ClusterError(`Cannot remove ${name} from the store: ${why}`);
}
