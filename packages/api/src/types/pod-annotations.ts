/** Annotations with a meaning for pods (k8s.io/kubernetes ValidatePodSpecificAnnotations). */
import type { PodSpec } from "../gen/core-v1.ts";
import { findBy } from "../list-search.ts";
import { relativePathErrors } from "../meta/formats.ts";
import { checkFormat } from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { MIRROR_ANNOTATION } from "./mirror-pod.ts";

const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const APP_ARMOR = "container.apparmor.security.beta.kubernetes.io/";
const SECCOMP = /^(?:seccomp\.security\.alpha\.kubernetes\.io\/pod$|container\.seccomp\.)/;

type Annotations = Readonly<Record<string, string>>;

interface AnnotationsAndSpec {
  readonly annotations: Annotations | undefined;
  readonly spec: PodSpec | undefined;
}

/** Checks the annotations. `at` is their path. */
export function checkPodAnnotations(
  { annotations, spec }: AnnotationsAndSpec,
  at: string,
  errors: FieldErrors,
): void {
  for (const key in annotations) {
    const value = annotations[key] ?? "";
    if (key === MIRROR_ANNOTATION && !spec?.nodeName) {
      const why = "must set spec.nodeName if mirror pod annotation is set";
      errors.invalid(`${at}[${key}]`, value, why);
    } else if (key === DELETION_COST && !isInt32(value))
      errors.invalid(`${at}[${key}]`, value, "must be a 32bit integer");
    else if (SECCOMP.test(key)) checkSeccomp(value, `${at}.${key}`, errors);
    else if (key.startsWith(APP_ARMOR)) {
      const name = key.slice(APP_ARMOR.length);
      const lists = [spec?.initContainers, spec?.containers, spec?.ephemeralContainers];
      if (!lists.some((list) => findBy<{ readonly name: string }>(list, "name", name)))
        errors.invalid(`${at}[${key}]`, name, "container not found");
      if (!/^(?:$|runtime\/default$|unconfined$|localhost\/)/.test(value))
        errors.invalid(`${at}[${key}]`, value, `invalid AppArmor profile name: "${value}"`);
    }
  }
}

function isInt32(text: string): boolean {
  return /^(?:0|[1-9]\d*|-\d+)$/.test(text) && Number(text) === (Number(text) | 0);
}

function checkSeccomp(profile: string, at: string, errors: FieldErrors): void {
  if (["runtime/default", "docker/default", "unconfined"].includes(profile)) return;
  const local = "localhost/";
  if (!profile.startsWith(local)) errors.invalid(at, profile, "must be a valid seccomp profile");
  else checkFormat(relativePathErrors)(profile.slice(local.length), at, errors);
}

/** The annotations for static pods and for security profiles can only be set when the pod is created. */
export function checkPodAnnotationUpdate(
  now: Annotations = {},
  before: Annotations = {},
  errors: FieldErrors,
): void {
  for (const key of new Set([...Object.keys(before), ...Object.keys(now)])) {
    const isAdded = !Object.hasOwn(before, key);
    const isSame = !isAdded && now[key] === before[key];
    const what = key === MIRROR_ANNOTATION ? "mirror pod annotation" : "AppArmor annotations";
    if (isSame || (key !== MIRROR_ANNOTATION && !key.startsWith(APP_ARMOR))) continue;
    const verb = isAdded ? "add" : "remove or update";
    errors.forbidden(`metadata.annotations[${key}]`, `may not ${verb} ${what}`);
  }
}
