/** Decides what a release does with each of its objects. Changes nothing. */
import { equalTrees } from "@sagong/api/codec";
import type { Session } from "@sagong/client/session";
import { isWorkload } from "../../project/object-kinds.ts";
import { inspectObjects } from "./cluster-objects.ts";
import type { PlannedObject, ReleaseMode } from "./plan-stages.ts";
import { currentRelease, isUnfinished, type Release } from "./release.ts";
import { renderRelease } from "./render-release.ts";

export function modeOf({ restores }: Release, releases: readonly Release[]): ReleaseMode {
  if (restores !== undefined) return "restore";
  return currentRelease(releases) ? "upgrade" : "install";
}

/** A dead command may have written a workload without waiting for it, so that one is checked. */
export async function planObjects(
  session: Session,
  release: Release,
  mode: ReleaseMode,
  releases: readonly Release[],
): Promise<readonly PlannedObject[]> {
  const render = (one: Release) => renderRelease(one, session.namespace);
  const planned = await inspectObjects(session, render(release), mode);
  const current = currentRelease(releases);
  const proven = current ? render(current) : [];
  const others = [...proven, ...releases.filter(isUnfinished).flatMap(render)];
  const isProven = ({ id, object }: PlannedObject): boolean =>
    proven.some((one) => one.id === id) &&
    others.every((one) => one.id !== id || equalTrees(one.object, object));
  return planned.map((one) =>
    one.action === "keep" && isWorkload(one.object) && !isProven(one)
      ? { ...one, action: "check" }
      : one,
  );
}
