/** Removes or stops the containers of a project. */
import { serviceState, STOP_REQUEST } from "@sagong/addons/annotations";
import { ifFound, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Session, withTimeout } from "@sagong/client/session";
import { type App, isRunning, listApps, ONE_OFF_LABEL } from "../project/project-apps.ts";
import { readProject, type StoppedContainer, writeProject } from "../project/project-records.ts";
import { pruneProjectObjects, withConfigs } from "./apply-app.ts";
import type { ProjectLocation } from "./projects/project-process.ts";
import {
  containerIdOf,
  currentPods,
  followPods,
  listPods,
  sendRequest,
} from "./verbs/project-pods.ts";

/** Maximum time for containers to end. Their own limit is usually ten seconds. */
const END_LIMIT_MS = 120_000;

/** With `waits`, resolves only after all containers have stopped. The data is kept. */
export async function removeApp(
  session: Session,
  { dataDir, namespace }: ProjectLocation,
  { waits }: { readonly waits: boolean },
): Promise<void> {
  const record = readProject(dataDir, namespace);
  const apps = await listApps(session, record.label);
  await removeOneOffs(session, record.label);
  await pruneProjectObjects(session, record.label);
  writeProject(dataDir, { ...record, runs: undefined, services: [], mounted: [], stopped: [] });
  if (waits) await waitForEnd(session, record.label, apps, () => true);
}

/** Stops the containers of a Compose project, which keep their files for the next `up`. */
export async function stopProject(
  session: Session,
  { dataDir, namespace }: ProjectLocation,
): Promise<void> {
  const record = readProject(dataDir, namespace);
  const [apps, pods] = await Promise.all([listApps(session, record.label), listPods(session)]);
  await removeOneOffs(session, record.label);
  // A workload without a container has no files, and could still create a pod that runs.
  const kept = apps.filter((app) => currentPods(app, pods).some(containerIdOf));
  for (const pod of kept.flatMap((app) => pods.filter(app.hasPod)))
    await sendRequest(session, pod, STOP_REQUEST);
  // The Services go, too, which frees their ports.
  await pruneProjectObjects(session, record.label, kept.flatMap(withConfigs));
  const ending = { ...record, runs: "stopped", services: [] } as const;
  writeProject(dataDir, ending);
  await waitForEnd(session, record.label, apps, isRunning);
  writeProject(dataDir, { ...ending, stopped: describeContainers(kept, await listPods(session)) });
}

function describeContainers(
  apps: readonly App[],
  pods: readonly Pod[],
): readonly StoppedContainer[] {
  return apps.flatMap((app) =>
    currentPods(app, pods).map((pod) => {
      const { name = "", image = "" } = pod.spec?.containers[0] ?? {};
      const metadata = { name: pod.metadata.name ?? "" };
      const short = { metadata, spec: { containers: [{ name, image }] } };
      return { service: app.service, pod: short, state: serviceState(pod, pods) };
    }),
  );
}

async function removeOneOffs({ calls }: Session, label: string): Promise<void> {
  const { items } = await calls.list(PODS, { labelSelector: `${ONE_OFF_LABEL}=${label}` });
  for (const { metadata } of items) await ifFound(calls.delete(PODS, metadata, {}));
}

async function waitForEnd(
  session: Session,
  label: string,
  apps: readonly App[],
  isLeft: (pod: Pod) => boolean,
): Promise<void> {
  const serviceOf = (pod: Pod): string | undefined =>
    pod.metadata.labels?.[ONE_OFF_LABEL] === label
      ? pod.metadata.name
      : apps.find((app) => app.hasPod(pod))?.service;
  let left: readonly string[] = [];
  const message = (): string => `${left.join(", ")} has not ended within ${END_LIMIT_MS / 1_000} s`;
  await withTimeout(session, { ms: END_LIMIT_MS, message }, async (signal) => {
    for await (const pods of followPods({ ...session, signal })) {
      left = pods.filter(isLeft).flatMap((pod) => serviceOf(pod) ?? []);
      if (left.length === 0) return;
    }
  });
}
