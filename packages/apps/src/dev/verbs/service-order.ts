/** The order in which services are stopped and started. Pure. */
import {
  type AwaitedWorkload,
  parseWaitFor,
  type ServiceState,
  WAIT_FOR,
} from "@sagong/addons/annotations";
import { podTemplateOf } from "../../project/object-kinds.ts";
import type { App } from "../../project/project-apps.ts";

export function dependenciesOf({ object }: App): readonly AwaitedWorkload[] {
  return parseWaitFor(podTemplateOf(object)?.metadata?.annotations?.[WAIT_FOR] ?? "");
}

export function dependsOn(app: App, other: App): boolean {
  return dependenciesOf(app).some(({ name }) => name === other.name);
}

export function runsOnce({ resource }: App): boolean {
  return ["jobs", "pods"].includes(resource.resource);
}

export function isScheduled({ resource }: App): boolean {
  return resource.resource === "cronjobs";
}

export function withDependencies(chosen: readonly App[], all: readonly App[]): readonly App[] {
  const found = new Set(chosen);
  // The loop also visits the entries that it adds.
  for (const app of found) for (const other of all) if (dependsOn(app, other)) found.add(other);
  return [...found];
}

/** Runs `work` for all items side by side, except that each waits for those that it `follows`. */
export async function runInOrder<T>(
  items: readonly T[],
  follows: (item: T, other: T) => boolean,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const ends = new Map<T, Promise<void>>();
  const begin = (item: T): Promise<void> => {
    const known = ends.get(item);
    if (known) return known;
    ends.set(item, Promise.resolve()); // Breaks a cycle.
    const earlier = items.filter((other) => follows(item, other)).map(begin);
    const end = Promise.all(earlier).then(() => work(item));
    ends.set(item, end);
    return end;
  };
  await Promise.all(items.map(begin));
}

/** Whether a started container fulfils a condition of `depends_on`. Undefined while that is open. */
export function meetsCondition(
  state: ServiceState,
  condition: AwaitedWorkload["condition"],
): boolean | undefined {
  if (condition === "started") return true;
  if (state.kind === "exited") return condition === "complete" && state.exitCode === 0;
  if (condition === "complete") return undefined;
  if (state.kind === "unhealthy") return false;
  return state.kind === "healthy" || state.kind === "running" ? true : undefined;
}
