/** Stops, starts and restarts the containers of one workload, and waits for the result. */
import {
  isStopRequested,
  serviceState,
  serviceStateText,
  STOP_REQUEST,
} from "@sagong/addons/annotations";
import { ifFound, keyOf, type KubeObject, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { rewriteCommandHints } from "@sagong/base/terminal";
import { keyIn, LAST_APPLIED } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { applyPlan } from "../../project/apply-plan.ts";
import { replicasOf } from "../../project/object-kinds.ts";
import { type App, isRunning } from "../../project/project-apps.ts";
import { DEV_WRITER } from "../apply-app.ts";
import { RESTARTED_AT } from "../development-object.ts";
import { containerIdOf, currentPods, listPods, sendRequest, waitForPods } from "./project-pods.ts";
import { dependenciesOf, meetsCondition, runsOnce } from "./service-order.ts";

export async function stopApp(session: Session, app: App): Promise<void> {
  for (const pod of currentPods(app, await listPods(session)))
    await sendRequest(session, pod, STOP_REQUEST);
  await waitForPods(session, `${app.service} has not stopped`, (pods) =>
    currentPods(app, pods).every((pod) => !isRunning(pod)),
  );
  session.io.err(`${app.service} has stopped\n`);
}

/** Leaves running containers alone. The service's dependencies must have started. */
export async function startApp(session: Session, app: App, all: readonly App[]): Promise<void> {
  if (replicasOf(app.object) === 0) return reportNoReplicas(session, app);
  const pods = await listPods(session);
  const idle = currentPods(app, pods).filter(
    (pod) => isStopRequested(pod) || ["exited", "blocked"].includes(serviceState(pod, pods).kind),
  );
  if (idle.length === 0) return;
  await waitForDependencies(session, app, all);
  await runAgain(session, app, idle);
  session.io.err(`${app.service} has started\n`);
}

export async function restartApp(session: Session, app: App): Promise<void> {
  if (replicasOf(app.object) === 0) return reportNoReplicas(session, app);
  await runAgain(session, app, (await listPods(session)).filter(app.hasPod));
  session.io.err(`${app.service} has restarted\n`);
}

/** Resolves when each of the `old` pods has a new container or a replacement. */
async function runAgain(session: Session, app: App, old: readonly Pod[]): Promise<void> {
  const now = new Date(session.clock.wallMs()).toISOString();
  if (runsOnce(app)) await recreateJob(session, app);
  else if (!app.isCompose) {
    // A deleted pod would be replaced while it still runs, and the two pods would use the same files.
    const patch = { spec: { template: { metadata: { annotations: { [RESTARTED_AT]: now } } } } };
    await session.calls.patch(app.resource, keyIn(app.namespace, app), { type: "merge", patch });
  } else {
    for (const pod of old.filter(app.isCurrent)) {
      if (containerIdOf(pod) !== undefined) await sendRequest(session, pod, now);
      // Only a new pod waits again for a dependency that had failed.
      else await ifFound(session.calls.delete(PODS, keyOf(pod), {}));
    }
  }
  const isOld = (pod: Pod): boolean =>
    old.some(
      (one) =>
        one.metadata.uid === pod.metadata.uid &&
        (!app.isCompose || runsOnce(app) || containerIdOf(one) === containerIdOf(pod)),
    );
  await waitForPods(session, `${app.service} has not started`, (pods) => {
    const staying = pods.filter((pod) => !isOld(pod));
    const states = staying
      .filter((pod) => app.hasPod(pod) && pod.metadata.deletionTimestamp === undefined)
      .map((pod) => serviceState(pod, staying));
    const blocked = states.find(({ kind }) => kind === "blocked");
    if (blocked) throw new CommandError(`${app.service} is ${serviceStateText(blocked)}`);
    const started = states.filter((one) =>
      one.kind === "starting" ? one.isRunning : one.kind !== "waiting",
    );
    return started.length >= replicasOf(app.object);
  });
}

/** The node cannot start a Job's pod again once it has ended. */
async function recreateJob(session: Session, app: App): Promise<void> {
  const { resource, name, namespace, service } = app;
  const applied = app.object.metadata.annotations?.[LAST_APPLIED];
  if (applied === undefined) throw new CommandError(`${service} has no annotation ${LAST_APPLIED}`);
  const object = JSON.parse(applied) as KubeObject; // `deploy()` has applied this object.
  const target = { resource, name, namespace, object, source: service, place: "" };
  await applyPlan(session, [{ action: "replace", object, target }], DEV_WRITER);
}

/** The cluster only applies the conditions of `depends_on` to new pods. */
async function waitForDependencies(session: Session, app: App, all: readonly App[]): Promise<void> {
  for (const { name, condition, isOptional } of dependenciesOf(app)) {
    const other = all.find((one) => one.name === name);
    if (!other) continue;
    await waitForPods(session, `${other.service} has not become ${condition}`, (pods) =>
      currentPods(other, pods).every((pod) => {
        const state = serviceState(pod, pods);
        const isMet = meetsCondition(state, condition);
        if (isMet !== false || isOptional) return isMet !== undefined;
        const cause = `${other.service} ${state.kind === "exited" ? "" : "is "}${serviceStateText(state)}`;
        throw new CommandError(`${app.service} is not started: ${cause}`);
      }),
    );
  }
}

function reportNoReplicas({ io }: Session, app: App): void {
  const advice = rewriteCommandHints("sagong dev up -d", io.env);
  io.err(`${app.service} has no replicas. To restore the number in its file: ${advice}\n`);
}
