/** `sagong deploy run`: a one-off container with the image and settings of the live release. */
import {
  BACKUP,
  BACKUP_DUMP,
  BACKUP_RESTORE,
  HOSTNAME,
  WAIT_FOR_PORT,
} from "@sagong/addons/annotations";
import { ifFound, keyOf, PODS } from "@sagong/api";
import { NAMES_SERVICE, STAYS_ON_FULL_DISK } from "@sagong/api/extensions";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import { chooseApps, listPods } from "../../dev/verbs/project-pods.ts";
import { type OneOffRun, runOneOff } from "../../dev/verbs/run-one-off.ts";
import { podTemplateOf } from "../../project/object-kinds.ts";
import { ONE_OFF_LABEL } from "../../project/project-apps.ts";
import { ownsVolume, readReleasedProject, type ReleasedProject } from "./released-services.ts";

/** Annotations that would give the pod the traffic, the backups or the priority of its service. */
const LEFT_OUT: readonly string[] = [
  BACKUP,
  BACKUP_DUMP,
  BACKUP_RESTORE,
  HOSTNAME,
  NAMES_SERVICE,
  STAYS_ON_FULL_DISK,
  WAIT_FOR_PORT,
];
/** Minimum time for which an ended container stays, if its command could not remove it. */
const ABANDONED_MS = 3_600_000;

/** Resolves with the container's exit code. */
export async function runReleased(session: Session, run: OneOffRun): Promise<number> {
  const { service, command, entrypoint } = run;
  const project = await readReleasedProject(withSignal(session, run.interrupt));
  const [app] = chooseApps(project.apps, [service]);
  if (!app?.isCompose)
    throw new CommandError(`${service} is not a service of a Compose file: use sagong deploy exec`);
  if (ownsVolume(app) && !app.isStopped && command.length === 0 && !entrypoint)
    throw new CommandError(
      `${service} writes to a volume, so a second copy could damage its data: expected a command`,
    );
  await removeAbandoned(project);
  const template = withoutServiceRole(podTemplateOf(app.released.object) ?? {});
  return runOneOff(session, template, { ...run, label: project.label, rm: true });
}

function withoutServiceRole({
  metadata,
  spec = { containers: [] },
}: PodTemplateSpec): PodTemplateSpec {
  const kept = Object.entries(metadata?.annotations ?? {}).filter(
    ([name]) => !LEFT_OUT.includes(name),
  );
  const { hostname: _hostname, topologySpreadConstraints: _spread, ...pod } = spec;
  // With `max_replicas_per_node`, the service's copies may occupy every server.
  const { podAntiAffinity: _limit, ...affinity } = spec.affinity ?? {};
  return {
    metadata: { ...metadata, annotations: Object.fromEntries(kept) },
    spec: { ...pod, affinity },
  };
}

async function removeAbandoned({ session, label }: ReleasedProject): Promise<void> {
  for (const pod of await listPods(session, session.namespace)) {
    const { finishedAt = "" } = pod.status?.containerStatuses?.[0]?.state?.terminated ?? {};
    const isOld = session.clock.wallMs() - Date.parse(finishedAt) > ABANDONED_MS;
    if (isOld && pod.metadata.labels?.[ONE_OFF_LABEL] === label)
      await ifFound(session.calls.delete(PODS, keyOf(pod), {}));
  }
}
