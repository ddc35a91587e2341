/**
 * Finds the protections of a host process that its node cannot enforce. Pure.
 *
 * A container with the image `host` was written for a host process, so it means them, and must not
 * start. Any other image runs as a process only because the user has chosen to do without
 * containers. An event then lists what is not applied.
 */
import { isHostImage } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { ContainerConfig } from "../runtime/model/container-config.ts";
import { configError, type RuntimeFeatures } from "../runtime/runtime.ts";
import { isAgentWrittenVolume } from "./volumes/container-mounts.ts";

/**
 * Throws `RuntimeError` if the container must not start. Otherwise returns the read-only mounts
 * that stay writable. The event about the pod names the other fields.
 */
export function checkHostProtections(
  pod: Pod,
  container: Container,
  { config, features }: { readonly config: ContainerConfig; readonly features: RuntimeFeatures },
): readonly string[] {
  if (features.unpacksImages) return [];
  const mounts = findWritableMounts(pod, container, config, features);
  if (!isHostImage(config.image)) return mounts;
  const { security = {} } = config;
  const asked = {
    allowPrivilegeEscalation: security.noNewPrivileges,
    appArmorProfile: security.appArmor?.type === "Localhost",
    capabilities: security.capabilities?.drop.length,
    hostUsers: pod.spec?.hostUsers === false,
    readOnlyRootFilesystem: security.readOnlyRootFilesystem,
    seccompProfile: security.seccomp?.type === "Localhost",
  };
  const fields = Object.entries(asked).flatMap(([field, isSet]) =>
    isSet && !features.securityFields.includes(field) ? field : [],
  );
  if (fields.length + mounts.length === 0) return [];
  throw configError(
    `This node cannot enforce ${[...fields, ...mounts].join(", ")} for a process of the machine. Run the container from an image, or remove what it can do without`,
  );
}

function findWritableMounts(
  { spec }: Pod,
  { volumeMounts = [] }: Container,
  { mounts }: ContainerConfig,
  { ignoresReadOnly }: RuntimeFeatures,
): readonly string[] {
  return mounts.flatMap(({ containerPath, hostPath, readOnly }) => {
    const name = volumeMounts.find(({ mountPath }) => mountPath === containerPath)?.name;
    const volume = spec?.volumes?.find((one) => one.name === name);
    // The pod has its own copy of the files that the agent writes, so a change harms no other.
    if (!readOnly || !volume || volume.image || isAgentWrittenVolume(volume)) return [];
    // A host process has one view of each path.
    const isAlsoWritable = mounts.some((one) => one.hostPath === hostPath && !one.readOnly);
    return ignoresReadOnly || isAlsoWritable ? `readOnly of the mount at ${containerPath}` : [];
  });
}
