/**
 * Restarts, stops, starts and scales released services, under the Lease of releases. Copies and
 * schedules are applied as a release applies them, so the next release restores the file's values.
 */
import { isStopRequested } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { escapeLine } from "@sagong/base";
import { keyIn } from "@sagong/client/objects";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import { RESTARTED_AT } from "../../dev/development-object.ts";
import { currentPods, listPods, waitForPods } from "../../dev/verbs/project-pods.ts";
import { isScheduled } from "../../dev/verbs/service-order.ts";
import { replicasOf } from "../../project/object-kinds.ts";
import { isRunning } from "../../project/project-apps.ts";
import { checkUnkeptFiles } from "../release/check-unkept-files.ts";
import { secretValues } from "../release/describe-changes.ts";
import { explainFailure, RolloutError } from "../release/explain-failure.ts";
import { withLease } from "../release/offer-release.ts";
import { type ReleaseContext, runStage, type StageContext } from "../release/run-stage.ts";
import { type ControlRequest, type ControlStep, planControl } from "./plan-control.ts";
import { readReleasedProject, type ReleasedService } from "./released-services.ts";

/** Resolves when the services are ready, or have stopped. A failure takes nothing back. */
export async function controlServices(
  request: ControlRequest,
  context: Omit<ReleaseContext, "checkLease">,
): Promise<void> {
  const { say, interrupt } = context;
  const interruptible = withSignal(context.session, interrupt);
  // A mistake shows before the wait for the Lease, which also needs an existing namespace.
  planControl(request, (await readReleasedProject(interruptible)).apps);
  await withLease(`sagong deploy ${request.verb}`, context, async (leased) => {
    const session = withSignal(leased.session, interrupt);
    const { apps, release, unfinished } = await readReleasedProject(session);
    if (unfinished)
      throw new CommandError(
        `release ${unfinished.number} was interrupted: deploy or roll back first`,
      );
    const steps = planControl(request, apps);
    const pods = await listPods(session, session.namespace);
    const stopped = pods.find(
      (pod) =>
        isStopRequested(pod) &&
        !pod.metadata.deletionTimestamp &&
        (request.verb === "start" || steps.some(({ app }) => app.hasPod(pod))),
    );
    if (stopped)
      throw new CommandError(
        `a release was interrupted while it moved the files of pod ${stopped.metadata.name} into a volume: run sagong deploy again. To discard these files, delete that pod`,
      );
    await checkUnkeptFiles(
      session,
      steps.flatMap((step) => endingPods(step, pods)),
    );
    if (steps.length === 0) say(`There is nothing to ${request.verb}.`);
    for (const step of steps) {
      const result = await runStep(step, { ...leased, session }).catch((error: unknown) =>
        throwWithCause(session, error, release.content.objects),
      );
      say(escapeLine(`${step.app.service} ${result}`));
    }
  });
}

/** The controller chooses the copies that a lower number ends, so all of them count. */
function endingPods(step: ControlStep, pods: readonly Pod[]): readonly Pod[] {
  const own = currentPods(step.app, pods);
  const isShrinking = step.action === "scale" && step.replicas < own.length;
  return isShrinking || step.action === "restart" ? own : [];
}

/** Resolves with the end of a sentence about the service. */
async function runStep(step: ControlStep, context: StageContext): Promise<string> {
  const { session } = context;
  const { app } = step;
  switch (step.action) {
    case "restart": {
      const annotations = { [RESTARTED_AT]: new Date(session.clock.wallMs()).toISOString() };
      const patch = { spec: { template: { metadata: { annotations } } } };
      context.checkLease();
      await session.calls.patch(app.resource, keyIn(app.namespace, app), { type: "merge", patch });
      await runStage({ applied: [], awaited: [{ ...app.released, action: "check" }] }, context);
      return "has restarted";
    }
    case "start":
      await apply(
        app,
        isScheduled(app) ? { suspend: false } : { replicas: replicasOf(app.object) || 1 },
        context,
      );
      return isScheduled(app) ? "follows its schedule again" : "has started";
    case "suspend":
      await apply(app, { suspend: true }, context);
      return "begins no more runs. The next release resumes its schedule.";
    case "scale":
      return scale(app, step.replicas, context);
  }
}

async function scale(
  app: ReleasedService,
  replicas: number,
  context: StageContext,
): Promise<string> {
  await apply(app, { replicas }, context);
  if (replicas === 0) {
    const failure = `${app.service} has not stopped`;
    await waitForPods(
      context.session,
      failure,
      (pods) => !pods.filter(app.hasPod).some(isRunning),
      app.namespace,
    );
  }
  const released = replicasOf(app.object);
  const state = replicas === 0 ? "has stopped" : `runs ${copiesText(replicas)}`;
  if (replicas === released) return `${state}, as in its release`;
  const field = app.isCompose ? "deploy.replicas" : "spec.replicas";
  return `${state}. The next release returns to ${copiesText(released)}, unless you set ${field} to ${replicas}.`;
}

/** Applies the released workload with these fields in its spec, and waits until it is ready. */
function apply(app: ReleasedService, fields: object, context: StageContext): Promise<void> {
  const released: KubeObject & { readonly spec?: object } = app.released.object;
  const object = { ...released, spec: { ...released.spec, ...fields } };
  const applied = { ...app.released, object, action: "update" } as const;
  const awaited = isScheduled(app) ? [] : [{ ...applied, action: "check" } as const];
  return runStage({ applied: [applied], awaited }, context);
}

async function throwWithCause(
  session: Session,
  error: unknown,
  objects: readonly KubeObject[],
): Promise<never> {
  if (!(error instanceof RolloutError)) throw error;
  const { reason, details } = await explainFailure(session, error, secretValues(objects));
  throw new CommandError(
    [reason, ...details, "The cluster keeps trying."].map(escapeLine).join("\n"),
  );
}

const copiesText = (count: number): string => (count === 1 ? "1 copy" : `${count} copies`);
