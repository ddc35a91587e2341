/**
 * PodSecurity: enforces the security level in a namespace's labels for pods. Workloads that would
 * create violating pods are accepted with a warning (k8s.io/pod-security-admission,
 * admission/admission.go). Changes nothing.
 */
import { invalid, NAMESPACES, PODS, RUNTIME_CLASSES } from "@sagong/api";
import type { Namespace, Pod } from "@sagong/api/gen/core-v1";
import { FieldErrors } from "@sagong/api/validation";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../admission.ts";
import { admissionForbidden } from "../admission-forbidden.ts";
import { podOrTemplateOf, TEMPLATES } from "../pod-or-template.ts";
import { existingPodWarnings } from "./existing-pods.ts";
import { findViolations, violationText } from "./find-violations.ts";
import { isHostProcessCheck } from "./host-processes.ts";
import {
  isStricter,
  MODES,
  type PodPolicy,
  policyOf,
  PREFIX,
  levelVersionText,
} from "./pod-policy.ts";
import type { PodSecuritySettings } from "./pod-security-settings.ts";
import type { PodOrTemplate } from "./violation.ts";

export const POD_SECURITY = "PodSecurity";

export function podSecurity(settings: PodSecuritySettings): AdmissionPlugin {
  return {
    name: POD_SECURITY,
    operations: ["create", "update"],
    resources: ["namespaces", "pods", ...TEMPLATES],
    subresources: ["ephemeralcontainers", "resize"],
    validate: (request, reader) => {
      if (request.kind.resource === "namespaces")
        return validateNamespace(request, reader, settings);
      const isPod = request.kind.resource === "pods";
      if (isPod && !isSignificantPodChange(request, settings)) return undefined;
      return validatePods(request, reader, settings);
    },
  };
}

async function validatePods(
  request: AdmissionRequest,
  reader: AdmissionReader,
  { defaults, exemptions, privileges }: PodSecuritySettings,
): Promise<void> {
  const { kind, object, context } = request;
  const { notes, user } = context;
  const { namespace: name = "" } = object.metadata;
  const annotate = (key: string, value: string): void => notes?.annotate(PREFIX + key, value);
  if (exemptions.namespaces.has(name)) return annotate("exempt", "namespace");
  // A node runs this check for other users' pods, so the node's own exemption does not apply.
  if (exemptions.usernames.has(user.name) && !isHostProcessCheck(request))
    return annotate("exempt", "user");
  const key = { name };
  const namespace =
    (await reader.getCachedWithVersion(NAMESPACES, key))?.object ??
    (await reader.read(NAMESPACES, key));
  const errors = new FieldErrors();
  const policy = policyOf(namespace?.metadata.labels, defaults, errors);
  const isPod = kind.resource === "pods";
  const relevant = isPod ? MODES : (["audit", "warn"] as const);
  if (relevant.every((mode) => policy[mode].level === "privileged")) return;
  const pod = podOrTemplateOf(object);
  if (!pod) return;
  if (exemptions.runtimeClasses.has(pod.spec.runtimeClassName ?? ""))
    return annotate("exempt", "runtimeClass");
  if (errors.causes.length > 0)
    annotate(
      "error",
      `Failed to parse policy: ${errors.causes.map(({ field }) => field).join(", ")}`,
    );
  const { runtimeClassName } = pod.spec;
  const runtimeClass = runtimeClassName
    ? await reader.read(RUNTIME_CLASSES, { name: runtimeClassName })
    : undefined;
  validatePod(request, {
    pod: { ...pod, runtimeHandler: runtimeClass?.handler, privileges },
    policy,
    isPod,
  });
}

function validatePod(
  request: AdmissionRequest,
  {
    pod,
    policy,
    isPod,
  }: { readonly pod: PodOrTemplate; readonly policy: PodPolicy; readonly isPod: boolean },
): void {
  const { notes } = request.context;
  const errorOf = (mode: keyof PodPolicy): string | undefined => {
    const violations = findViolations(pod, policy[mode]);
    if (violations.length === 0) return undefined;
    return `violate PodSecurity "${levelVersionText(policy[mode])}": ${violationText(violations)}`;
  };
  const audited = errorOf("audit");
  if (audited !== undefined) notes?.annotate(`${PREFIX}audit-violations`, `would ${audited}`);
  if (isPod) {
    notes?.annotate(`${PREFIX}enforce-policy`, levelVersionText(policy.enforce));
    const enforced = errorOf("enforce");
    if (enforced !== undefined)
      throw admissionForbidden(request, enforced.replace("violate", "violates"));
  }
  const warned = errorOf("warn");
  if (warned !== undefined) notes?.warn(`would ${warned}`);
}

/** Whether the write creates a pod, changes its images, or adds an ephemeral container. */
function isSignificantPodChange(
  { object, before }: AdmissionRequest,
  { privileges }: PodSecuritySettings,
): boolean {
  if (!before) return true;
  const imagesOf = ({ spec }: Pod): string[] =>
    [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ image = "" }) => image);
  const addedOf = ({ spec }: Pod): string[] =>
    (spec?.ephemeralContainers ?? []).map(({ name, image }) => `${name} ${image}`);
  const [now, then] = [object as Pod, before as Pod]; // The resource determines the type.
  const known = new Set(addedOf(then));
  return (
    imagesOf(now).join("\n") !== imagesOf(then).join("\n") ||
    Object.keys(privileges?.patterns ?? {}).some(
      (key) => now.metadata.annotations?.[key] !== then.metadata.annotations?.[key],
    ) ||
    addedOf(now).some((one) => !known.has(one))
  );
}

async function validateNamespace(
  { kind, object, before, context }: AdmissionRequest,
  reader: AdmissionReader,
  { defaults, exemptions, privileges }: PodSecuritySettings,
): Promise<void> {
  const { name = "", labels } = (object as Namespace).metadata; // The resource determines the type.
  const [errors, former] = [new FieldErrors(), new FieldErrors()];
  const now = policyOf(labels, defaults, errors);
  const then = before && policyOf(before.metadata.labels, defaults, former);
  const isKnown = before && JSON.stringify(errors.causes) === JSON.stringify(former.causes);
  if (errors.causes.length > 0 && !isKnown) throw invalid(kind, name, errors.causes);
  if (exemptions.namespaces.has(name)) {
    const ignored = labelPolicyText(now, labels);
    const isNew = !then || levelVersionText(then.enforce) !== levelVersionText(now.enforce);
    if (ignored !== "" && isNew)
      context.notes?.warn(
        `namespace ${JSON.stringify(name)} is exempt from Pod Security, and the policy (${ignored}) will be ignored`,
      );
    return;
  }
  if (!then || levelVersionText(then.enforce) === levelVersionText(now.enforce)) return;
  if (now.enforce.level === "privileged") return;
  const isSameVersion = now.enforce.version === then.enforce.version;
  if (isSameVersion && !isStricter(now.enforce.level, then.enforce.level)) return;
  const pods = await reader.list(PODS, name);
  const checked = pods.filter(
    ({ spec }) => !exemptions.runtimeClasses.has(spec?.runtimeClassName ?? ""),
  );
  for (const text of existingPodWarnings(checked, {
    namespace: name,
    enforce: now.enforce,
    privileges,
  }))
    context.notes?.warn(text);
}

/** The part of the policy that comes from the namespace's labels, as text: `enforce=restricted:latest, warn=…`. */
function labelPolicyText(policy: PodPolicy, labels: Namespace["metadata"]["labels"] = {}): string {
  return MODES.filter(
    (mode) =>
      policy[mode].level !== "privileged" &&
      [mode, `${mode}-version`].some((key) => labels[PREFIX + key] !== undefined),
  )
    .map((mode) => `${mode}=${levelVersionText(policy[mode])}`)
    .join(", ");
}
