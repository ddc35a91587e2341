/**
 * Restarts the components of each control plane machine with the program that is installed there,
 * one machine after another. Thus the store keeps its majority, and clients can use another API
 * server. The first error stops the upgrade.
 */
import { randomUUID } from "node:crypto";
import { ifFound, NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { ClusterError } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import {
  type ControlPlaneAdmin,
  findUnhealthyMembers,
  SLOW_MOMENT_MS,
  waitUntil,
} from "./control-plane-admin.ts";
import {
  CONTROL_PLANE_LABEL,
  readMachineAnnotation,
  annotationsPatch,
} from "./machine-messages.ts";

/**
 * A restart has failed if the machine reports nothing for this long. The restart itself may take
 * longer: a busy machine with a large store needs minutes, and sends heartbeats meanwhile.
 */
const SILENCE_MS = 180_000;
const RESTART_MS = 3_600_000;
const HEALTHY_MS = 60_000;

/** Rejects with `ClusterError` at the first error. */
export async function upgradeMachines(
  operator: ControlPlaneAdmin,
  dependencies: StepDependencies,
): Promise<void> {
  const { say, clock } = dependencies;
  const { items } = await operator.client.list(NODES);
  const isPart = ({ metadata }: Node): boolean => metadata.labels?.[CONTROL_PLANE_LABEL] === "";
  const machines = await sortForUpgrade(items.filter(isPart), operator);
  let obstacle: string | undefined;
  const areHealthy = async (): Promise<boolean> => {
    obstacle = await findUpgradeBlocker(machines, { ...operator, clock });
    return obstacle === undefined;
  };
  if (!(await waitUntil(areHealthy, SLOW_MOMENT_MS, dependencies)))
    throw new ClusterError(`No machine was restarted: ${obstacle}`);
  for (const [i, name] of machines.entries()) {
    const startMs = clock.monotonicMs();
    const left = machines.slice(i + 1);
    const stays = left.length === 0 ? "" : `; ${left.join(", ")} were not restarted`;
    await restart(name, operator, dependencies).catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error;
      throw new ClusterError(`Stopped at ${name}: ${error.message}${stays}`);
    });
    if (!(await waitUntil(areHealthy, HEALTHY_MS, dependencies)))
      throw new ClusterError(`Stopped after ${name}: ${obstacle}${stays}`);
    const node = await operator.client.get(NODES, { name });
    const seconds = ((clock.monotonicMs() - startMs) / 1_000).toFixed(1);
    say(`${name} runs ${node.status?.nodeInfo?.kubeletVersion} after ${seconds} s`);
  }
  for (const { metadata } of items.filter((node) => !isPart(node))) {
    say(`${metadata.name} does not belong to the control plane: restart \`sagong join\` there`);
  }
}

/**
 * Machine names in upgrade order. The machine with the store's leader is last, so that the
 * leadership moves only once.
 */
async function sortForUpgrade(
  nodes: readonly Node[],
  { store }: ControlPlaneAdmin,
): Promise<readonly string[]> {
  const [{ members }, { leader }] = await Promise.all([store.memberList(), store.status()]);
  const last = members.find(({ id }) => id === leader)?.name;
  return nodes
    .map(({ metadata: { name = "" } }) => name)
    .toSorted((a, b) => Number(a === last) - Number(b === last) || (a < b ? -1 : 1));
}

/** Returns why no machine may be restarted now, or undefined if all machines are healthy. */
async function findUpgradeBlocker(
  machines: readonly string[],
  { client, store, ...around }: ControlPlaneAdmin & Pick<StepDependencies, "clock">,
): Promise<string | undefined> {
  const { items } = await client.list(NODES);
  const isNodeReady = (name: string): boolean =>
    isReady(items.find(({ metadata }) => metadata.name === name));
  const unready = machines.filter((name) => !isNodeReady(name));
  if (unready.length > 0) return `${unready.join(", ")} not ready (kubectl get nodes)`;
  const { members } = await store.memberList();
  const silent = await findUnhealthyMembers(members, around);
  if (silent.length === 0) return undefined;
  return `the store members ${silent.map(({ name }) => name).join(", ")} do not answer`;
}

async function restart(
  name: string,
  { client }: ControlPlaneAdmin,
  dependencies: StepDependencies,
): Promise<void> {
  const { clock } = dependencies;
  const id = randomUUID();
  await client.patch(NODES, { name }, annotationsPatch({ restart: id }), { type: "merge" });
  let news: { readonly text: string | undefined; readonly atMs: number } = {
    text: undefined,
    atMs: clock.monotonicMs(),
  };
  const hasAnswered = async (): Promise<boolean> => {
    const nowMs = clock.monotonicMs();
    if (nowMs - news.atMs > SILENCE_MS) {
      throw new ClusterError(`it has said nothing about its restart for ${SILENCE_MS / 1_000} s`);
    }
    const node = await ifFound(client.get(NODES, { name }));
    const text = readMachineAnnotation(node, "restarting");
    if (text !== news.text) news = { text, atMs: nowMs };
    const failure = readMachineAnnotation(node, "restartFailed");
    if (failure?.startsWith(`${id} `)) throw new ClusterError(failure.slice(id.length + 1));
    return readMachineAnnotation(node, "restarted") === id;
  };
  if (await waitUntil(hasAnswered, RESTART_MS, dependencies)) return;
  throw new ClusterError(`its restart has not ended within ${RESTART_MS / 60_000} minutes`);
}
