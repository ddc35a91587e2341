/** Decides what `restart`, `stop`, `start` and `scale` do with released services. Pure. */
import { CommandError } from "@sagong/client/session";
import { chooseApps } from "../../dev/verbs/project-pods.ts";
import { isScheduled, withDependencies } from "../../dev/verbs/service-order.ts";
import { isJob, ownsVolume, type ReleasedService } from "./released-services.ts";

export type ControlRequest =
  /** No services means all. */
  | { readonly verb: "restart" | "stop" | "start"; readonly services: readonly string[] }
  | { readonly verb: "scale"; readonly copies: ReadonlyMap<string, number> };

export type ControlStep = { readonly app: ReleasedService } & (
  | { readonly action: "restart" | "start" | "suspend" }
  | { readonly action: "scale"; readonly replicas: number }
);

const SCALABLE: readonly string[] = ["deployments", "statefulsets", "replicasets"];

/** Throws `CommandError` if one of the named services does not allow the verb. */
export function planControl(
  request: ControlRequest,
  all: readonly ReleasedService[],
): readonly ControlStep[] {
  const names = request.verb === "scale" ? [...request.copies.keys()] : request.services;
  const ordered = inStartOrder(all);
  const chosen = chooseApps(ordered, names);
  switch (request.verb) {
    case "scale":
      return chosen.map((app) => planScale(app, request.copies.get(app.service) ?? 1));
    case "stop":
      return chosen
        .toReversed()
        .map((app) => (isScheduled(app) ? { app, action: "suspend" } : planScale(app, 0)));
    case "start": {
      const needed = withDependencies(chosen, all);
      return ordered
        .filter((app) => app.isStopped && needed.includes(app))
        .map((app) => ({ app, action: "start" }));
    }
    case "restart":
      return chosen
        .filter((app) => names.length > 0 || !(isJob(app) || app.isStopped))
        .map(planRestart);
  }
}

function planRestart(app: ReleasedService): ControlStep {
  refuseJob(app);
  if (app.isStopped) throw new CommandError(`${app.service} is stopped: use start`);
  return { app, action: "restart" };
}

function planScale(app: ReleasedService, replicas: number): ControlStep {
  refuseJob(app);
  if (!SCALABLE.includes(app.resource.resource))
    throw new CommandError(`${app.service} runs on every server: expected a service with replicas`);
  if (replicas > 1 && ownsVolume(app))
    throw new CommandError(
      `${app.service} writes to a volume, so ${replicas} copies could damage its data: expected 0 or 1`,
    );
  return { app, action: "scale", replicas };
}

function refuseJob(app: ReleasedService): void {
  if (isJob(app))
    throw new CommandError(`${app.service} is a job: expected a service that keeps running`);
}

/** A service has more direct and indirect dependencies than each of them has. */
function inStartOrder(all: readonly ReleasedService[]): readonly ReleasedService[] {
  const counts = new Map(all.map((app) => [app, withDependencies([app], all).length]));
  return all.toSorted((a, b) => (counts.get(a) ?? 0) - (counts.get(b) ?? 0));
}
