/** Reads the annotations that give a container the settings of `docker run`. */
import { ACCOUNT_FOLDER } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { isLoopback } from "@sagong/api/meta";
import {
  type AttemptContext,
  type ContainerSettings,
  notAppliedWarning,
  type PodEvent,
  writableMountPaths,
} from "@sagong/node/for-add-ons";
import {
  COPY_FROM_IMAGE,
  GROUP_ADD,
  IMAGE_VOLUMES,
  NETWORK_SYSCTLS,
  parseCopyFromImage,
  parseGroupAdd,
  parseImageVolumes,
  parseNetworkSysctls,
  parseRunAs,
  parseUlimits,
  RESTART_POLICY,
  RUN_AS,
  SERVICE_REVISION,
  ULIMITS,
} from "../annotations/index.ts";
import { anonymousVolumesFolder } from "./anonymous-volumes.ts";
import { dockerPolicyOf, dockerRestartAnnotations } from "./docker-restart.ts";
import { healthAnnotations } from "./health-check.ts";
import { portWaitAnnotations } from "./port-wait.ts";
import { readContainerAnnotation } from "./read-annotation.ts";

const NOT_FILLED_WARNING: PodEvent = {
  type: "Warning",
  reason: "VolumeNotFilled",
  message: `This node's container runtime does not apply ${COPY_FROM_IMAGE}: new volumes are empty`,
};

/** Throws `RuntimeError` if an annotation is invalid. */
export function dockerSettingsOf(container: Container, context: AttemptContext): ContainerSettings {
  const { pod, attempt, previous, image } = context;
  const read = <T>(key: string, parse: (text: string) => T): T | undefined =>
    readContainerAnnotation(pod, container, key, parse);
  const anonymous = anonymousVolumesFolder(pod, container);
  // A changed image resets the backoff.
  const before = previous?.image === container.image ? previous : undefined;
  const settings: ContainerSettings = {
    ...dockerIsolationOf(pod, container),
    config: {
      ...(read(IMAGE_VOLUMES, parseImageVolumes) ? { keepsImageVolumes: true } : {}),
      ...(anonymous === undefined ? {} : { anonymousVolumesFolder: anonymous }),
      ...(dockerPolicyOf(pod, container) ? { keepsFiles: true } : {}),
      ulimits: read(ULIMITS, parseUlimits),
      networkSysctls: read(NETWORK_SYSCTLS, parseNetworkSysctls),
    },
    filledPaths: read(COPY_FROM_IMAGE, (text) =>
      parseFilledPaths(text, writableMountPaths(container, context)),
    ),
    annotations: {
      ...dockerRestartAnnotations(
        container,
        { previous: before, isBack: attempt > 0 && !previous },
        context,
      ),
      ...healthAnnotations(pod, container, image),
      ...portWaitAnnotations(pod, container),
    },
  };
  return { ...settings, warnings: warningsOf(settings, context) };
}

/** Returns the container's user, and what it sees of the machine and the cluster. */
export function dockerIsolationOf(pod: Pod, container: Container): ContainerSettings {
  const { annotations = {} } = pod.metadata;
  const isService = SERVICE_REVISION in annotations;
  const hasToken = pod.spec?.containers[0]?.volumeMounts?.some(
    (one) => one.mountPath === ACCOUNT_FOLDER,
  );
  return {
    runAs: readContainerAnnotation(pod, container, RUN_AS, parseRunAs),
    addedGroups: readContainerAnnotation(pod, container, GROUP_ADD, parseGroupAdd),
    // Docker filters the system calls of every container. Kubernetes does so only on request.
    filtersSystemCalls: isService || RESTART_POLICY in annotations,
    // Many programs change their behaviour if they see these variables.
    hidesServiceVariables: isService && !hasToken,
  };
}

function parseFilledPaths(text: string, writable: ReadonlySet<string>): readonly string[] {
  const paths = parseCopyFromImage(text);
  const other = paths.find((path) => !writable.has(path));
  if (other === undefined) return paths;
  throw new Error(`"${other}" is invalid, expected the mountPath of a writable volume`);
}

function warningsOf(
  { config, filledPaths }: ContainerSettings,
  { pod, podIp, image, features }: AttemptContext,
): readonly PodEvent[] {
  const warnings: PodEvent[] = [];
  if (filledPaths && image && !features.fillsVolumes) warnings.push(NOT_FILLED_WARNING);
  const isSupported = features.securityFields.includes("ulimits");
  if (config?.ulimits && !isSupported) warnings.push(notAppliedWarning([ULIMITS]));
  if (config?.networkSysctls && (!isSupported || pod.spec?.hostNetwork || isLoopback(podIp)))
    warnings.push(notAppliedWarning([NETWORK_SYSCTLS]));
  return warnings;
}
