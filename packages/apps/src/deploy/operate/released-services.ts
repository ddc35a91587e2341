/** The services of a deployed project. They come from its release, so no file is needed. */
import { ifFound } from "@sagong/api";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { keyOfTarget } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import type { RunningProject } from "../../dev/verbs/project-pods.ts";
import { isScheduled, runsOnce } from "../../dev/verbs/service-order.ts";
import { objectId, objectName, podTemplateOf, replicasOf } from "../../project/object-kinds.ts";
import { targetOf } from "../../project/plan-project.ts";
import { type App, appOf } from "../../project/project-apps.ts";
import { currentRelease, isUnfinished, type Release } from "../release/release.ts";
import { listReleases } from "../release/release-store.ts";
import { type RenderedObject, renderRelease } from "../release/render-release.ts";

export interface ReleasedProject extends RunningProject<ReleasedService> {
  readonly release: Release;
  readonly unfinished: Release | undefined;
}

/** `object` is the workload as the project describes it, with its dependencies. */
export interface ReleasedService extends App {
  readonly released: RenderedObject;
  /** Whether the workload has no replicas in the cluster, or its schedule is suspended. */
  readonly isStopped: boolean;
}

/** Rejects with `CommandError` if the project has no release. */
export async function readReleasedProject(session: Session): Promise<ReleasedProject> {
  const { namespace } = session;
  const releases = await listReleases(session);
  const unfinished = releases.findLast(isUnfinished);
  // The logs of a first release are of interest before it has succeeded.
  const release = currentRelease(releases) ?? unfinished;
  if (!release)
    throw new CommandError(`namespace ${namespace} has no live release: see sagong releases`);
  const workloads = renderRelease(release, namespace).filter(({ object }) => podTemplateOf(object));
  const found = await Promise.all(workloads.map((one) => readService(session, one, release)));
  const apps = found.toSorted((a, b) => a.service.localeCompare(b.service));
  return { session, label: namespace, apps, isDeployed: true, release, unfinished };
}

/** Replaces names of services by `TYPE/NAME`. Returns any other list of words unchanged. */
export async function withWorkloadNames(
  session: Session,
  words: readonly string[],
): Promise<readonly string[]> {
  const release = words.length > 0 ? currentRelease(await listReleases(session)) : undefined;
  const objects = release ? renderRelease(release, session.namespace) : [];
  const found = words.flatMap((word) => objects.find(({ title }) => title === word) ?? []);
  return found.length === words.length ? found.map(({ object }) => objectName(object)) : words;
}

export const isJob = (app: App): boolean => runsOnce(app) || isScheduled(app);

/** Whether the only copy of a service writes to a volume or a folder that outlasts it. */
export function ownsVolume(app: App): boolean {
  const { object } = app;
  if (isJob(app) || replicasOf(object) > 1) return false;
  const { containers = [], volumes = [] } = podTemplateOf(object)?.spec ?? {};
  const lasting = volumes.filter((one) => one.persistentVolumeClaim ?? one.hostPath ?? one.nfs);
  return containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .some(({ name, readOnly }) => !readOnly && lasting.some((one) => one.name === name));
}

async function readService(
  session: Session,
  released: RenderedObject,
  { content }: Release,
): Promise<ReleasedService> {
  const target = targetOf(session, released.object);
  const live =
    (await ifFound(session.calls.get(target.resource, keyOfTarget(target)))) ?? target.object;
  const app = appOf(target.resource, live);
  const service = Object.hasOwn(content.services, app.name)
    ? content.services[app.name]
    : undefined;
  // The Jobs of a CronJob have its name and a number.
  const isScheduledRun = ({ metadata: { namespace, labels } }: Pod): boolean =>
    namespace === app.namespace &&
    /^(.*)-\d{8,}$/.exec(labels?.["job-name"] ?? "")?.[1] === app.name;
  return {
    ...app,
    service: service ?? app.name,
    isCompose: service !== undefined,
    object: content.objects.find((one) => objectId(one) === released.id) ?? live,
    released,
    isStopped: replicasOf(live) === 0 || (live as CronJob).spec?.suspend === true, // Other kinds lack the field.
    hasPod: isScheduled(app) ? isScheduledRun : app.hasPod,
    // Pods of two releases may serve side by side. A pod with a reason was given up by its node.
    isCurrent: ({ metadata, status }) =>
      !metadata.deletionTimestamp && !(status?.phase === "Failed" && status.reason),
  };
}
