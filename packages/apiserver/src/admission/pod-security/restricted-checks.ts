/** Additional checks of the level `restricted`, which requires pods to give up privileges that they do not need. */
import { allContainers } from "@sagong/api";
import type { Volume } from "@sagong/api/gen/core-v1";
import { seccompProfile } from "./baseline-checks.ts";
import {
  type Check,
  containersText,
  pluralize,
  matchingContainerNames,
  quoteAll,
  offendingPartsText,
  sortUnique,
} from "./violation.ts";

/** Skips the check for Windows pods. Windows has no such settings, and validation refuses them there. */
export const unlessOnWindows =
  (check: Check): Check =>
  (pod) =>
    pod.spec.os?.name === "windows" ? undefined : check(pod);

export const allowPrivilegeEscalation: Check = (pod) => {
  const names = matchingContainerNames(
    pod,
    (security) => security.allowPrivilegeEscalation !== false,
  );
  if (names.length === 0) return undefined;
  const detail = `${containersText(names)} must set securityContext.allowPrivilegeEscalation=false`;
  return { reason: "allowPrivilegeEscalation != false", detail };
};

export const fewCapabilities: Check = (pod) => {
  const beyond = (added: readonly string[] = []): string[] =>
    added.filter((one) => one !== "NET_BIND_SERVICE");
  const keeping = matchingContainerNames(
    pod,
    ({ capabilities }) => !capabilities?.drop?.includes("ALL"),
  );
  const adding = matchingContainerNames(
    pod,
    ({ capabilities }) => beyond(capabilities?.add).length > 0,
  );
  const added = allContainers(pod).flatMap(({ securityContext }) =>
    beyond(securityContext?.capabilities?.add),
  );
  const details = [
    ...(keeping.length > 0
      ? [`${containersText(keeping)} must set securityContext.capabilities.drop=["ALL"]`]
      : []),
    ...(adding.length > 0
      ? [
          `${containersText(adding)} must not include ${quoteAll(sortUnique(added))} in securityContext.capabilities.add`,
        ]
      : []),
  ];
  if (details.length === 0) return undefined;
  return { reason: "unrestricted capabilities", detail: details.join("; ") };
};

const VOLUME_TYPES: readonly string[] = [
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "image",
  "persistentVolumeClaim",
  "projected",
  "secret",
];

export const checkRestrictedVolumes: Check = ({ spec: { volumes = [] } }) => {
  const typesOf = ({ name: _, ...sources }: Volume): string[] =>
    Object.entries(sources).flatMap(([type, source]) => (source === undefined ? [] : type));
  const bad = volumes.filter(
    (volume) => !typesOf(volume).some((type) => VOLUME_TYPES.includes(type)),
  );
  if (bad.length === 0) return undefined;
  const names = bad.map(({ name }) => name);
  const types = sortUnique(bad.map((volume) => typesOf(volume)[0] ?? "unknown"));
  const what = pluralize("restricted volume type", "restricted volume types", types);
  const detail = `${pluralize("volume", "volumes", names)} ${quoteAll(names)} ${pluralize("uses", "use", names)} ${what} ${quoteAll(types)}`;
  return { reason: "restricted volume types", detail };
};

export const runAsNonRoot: Check = (pod) => {
  const reason = "runAsNonRoot != true";
  const setters = offendingPartsText(pod, (security) => security.runAsNonRoot === false);
  if (setters !== "")
    return { reason, detail: `${setters} must not set securityContext.runAsNonRoot=false` };
  if (pod.spec.securityContext?.runAsNonRoot) return undefined;
  const names = matchingContainerNames(pod, (security) => security.runAsNonRoot === undefined);
  if (names.length === 0) return undefined;
  const detail = `pod or ${containersText(names)} must set securityContext.runAsNonRoot=true`;
  return { reason, detail };
};

export const runAsUser: Check = (pod) => {
  const setters = offendingPartsText(pod, (security) => security.runAsUser === 0);
  if (setters === "") return undefined;
  return { reason: "runAsUser=0", detail: `${setters} must not set runAsUser=0` };
};

export const seccompDemanded: Check = (pod) => {
  const free = seccompProfile(pod);
  if (free || pod.spec.securityContext?.seccompProfile) return free;
  const names = matchingContainerNames(pod, (security) => !security.seccompProfile);
  if (names.length === 0) return undefined;
  const detail = `pod or ${containersText(names)} must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"`;
  return { reason: "seccompProfile", detail };
};
