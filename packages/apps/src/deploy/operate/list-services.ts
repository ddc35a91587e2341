/** The rows of `sagong deploy ps`. A service that should run has a row even if it does not. */
import { serviceStateText } from "@sagong/addons/annotations";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { isReady } from "@sagong/api/types";
import { listContainers, type ListedContainer } from "../../dev/verbs/list-containers.ts";
import { chooseApps } from "../../dev/verbs/project-pods.ts";
import { isScheduled, runsOnce } from "../../dev/verbs/service-order.ts";
import { podTemplateOf } from "../../project/object-kinds.ts";
import type { ReleasedProject, ReleasedService } from "./released-services.ts";

/** Restarts of this age are no longer shown. */
const RECENT_MS = 3_600_000;

export async function listServices(
  project: ReleasedProject,
  names: readonly string[],
): Promise<readonly ListedContainer[]> {
  const ports = new Map(project.apps.map((app) => [app.service, portsOf(app)]));
  const all = await listContainers(project, names, ports);
  const rows = chooseApps(project.apps, names).flatMap((app) =>
    rowsOf(
      app,
      all.filter(({ pod }) => pod && app.hasPod(pod)),
      project.session.clock.wallMs(),
    ),
  );
  return [...rows, ...all.filter(({ isOneOff }) => isOneOff)];
}

function rowsOf(
  app: ReleasedService,
  own: readonly ListedContainer[],
  nowMs: number,
): readonly ListedContainer[] {
  const { service, isStopped } = app;
  if (runsOnce(app)) return own;
  const idle: ListedContainer = {
    service,
    state: { kind: "waiting", services: [] },
    isOneOff: false,
    ports: [],
  };
  const last = own.at(-1);
  if (isScheduled(app)) {
    const { spec } = app.object as CronJob; // The resource determines the type.
    const plan = isStopped ? "stopped" : `scheduled (${spec?.schedule})`;
    const run = last
      ? `, run of ${last.pod?.metadata.creationTimestamp} ${serviceStateText(last.state)}`
      : "";
    return [...own.slice(0, -1), { ...(last ?? idle), status: plan + run }];
  }
  if (!last) return [{ ...idle, status: isStopped ? "stopped" : "not running" }];
  return own.map((row) => {
    const { pod, state } = row;
    // The containers of a lost server keep their last state.
    const isStale = ["running", "healthy"].includes(state.kind) && pod && !isReady(pod);
    const restarts = restartsText(pod, nowMs);
    if (isStale)
      return {
        ...row,
        state: { kind: "starting", isRunning: true },
        status: `not ready${restarts}`,
      };
    return { ...row, status: serviceStateText(state) + restarts };
  });
}

/** A container restarts at once, so one that crashes every minute is nearly always running. */
function restartsText(pod: Pod | undefined, nowMs: number): string {
  const main = pod?.spec?.containers[0]?.name;
  const status = pod?.status?.containerStatuses?.find(({ name }) => name === main);
  const { exitCode, finishedAt = "" } = status?.lastState?.terminated ?? {};
  const isRecent = nowMs - Date.parse(finishedAt) < RECENT_MS;
  if (!status?.state?.running || !isRecent) return "";
  const times = status.restartCount === 1 ? "once" : `${status.restartCount} times`;
  return `, restarted ${times}, last ${ageOf(finishedAt, nowMs)} ago after exit code ${exitCode}`;
}

function portsOf({ object }: ReleasedService): readonly string[] {
  const ports = podTemplateOf(object)?.spec?.containers[0]?.ports ?? [];
  return ports.map(
    ({ hostPort, containerPort }) => `${hostPort ? `${hostPort}->` : ""}${containerPort}`,
  );
}
