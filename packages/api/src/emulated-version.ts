/**
 * The releases of Kubernetes that `--emulated-version` can choose, and the kinds that they have
 * (KEP-4330; k8s.io/component-base compatibility).
 */
import { KUBERNETES_VERSION } from "@sagong/base";
import type { ResourceIdentity } from "./resource-catalogue.ts";

export class EmulatedVersionError extends Error {
  override readonly name: string = "EmulatedVersionError";
}

const OLDEST_MINOR = 34;
const NEWEST_MINOR = Number(KUBERNETES_VERSION.split(".")[1]);
export const EMULATED_VERSIONS: string = `1.${OLDEST_MINOR} to 1.${NEWEST_MINOR}`;

/**
 * The minor release that introduced a version or a resource, if it is later than the oldest one.
 * Source: `APILifecycleIntroduced()` in k8s.io/api.
 */
const INTRODUCED: Readonly<Record<string, number>> = {
  "certificates.k8s.io/v1beta1/podcertificaterequests": 35,
  "scheduling.k8s.io/v1alpha1": 35,
  "storagemigration.k8s.io/v1beta1": 35,
  "admissionregistration.k8s.io/v1/mutatingadmissionpolicies": 36,
  "admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings": 36,
  "resource.k8s.io/v1alpha3/resourcepoolstatusrequests": 36,
  "resource.k8s.io/v1beta2/devicetaintrules": 36,
  "certificates.k8s.io/v1/clustertrustbundles": 37,
  "certificates.k8s.io/v1/podcertificaterequests": 37,
  "lifecycle.k8s.io/v1alpha1": 37,
  "metrics.k8s.io/v1": 37,
  "resource.k8s.io/v1/devicetaintrules": 37,
  "scheduling.k8s.io/v1alpha3": 37,
  "scheduling.k8s.io/v1beta1": 37,
  "storagemigration.k8s.io/v1": 37,
};

/**
 * Returns 34 for `1.34`, `v1.34.0` or `kube=1.34`. Default: the newest release. Throws
 * `EmulatedVersionError`.
 */
export function parseEmulatedMinor(text = ""): number {
  if (text === "") return NEWEST_MINOR;
  const minor = Number(/^\s*(?:kube\s*=\s*)?v?1\.(\d+)(?:\.0)?\s*$/.exec(text)?.[1]);
  if (minor >= OLDEST_MINOR && minor <= NEWEST_MINOR) return minor;
  throw new EmulatedVersionError(`expected ${EMULATED_VERSIONS}, without a patch version`);
}

export function isIntroducedBy(
  minor: number,
  { group, version, resource }: ResourceIdentity,
): boolean {
  const name = `${group}/${version}`;
  return minor >= (INTRODUCED[`${name}/${resource}`] ?? INTRODUCED[name] ?? OLDEST_MINOR);
}

/** Whether the servers of some supported releases lack the kind. */
export function isRecentKind(kind: ResourceIdentity): boolean {
  return !isIntroducedBy(OLDEST_MINOR, kind);
}

/** The fields of `/version` that emulation changes. `minor` and `gitVersion` describe the program. */
export function emulationInfo(minor: number): Readonly<Record<string, string>> {
  return {
    emulationMajor: "1",
    emulationMinor: String(minor),
    minCompatibilityMajor: "1",
    minCompatibilityMinor: String(Math.max(minor - 1, OLDEST_MINOR)),
  };
}
