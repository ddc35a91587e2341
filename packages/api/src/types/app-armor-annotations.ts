/**
 * AppArmor profiles in the form used before Kubernetes 1.30: one annotation per container. Old
 * manifests still use them, but nodes read only the field (k8s.io/kubernetes
 * applyAppArmorVersionSkew).
 */
import type { AppArmorProfile, Container, Pod, PodSpec } from "../gen/core-v1.ts";

export const APP_ARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
const LOCAL = "localhost/";

/** Copies the annotations of a new pod to the containers' fields. A field that is already set stays. */
export function withAppArmorFields(pod: Pod): Pod {
  const { spec, metadata } = pod;
  const { annotations = {} } = metadata;
  const isWindows = spec?.os?.name === "windows";
  if (
    !spec ||
    isWindows ||
    !Object.keys(annotations).some((key) => key.startsWith(APP_ARMOR_PREFIX))
  ) {
    return pod;
  }
  const withField = (container: Container): Container => {
    const appArmorProfile = profileToCopy(annotations, spec, container);
    if (!appArmorProfile) return container;
    return { ...container, securityContext: { ...container.securityContext, appArmorProfile } };
  };
  const { initContainers } = spec;
  return {
    ...pod,
    spec: {
      ...spec,
      containers: spec.containers.map(withField),
      ...(initContainers && { initContainers: initContainers.map(withField) }),
    },
  };
}

/** The profile in a container's annotation. Undefined if the fields already decide. */
export function profileToCopy(
  annotations: Readonly<Record<string, string>>,
  spec: PodSpec,
  { name, securityContext }: Container,
): AppArmorProfile | undefined {
  const said = profileOf(annotations[`${APP_ARMOR_PREFIX}${name}`]);
  if (!said || securityContext?.appArmorProfile) return undefined;
  return isSameProfile(said, spec.securityContext?.appArmorProfile) ? undefined : said;
}

/** The profile, or undefined if the text is invalid. Validation reports that error. */
function profileOf(text: string | undefined): AppArmorProfile | undefined {
  if (text === "runtime/default") return { type: "RuntimeDefault" };
  if (text === "unconfined") return { type: "Unconfined" };
  const name = text?.startsWith(LOCAL) ? text.slice(LOCAL.length) : "";
  return name === "" || name !== name.trim()
    ? undefined
    : { type: "Localhost", localhostProfile: name };
}

function isSameProfile(one: AppArmorProfile, other: AppArmorProfile | undefined): boolean {
  return one.type === other?.type && one.localhostProfile === other.localhostProfile;
}
