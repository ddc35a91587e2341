/**
 * Moves files that a running copy has outside of any claim into the claims of the next release.
 *
 * C1 The container stops first, because many programs write their files only then.
 * C2 The current release gets the claims before the next one begins. A failed release thus returns to
 *    pods with the files. Until then, the stopped pod keeps them.
 */
import { randomUUID } from "node:crypto";
import { STOP_REQUEST } from "@sagong/addons/annotations";
import { isApiError, type KubeObject, PODS, type Stored } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import { CommandError, type Session } from "@sagong/client/session";
import type { ClaimMount } from "@sagong/compose";
import { sendRequest } from "../../dev/verbs/project-pods.ts";
import { podTemplateOf, replicasOf, withPodTemplate } from "../../project/object-kinds.ts";
import { askNode } from "../backups/node-requests.ts";
import { poll } from "../backups/restore-volumes.ts";
import { findWorkload, storageAt } from "./keep-volumes.ts";
import { planObjects } from "./plan-objects.ts";
import { claimMountsOf } from "./plan-warnings.ts";
import { currentRelease, type Release, type ReleaseContent } from "./release.ts";
import { listReleases, updateRelease } from "./release-store.ts";
import { fillClaim } from "./restore-first.ts";
import { type ReleaseContext, runStage, withInterrupt } from "./run-stage.ts";

export interface Carry {
  readonly workload: string;
  readonly paths: readonly string[];
  /** The only copy. */
  readonly pod: Stored<Pod>;
}

/** Changes nothing. Omits a workload with several copies, or whose node cannot read its files. */
export async function planCarries(
  session: Session,
  unkeptPaths: ReadonlyMap<string, readonly string[]>,
): Promise<readonly Carry[]> {
  const { calls, namespace } = session;
  const carries: Carry[] = [];
  for (const [workload, paths] of unkeptPaths) {
    const { items } = await calls.list(PODS, { namespace, labelSelector: `app=${workload}` });
    const [pod, ...others] = items.filter((one) => !hasEnded(one));
    const node = (pod as Pod | undefined)?.spec?.nodeName; // The resource determines the type.
    if (!pod || !node || others.length > 0) continue;
    try {
      await askNode(session, node, {
        action: "stage-container",
        namespace,
        claim: workload,
        podUid: pod.metadata.uid,
      });
      carries.push({ workload, paths, pod });
    } catch (error) {
      if (!isApiError(error) && !(error instanceof CommandError)) throw error;
      calls.warn(
        `the files of ${workload} cannot be moved into a volume, which needs an administrator and upgraded servers: ${errorText(error)}`,
      );
    }
  }
  return carries;
}

/** Pure. `objects` are those of the next release. */
export function carriedMounts(
  { workload, paths }: Carry,
  objects: readonly KubeObject[],
): readonly ClaimMount[] {
  return objects
    .flatMap(claimMountsOf)
    .filter((one) => one.workload === workload && paths.includes(one.path));
}

/** Resolves when the service runs again, with its files in the claims. The caller holds the Lease. */
export async function carryVolumes(
  carry: Carry,
  objects: readonly KubeObject[],
  context: ReleaseContext,
): Promise<void> {
  const { session, say, timeoutMs, checkLease } = context;
  const { workload, paths, pod } = carry;
  const interruptible = withInterrupt(context);
  const mounts = carriedMounts(carry, objects);
  const releases = await listReleases(session);
  const current = currentRelease(releases);
  if (!current)
    throw new CommandError(`the release that runs ${workload} is gone: run the command again`);
  const isWorkload = (one: KubeObject): boolean =>
    one.metadata.name === workload && podTemplateOf(one) !== undefined;
  const amended = { ...current, content: withClaims(current.content, mounts, objects) };
  const node = pod.spec?.nodeName ?? "";
  say(`Stopping ${workload}, to move ${paths.join(", ")} into a volume on ${node}`);
  await sendRequest(session, pod, STOP_REQUEST);
  try {
    for (const claim of claimsOf(mounts, objects)) {
      const { path } = mounts.find((one) => one.claim === claim.metadata.name) ?? {};
      const source = { action: "stage-container", podUid: pod.metadata.uid, path } as const;
      await fillClaim(interruptible.session, { claim, node }, (place) =>
        poll(
          interruptible.session,
          { timeoutMs, what: `${workload} to stop` },
          async () =>
            (await askNode(interruptible.session, node, { ...source, ...place })).isStaged,
        ),
      );
    }
    checkLease();
  } catch (error) {
    await sendRequest(session, pod, randomUUID());
    throw error;
  }
  // A write that seems to fail may have succeeded. The copy stays stopped, or its next files would be lost.
  await updateRelease(session, current, { content: amended.content });
  const planned = await planObjects(session, amended, "restore", releases);
  const applied = planned.filter(({ object }) => isWorkload(object));
  // The next release may be the repair of this service, so it does not have to become ready.
  await runStage({ applied, awaited: [] }, context);
}

/**
 * Returns the content for a rollback. It keeps the claims of the anonymous volumes that the old release
 * had in its pods. Pure. Throws `CommandError` if several copies would share one.
 */
export function withCarriedClaims({ content, number }: Release, current: Release): ReleaseContent {
  const { objects, services } = current.content;
  const mounts = objects.flatMap(claimMountsOf).filter(({ workload = "", path, claim }) => {
    const old = findWorkload(content.objects, workload);
    // The claim of a named volume never has two dashes in a row.
    if (!old || !Object.hasOwn(services, workload) || !claim.includes("--")) return false;
    const isWanted = content.anonymousPaths?.[workload]?.includes(path) ?? true;
    if (!isWanted || storageAt(podTemplateOf(old)?.spec, path) === "mount") return false;
    if (old.kind !== "DaemonSet" && replicasOf(old) <= 1) return true;
    throw new CommandError(
      `release ${number} runs several copies of ${services[workload]}, which cannot share the volume ${claim}: deploy the old files instead`,
    );
  });
  return withClaims(content, mounts, objects);
}

/** `source` has the claims of the mounts. */
function withClaims(
  content: ReleaseContent,
  mounts: readonly ClaimMount[],
  source: readonly KubeObject[],
): ReleaseContent {
  const objects = content.objects.map((one) => {
    const own = mounts.filter(({ workload }) => workload === one.metadata.name);
    return own.length > 0 && podTemplateOf(one) ? withMounts(one, own) : one;
  });
  return { ...content, objects: [...claimsOf(mounts, source), ...objects] };
}

function claimsOf(mounts: readonly ClaimMount[], objects: readonly KubeObject[]): KubeObject[] {
  return objects.filter(
    ({ kind, metadata }) =>
      kind === "PersistentVolumeClaim" && mounts.some(({ claim }) => claim === metadata.name),
  );
}

function withMounts(given: KubeObject, mounts: readonly ClaimMount[]): KubeObject {
  // Otherwise a restart would start a second writer beside the first.
  const spec = { ...(given as Deployment).spec, strategy: { type: "Recreate" } }; // The kind is checked below.
  const workload = given.kind === "Deployment" ? { ...given, spec } : given;
  const template = podTemplateOf(workload);
  const { containers: [first = { name: "" }, ...others] = [], volumes = [] } = template?.spec ?? {};
  const volumeMounts = [
    ...(first.volumeMounts ?? []).filter(
      (one) => !mounts.some(({ path }) => path === one.mountPath),
    ),
    ...mounts.map(({ claim, path }) => ({ name: claim, mountPath: path })),
  ];
  const added = mounts.map(({ claim }) => ({
    name: claim,
    persistentVolumeClaim: { claimName: claim },
  }));
  return withPodTemplate(workload, {
    ...template,
    spec: {
      ...template?.spec,
      containers: [{ ...first, volumeMounts }, ...others],
      volumes: [...volumes, ...added],
    },
  });
}
