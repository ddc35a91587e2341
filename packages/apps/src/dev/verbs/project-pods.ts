/** Finds the services and pods that a verb of `sagong dev` or `sagong deploy` is about. */
import { RUN_REQUEST, serviceState, serviceStateText } from "@sagong/addons/annotations";
import { ifFound, keyOf, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { defaultContainer, followObjects, type LogSource } from "@sagong/client/objects";
import { CommandError, type Session, withTimeout } from "@sagong/client/session";
import { type App, isRunning, TIMEOUT_MS } from "../../project/project-apps.ts";
import { checkService } from "../chosen-services.ts";
import { isScheduled } from "./service-order.ts";

export interface RunningProject<A extends App = App> {
  readonly session: Session;
  /** Value of the project's labels. */
  readonly label: string;
  readonly apps: readonly A[];
  readonly isDeployed: boolean;
}

/** The workloads of the named services. If no service is named, returns all workloads. */
export function chooseApps<A extends App>(
  apps: readonly A[],
  names: readonly string[],
): readonly A[] {
  const services = apps.map(({ service }) => service);
  for (const name of names) checkService(name, services);
  return apps.filter(({ service }) => names.length === 0 || names.includes(service));
}

/**
 * Lists pods, by default in all namespaces, because manifests may name their own. The oldest pod
 * comes first.
 */
export async function listPods({ calls }: Session, namespace?: string): Promise<readonly Pod[]> {
  const pods = (await calls.list(PODS, { namespace })).items as readonly Pod[]; // The resource determines the type.
  const ageOf = ({ metadata }: Pod): string => `${metadata.creationTimestamp} ${metadata.name}`;
  return pods.toSorted((a, b) => ageOf(a).localeCompare(ageOf(b)));
}

/** Undefined if pods may be in several namespaces. A member of a team may list only one. */
export function podNamespace({ session: { namespace }, apps }: RunningProject): string | undefined {
  return apps.every((app) => app.namespace === namespace) ? namespace : undefined;
}

/** Finds a running container of a service. `index` begins at 1. */
export async function findContainer(
  project: RunningProject,
  service: string,
  index: number,
): Promise<LogSource> {
  const all = await listPods(project.session, podNamespace(project));
  const pods = chooseApps(project.apps, [service]).flatMap((app) =>
    currentPods(app, all).filter((pod) => !(isScheduled(app) && hasEnded(pod))),
  );
  const pod = pods[index - 1];
  if (pods.length === 0) throw new CommandError(`${service} is not running`);
  if (!pod) throw new CommandError(`--index is ${index}, expected 1 to ${pods.length}`);
  if (!isRunning(pod))
    throw new CommandError(
      `${service} is not running: ${serviceStateText(serviceState(pod, all))}`,
    );
  const { namespace = "", name = "" } = pod.metadata;
  return { namespace, pod: name, container: defaultContainer(pod) ?? "" };
}

export function currentPods({ hasPod, isCurrent }: App, pods: readonly Pod[]): readonly Pod[] {
  return pods.filter((pod) => hasPod(pod) && isCurrent(pod));
}

/** `failure` begins the error message for a timeout. */
export function waitForPods(
  session: Session,
  failure: string,
  isDone: (pods: readonly Pod[]) => boolean,
  namespace?: string,
): Promise<void> {
  const message = (): string => `${failure} within ${TIMEOUT_MS / 1_000} s`;
  return withTimeout(session, { ms: TIMEOUT_MS, message }, async (signal) => {
    for await (const pods of followPods({ ...session, signal }, namespace))
      if (isDone(pods)) return;
  });
}

/** Yields all pods after each change, until the session ends. Default: those of all namespaces. */
export async function* followPods(
  session: Session,
  namespace?: string,
): AsyncGenerator<readonly Pod[]> {
  for await (const found of followObjects(session, PODS, { namespace, signal: session.signal }))
    yield [...found.values()] as readonly Pod[]; // The resource determines the type.
}

export async function sendRequest(
  { calls }: Session,
  pod: Pod,
  request: string,
  others: Readonly<Record<string, string | null>> = {},
): Promise<void> {
  const patch = { metadata: { annotations: { ...others, [RUN_REQUEST]: request } } };
  await ifFound(calls.patch(PODS, keyOf(pod), { type: "merge", patch }));
}

export function containerIdOf({ status }: Pod): string | undefined {
  return status?.containerStatuses?.[0]?.containerID;
}
