/** Reads `depends_on`. The loader has added the entries that `links` and other keys imply. Pure. */
import type { AwaitedWorkload, WaitCondition } from "@sagong/addons/annotations";
import { type Fields, unexpectedValueError } from "../source/fields.ts";

const CONDITIONS: Readonly<Record<string, WaitCondition>> = {
  service_started: "started",
  service_healthy: "ready",
  service_completed_successfully: "complete",
};

/** Maps each service to the `depends_on` conditions that other services place on it. */
export type Needs = ReadonlyMap<string, ReadonlySet<string>>;

/** Collects the `depends_on` conditions that other services place on each service. */
export function needsOf(services: readonly Fields[]): Needs {
  const found = new Map<string, Set<string>>();
  const addCondition = (name: string, condition: string): void => {
    found.set(name, (found.get(name) ?? new Set()).add(condition));
  };
  for (const service of services) {
    const needed = service.fields("depends_on");
    for (const name of needed.keys) {
      const one = needed.fields(name);
      const condition = one.text("condition") ?? "service_started";
      one.markRead("restart", "required");
      one.reportUnreadFields();
      if (!Object.hasOwn(CONDITIONS, condition))
        throw unexpectedValueError(
          one.at("condition"),
          condition,
          Object.keys(CONDITIONS).join(", "),
        );
      addCondition(name, condition);
    }
  }
  return found;
}

/**
 * Returns the workloads that a service waits for. `labels` has the names of all converted services.
 * A dependency on a skipped service, such as one in another profile, is dropped. This is reported
 * unless the dependency is optional.
 */
export function awaitedWorkloads(
  service: Fields,
  labels: ReadonlyMap<string, string>,
): readonly AwaitedWorkload[] {
  const needed = service.fields("depends_on");
  const awaited = needed.keys.flatMap((name) => {
    const label = labels.get(name);
    const one = needed.fields(name);
    const condition = CONDITIONS[one.text("condition") ?? "service_started"];
    const isOptional = one.flag("required") === false;
    if (label === undefined && !isOptional)
      service.remarks.addWarning(one.path, `${name} is not converted, so nothing waits for it`);
    return label === undefined || !condition ? [] : [{ name: label, condition, isOptional }];
  });
  if (awaited.length > 0)
    service.remarks.addPortabilityNote("services", "other clusters start them in any order");
  return awaited;
}
