/**
 * Keeps the anonymous volumes of a Compose project through releases: those that a service lists, and
 * each `VOLUME` of its image. Pure.
 *
 * A running copy may have such files outside of any claim, because of `x-ephemeral` or an earlier
 * version. The release carries them into the claim. If it cannot, the service stays as it is, and a
 * release that changes the service is refused.
 */
import { posix } from "node:path";
import type { KubeObject } from "@sagong/api";
import type { PodSpec } from "@sagong/api/gen/core-v1";
import { CommandError } from "@sagong/client/session";
import { anonymousPaths, type Workload } from "@sagong/compose";
import { podTemplateOf } from "../../project/object-kinds.ts";
import type { Release, ReleaseContent } from "./release.ts";
import { renderRelease, templateDigestOf } from "./render-release.ts";

export interface VolumePlan {
  readonly anonymousPaths: NonNullable<ReleaseContent["anonymousPaths"]>;
  /** The paths that get a claim, by workload. */
  readonly keptPaths: ReadonlyMap<string, readonly string[]>;
  /** The paths whose files could be carried into a claim, by workload. */
  readonly unkeptPaths: ReadonlyMap<string, readonly string[]>;
  /** The workloads whose pods must stay, each with the refusal of a release that replaces them. */
  readonly frozen: ReadonlyMap<string, string>;
}

export const EPHEMERAL = "add x-ephemeral: true to the service";

/** A job leaves no data for a next copy. */
export function keepsVolumes({ runs, production }: Workload): boolean {
  return runs !== "once" && production?.isEphemeral === false;
}

/** Throws `CommandError` if copies would share a volume that Docker gives to each. */
export function planVolumes(
  workloads: readonly Workload[],
  images: ReleaseContent["images"],
  live: ReleaseContent | undefined,
  carried: readonly string[] = [],
): VolumePlan {
  const keptPaths = new Map<string, readonly string[]>();
  const unkeptPaths = new Map<string, readonly string[]>();
  const frozen = new Map<string, string>();
  const known = new Map<string, readonly string[]>(workloads.map(({ name }) => [name, []]));
  for (const workload of workloads.filter(keepsVolumes)) {
    const { name, path: at, container, mounts, production } = workload;
    const pod = podTemplateOf(findWorkload(live?.objects ?? [], name) ?? { metadata: {} })?.spec;
    const [running] = pod?.containers ?? [];
    const declared = images[container.image ?? ""]?.volumes;
    const declaredBefore = live?.images[running?.image ?? ""]?.volumes ?? declared;
    const paths = anonymousPaths(
      mounts,
      production?.volumeTargets ?? [],
      declared ?? declaredBefore ?? [],
    );
    if (declaredBefore) known.set(name, paths);
    else known.delete(name);
    const unkept = paths.filter((path) => {
      if (carried.includes(name)) return false;
      const storage = storageAt(pod, path);
      if (storage !== "container") return storage === "pod";
      return running && declaredBefore?.map(withSlash).includes(withSlash(path));
    });
    if (running && !declaredBefore)
      frozen.set(
        name,
        `${at} may lose files, because the VOLUME paths of ${container.image} cannot be read. Let this computer reach its registry, with docker login if it is private. To keep only named volumes, ${EPHEMERAL}`,
      );
    if (unkept.length > 0)
      frozen.set(
        name,
        `${at} would lose the files in ${unkept.join(", ")}, which its running copy has outside of any volume. Save those that you need, and mount a named volume there. To discard them with each copy, ${EPHEMERAL}`,
      );
    if (unkept.length > 0 && declaredBefore && !production?.hasSeveralCopies)
      unkeptPaths.set(name, unkept);
    const kept = paths.filter((path) => !unkept.includes(path));
    if (kept.length > 0 && production?.hasSeveralCopies)
      throw new CommandError(
        `${at} runs several copies at once, so its anonymous volume ${kept.join(", ")} cannot be kept. To share the files, mount a named volume there. To discard them with each copy, ${EPHEMERAL}`,
      );
    keptPaths.set(name, kept);
  }
  return { anonymousPaths: Object.fromEntries(known), keptPaths, unkeptPaths, frozen };
}

/** Throws `CommandError` if the release replaces the pods of a frozen workload. */
export function checkFrozen({ frozen }: VolumePlan, release: Release, current: Release): void {
  const refusals = [...frozen]
    .filter(([name]) => digestIn(release, name) !== digestIn(current, name))
    .map(([, refusal]) => refusal);
  if (refusals.length > 0) throw new CommandError(refusals.join("\n"));
}

export function digestIn(release: Release, name: string): string | undefined {
  const objects = renderRelease(release, "").map(({ object }) => object);
  const workload = findWorkload(objects, name);
  return workload && templateDigestOf(podTemplateOf(workload)?.metadata);
}

/** Says where the first container keeps the files at a path. Only those of a `mount` are not at risk. */
export function storageAt(spec: PodSpec | undefined, path: string): "container" | "pod" | "mount" {
  const mount = spec?.containers[0]?.volumeMounts
    ?.toSorted((a, b) => b.mountPath.length - a.mountPath.length)
    .find(({ mountPath }) => withSlash(path).startsWith(withSlash(mountPath)));
  if (!mount) return "container";
  const { emptyDir } = spec?.volumes?.find(({ name }) => name === mount.name) ?? {};
  return emptyDir && !emptyDir.medium ? "pod" : "mount";
}

export function findWorkload(objects: readonly KubeObject[], name: string): KubeObject | undefined {
  return objects.find((one) => one.metadata.name === name && podTemplateOf(one));
}

const withSlash = (path: string): string => posix.join("/", path, "/");
