/** Adapts a workload of a compose project for development. Pure. */
import { ANONYMOUS_VOLUMES } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Container, PodTemplateSpec, Volume } from "@sagong/api/gen/core-v1";
import type { StagedFiles } from "./watch/copy-path.ts";

export interface DevOverrides {
  /** Digest of the workload's image on this machine. Pods of an older image are replaced. */
  readonly image?: string | undefined;
  /** The project's own name for that image. Default: the name in the Compose file. */
  readonly imageName?: string | undefined;
  /** Whether the project builds the image itself. */
  readonly isBuilt: boolean;
  /** Folder for the anonymous volumes. Default: they end with the pod. */
  readonly anonymousFolder?: string | undefined;
  readonly staged: readonly StagedFiles[];
}

/** Annotation with which `kubectl rollout restart` replaces pods. */
export const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";
const IMAGE = "sagong.dev/image";
const ANONYMOUS_NAME = "sagong-anonymous-volumes";
/** Compose's default grace period for stopping a container. */
const STOP_SECONDS = 10;
/** Grace period for the project's own images. Programs under development rarely handle SIGTERM. */
const OWN_STOP_SECONDS = 2;

/** Returns other objects unchanged. */
export function applyDevOverrides(object: KubeObject, development: DevOverrides): KubeObject {
  const { spec } = object as { spec?: { template?: PodTemplateSpec } }; // Only workloads have a template.
  if (!spec?.template) return object;
  const { metadata = {}, spec: pod = { containers: [] } } = spec.template;
  const { image, imageName, isBuilt, anonymousFolder, staged } = development;
  const annotations = {
    ...metadata.annotations,
    ...(image === undefined ? {} : { [IMAGE]: image }),
    ...(anonymousFolder === undefined ? {} : { [ANONYMOUS_VOLUMES]: ANONYMOUS_NAME }),
  };
  const [container = { name: "" }, ...others] = pod.containers;
  const isReadOnly = (path: string): boolean =>
    container.volumeMounts?.some((one) => one.mountPath === path && one.readOnly) ?? false;
  const mounts = staged.map(({ target }, at) => ({
    name: `live-${at}`,
    mountPath: target,
    ...(isReadOnly(target) ? { readOnly: true } : {}),
  }));
  const kept = (container.volumeMounts ?? []).filter(
    ({ mountPath }) => !staged.some(({ target }) => target === mountPath),
  );
  const volumeMounts: NonNullable<Container["volumeMounts"]> = [...kept, ...mounts];
  const used = new Set(volumeMounts.map(({ name }) => name));
  const volumes: readonly Volume[] = [
    ...(pod.volumes ?? []).filter(({ name }) => used.has(name)),
    ...staged.map(({ source }, at) => ({ name: `live-${at}`, hostPath: { path: source } })),
    ...(anonymousFolder === undefined
      ? []
      : [{ name: ANONYMOUS_NAME, hostPath: { path: anonymousFolder, type: "DirectoryOrCreate" } }]),
  ];
  const template: PodTemplateSpec = {
    metadata: { ...metadata, ...(Object.keys(annotations).length > 0 ? { annotations } : {}) },
    spec: {
      terminationGracePeriodSeconds: isBuilt ? OWN_STOP_SECONDS : STOP_SECONDS,
      ...pod,
      containers: [
        // Like Compose, use the local image. Kubernetes would pull the tag `latest` again.
        {
          imagePullPolicy: "IfNotPresent",
          ...container,
          ...(imageName === undefined ? {} : { image: imageName }),
          ...(volumeMounts.length > 0 ? { volumeMounts } : {}),
        },
        ...others,
      ],
      ...(volumes.length > 0 ? { volumes } : {}),
    },
  };
  return withReplacement({ ...object, spec: { ...spec, template } } as KubeObject, development);
}

/**
 * The old container ends first, as in Compose. Otherwise the old and new containers would use the
 * same files and ports. A replica finds its anonymous volumes by its number in a StatefulSet.
 */
function withReplacement(object: KubeObject, { anonymousFolder }: DevOverrides): KubeObject {
  if (object.kind !== "Deployment") return object;
  const { strategy = { type: "Recreate" }, ...spec } = (object as Deployment).spec ?? {}; // The kind determines the type.
  if (anonymousFolder === undefined || ((object as Deployment).spec?.replicas ?? 1) <= 1)
    return { ...object, spec: { strategy, ...spec } } as KubeObject;
  const updateStrategy = { rollingUpdate: { maxUnavailable: "100%" } };
  return {
    ...object,
    kind: "StatefulSet",
    spec: { podManagementPolicy: "Parallel", updateStrategy, ...spec },
  } as KubeObject;
}
