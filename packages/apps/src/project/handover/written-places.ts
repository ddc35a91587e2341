/** Finds the storage that a workload writes to, and that outlasts its pods. Pure. */
import { ANONYMOUS_VOLUMES } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import type { Volume, VolumeMount } from "@sagong/api/gen/core-v1";
import { podTemplateOf, templateClaimNames } from "../object-kinds.ts";

/**
 * Returns paths such as `claim/shop/data/` and `host/srv/db/`. A place begins with each place that
 * contains it. Folders of different nodes count as one, because a new pod may get any node.
 */
export function writtenPlaces(object: KubeObject): readonly string[] {
  const { metadata, spec } = podTemplateOf(object) ?? {};
  const { initContainers = [], containers = [], volumes = [] } = spec ?? {};
  const { namespace = "" } = object.metadata;
  const mounts = [...initContainers, ...containers].flatMap(
    (one): readonly Partial<VolumeMount>[] => [
      ...(one.volumeMounts ?? []),
      ...(one.volumeDevices ?? []),
    ],
  );
  const anonymous = metadata?.annotations?.[ANONYMOUS_VOLUMES];
  if (anonymous !== undefined) mounts.push({ name: anonymous });
  const mounted = mounts.flatMap(({ name, readOnly, subPath = "" }) => {
    const volume = volumes.find((one) => one.name === name);
    const root = volume && !readOnly ? rootOf(volume, namespace) : undefined;
    return root === undefined ? [] : [`${root}/${subPath}`];
  });
  const own = templateClaimNames(object).map((name) => `claim/${namespace}/${name}`);
  return [...mounted, ...own].map((path) => `${path}/`.replaceAll(/\/(?:\.?\/)+/g, "/"));
}

function rootOf(volume: Volume, namespace: string): string | undefined {
  const { persistentVolumeClaim: claim, hostPath, nfs } = volume;
  if (claim && !claim.readOnly) return `claim/${namespace}/${claim.claimName}`;
  if (nfs && !nfs.readOnly) return `nfs/${nfs.server}/${nfs.path}`;
  return hostPath && `host/${hostPath.path}`;
}
