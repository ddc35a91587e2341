/** Removes the containers and objects of a project from its cluster. */
import { ifFound, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { followObjects, startDeadline } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { listApps, ONE_OFF_LABEL } from "../project/project-apps.ts";
import { readProject, writeProject } from "../project/project-records.ts";
import { pruneProjectObjects } from "./apply-app.ts";
import type { ProjectLocation } from "./projects/project-process.ts";

/** Maximum time for containers to end. Their own limit is usually ten seconds. */
const END_LIMIT_MS = 120_000;

/** With `waits`, resolves only after all containers have stopped. The data is kept. */
export async function removeApp(
  session: Session,
  { dataDir, namespace }: ProjectLocation,
  { waits }: { readonly waits: boolean },
): Promise<void> {
  const { calls, clock } = session;
  const record = readProject(dataDir, namespace);
  const apps = await listApps(session, record.label);
  const oneOffs = await calls.list(PODS, { labelSelector: `${ONE_OFF_LABEL}=${record.label}` });
  for (const { metadata } of oneOffs.items) await ifFound(calls.delete(PODS, metadata, {}));
  await pruneProjectObjects(session, record.label);
  writeProject(dataDir, { ...record, runs: undefined, services: [], mounted: [] });
  if (!waits) return;
  const serviceOf = (pod: Pod): string | undefined =>
    pod.metadata.labels?.[ONE_OFF_LABEL] === record.label
      ? pod.metadata.name
      : apps.find((app) => app.hasPod(pod))?.service;
  const limit = startDeadline(clock, { ms: END_LIMIT_MS, signal: session.signal });
  let left: readonly string[] = [];
  try {
    for await (const found of followObjects(session, PODS, { signal: limit.signal })) {
      const pods = [...found.values()] as readonly Pod[]; // The resource determines the type.
      left = pods.flatMap((pod) => serviceOf(pod) ?? []);
      if (left.length === 0) return;
    }
  } catch (error) {
    if (!limit.hasPassed()) throw error;
    throw new CommandError(`${left.join(", ")} has not ended within ${END_LIMIT_MS / 1_000} s`);
  } finally {
    limit.cancel();
  }
}
