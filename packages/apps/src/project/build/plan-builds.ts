/** Decides which builds the services of a project need, and in which order. Pure. */
import type { Build, ServiceBuild, Workload } from "@sagong/compose";
import { baseImages, type BaseImages, isSameImage } from "./base-images.ts";

/** One run of the builder, for all services with the same settings. */
export interface PlannedBuild {
  readonly services: readonly string[];
  /** All names of the image. */
  readonly tags: readonly string[];
  readonly build: Build;
  /** Content of the Dockerfile. Undefined if it is remote or cannot be read. */
  readonly dockerfile: string | undefined;
  readonly bases: BaseImages;
}

export function planBuilds(
  workloads: readonly Workload[],
  readDockerfile: (build: Build) => string | undefined,
): readonly PlannedBuild[] {
  const all = workloads.flatMap(({ sourceName: service, container: { image = "" }, build }) =>
    build ? withServiceContexts({ service, image, build }) : [],
  );
  const planned = new Map<string, PlannedBuild>();
  for (const { service, image, build } of all) {
    const key = settingsText(build);
    const same = planned.get(key);
    const dockerfile = same ? same.dockerfile : readDockerfile(build);
    planned.set(key, {
      services: [...new Set([...(same?.services ?? []), service])],
      tags: [...new Set([...(same?.tags ?? []), image, ...build.tags])],
      build: same?.build.isAlwaysBuilt ? same.build : build,
      dockerfile,
      bases: baseImages(build, dockerfile),
    });
  }
  return [...planned.values()];
}

/** The other builds whose images `one` uses, either through `service:` or by image name. */
export function findNeededBuilds(
  one: PlannedBuild,
  all: readonly PlannedBuild[],
): readonly PlannedBuild[] {
  const isNeeded = (tag: string): boolean => one.bases.names.some((base) => isSameImage(base, tag));
  return all.filter((other) => other !== one && other.tags.some(isNeeded));
}

/**
 * The settings that determine an image. Secret values do not count, just as in the builders'
 * caches.
 */
export function settingsText(build: Build): string {
  return JSON.stringify({
    ...build,
    tags: undefined,
    isAlwaysBuilt: undefined,
    secrets: build.secrets.map((secret) => ("file" in secret ? secret : secret.id)),
    serviceContexts: Object.entries(build.serviceContexts).map(([key, { image }]) => [key, image]),
  });
}

function withServiceContexts(one: ServiceBuild): readonly ServiceBuild[] {
  return [...Object.values(one.build.serviceContexts).flatMap(withServiceContexts), one];
}
