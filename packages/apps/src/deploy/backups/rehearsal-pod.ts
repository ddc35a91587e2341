/** Derives the pod that loads a dump in a rehearsal from the app's pod. Pure. */
import {
  BACKUP,
  BACKUP_RESTORE,
  COPY_FROM_IMAGE,
  GROUP_ADD,
  HEALTH_CHECK,
  HOSTNAME,
  IMAGE_VOLUMES,
  RESTORE_ONLY,
  RUN_AS,
  SERVICE_REVISION,
  ULIMITS,
  VOLUME_OWNERS,
  WAIT_FOR_PORT,
} from "@sagong/addons/annotations";
import { PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Container, Pod, PodSpec, Volume } from "@sagong/api/gen/core-v1";
import { isLoopback } from "@sagong/api/meta";
import { CommandError } from "@sagong/client/session";

export type RehearsalPod = Pod & { readonly spec: PodSpec };

/** Other annotations connect a pod with its app, or protect it from eviction. */
const KEPT_ANNOTATIONS: ReadonlySet<string> = new Set([
  BACKUP_RESTORE,
  COPY_FROM_IMAGE,
  GROUP_ADD,
  HEALTH_CHECK,
  HOSTNAME,
  IMAGE_VOLUMES,
  RUN_AS,
  SERVICE_REVISION,
  ULIMITS,
  VOLUME_OWNERS,
  WAIT_FOR_PORT,
]);

/**
 * The copy has only the hook's container and the init containers. It gets no port, folder or
 * namespace of the machine. `claims` are the restored claims. Throws `CommandError`.
 */
export function rehearsalPod(pod: Pod, namespace: string, claims: readonly string[]): RehearsalPod {
  const { metadata, spec } = pod;
  const [main] = spec?.containers ?? [];
  if (!spec || !main || !isIsolated(pod))
    throw new CommandError(
      `pod ${metadata.name} does not run from an image in a network of its own, so the restore hook of a copy could reach the app's data. To rehearse without the hook, add --files`,
    );
  const volumes = (spec.volumes ?? []).flatMap((volume) => copyVolume(volume, claims) ?? []);
  const copy = (container: Container): Container => ({
    ...container,
    ports: container.ports?.map((port) => ({ ...port, hostPort: undefined, hostIP: undefined })),
    volumeMounts: container.volumeMounts?.filter(({ name }) =>
      volumes.some((volume) => volume.name === name),
    ),
  });
  const kept = Object.entries(metadata.annotations ?? {}).filter(([key]) =>
    KEPT_ANNOTATIONS.has(key),
  );
  const annotations = { ...Object.fromEntries(kept), [BACKUP]: RESTORE_ONLY };
  const { hostname, imagePullSecrets, os, runtimeClassName, securityContext, tolerations } = spec;
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace, name: metadata.name, annotations },
    spec: {
      hostname,
      imagePullSecrets,
      os,
      runtimeClassName,
      securityContext,
      tolerations,
      volumes,
      hostUsers: spec.hostUsers,
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      // A hook may call its own service by name, and the copy reaches no DNS server.
      hostAliases: [{ ip: "127.0.0.1", hostnames: [main.name] }],
      initContainers: spec.initContainers
        ?.filter((one) => one.restartPolicy !== "Always")
        .map(copy),
      containers: [copy(main)],
    },
  };
}

function isIsolated({ spec, status = {} }: Pod): boolean {
  const { podIP, containerStatuses = [] } = status;
  if (spec?.hostNetwork || podIP === undefined || isLoopback(podIP)) return false;
  return !containerStatuses.some(({ containerID }) =>
    containerID?.startsWith(`${PROCESS_HANDLER}:`),
  );
}

/** Storage that the app also uses becomes an empty folder. A host path may be a file, so it is omitted. */
function copyVolume(volume: Volume, claims: readonly string[]): Volume | undefined {
  const { name, configMap, secret, emptyDir, downwardAPI, projected, hostPath } = volume;
  if (hostPath || projected?.sources?.some((source) => source.serviceAccountToken))
    return undefined;
  const isRestored = claims.includes(volume.persistentVolumeClaim?.claimName ?? "");
  const isOwn = configMap ?? secret ?? emptyDir ?? downwardAPI ?? projected;
  return isRestored || isOwn ? volume : { name, emptyDir: {} };
}
