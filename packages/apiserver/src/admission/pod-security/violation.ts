/** Violations in a pod, with the texts of Kubernetes' PodSecurity (k8s.io/pod-security-admission, policy). Pure. */
import { allContainers } from "@sagong/api";
import type {
  Container,
  PodSecurityContext,
  PodSpec,
  SecurityContext,
} from "@sagong/api/gen/core-v1";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import type { AnnotatedPrivileges } from "../add-ons.ts";

/** A pod, or a pod template. */
export interface PodOrTemplate {
  readonly metadata?: ObjectMeta | undefined;
  readonly spec: PodSpec;
  /**
   * The handler of the pod's RuntimeClass. Undefined if the pod has no class or the class was not
   * read.
   */
  readonly runtimeHandler?: string | undefined;
  /** The annotations that grant privileges in this cluster. */
  readonly privileges?: AnnotatedPrivileges | undefined;
}

export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

export type Check = (pod: PodOrTemplate) => Violation | undefined;

export function quoteAll(items: Iterable<string>): string {
  return [...items].map((item) => `"${item}"`).join(", ");
}

export function pluralize(
  one: string,
  several: string,
  { length }: { readonly length: number },
): string {
  return length === 1 ? one : several;
}

/** Formats container names, for example `container "a"` or `containers "a", "b"`. */
export function containersText(names: readonly string[]): string {
  return `${pluralize("container", "containers", names)} ${quoteAll(names)}`;
}

export function matchingContainerNames(
  { spec }: PodOrTemplate,
  isMeant: (security: SecurityContext, container: Container) => boolean,
): string[] {
  return allContainers({ spec })
    .filter((container) => isMeant(container.securityContext ?? {}, container))
    .map(({ name }) => name);
}

/** Sorts the values and removes duplicates. */
export function sortUnique(values: Iterable<string>): string[] {
  return [...new Set(values)].toSorted();
}

/**
 * Names the parts of the pod that contain a forbidden setting, for example `pod and container "a"`.
 * Returns "" if there are none.
 */
export function offendingPartsText(
  pod: PodOrTemplate,
  isBad: (security: SecurityContext | PodSecurityContext) => boolean,
): string {
  const containers = matchingContainerNames(pod, isBad);
  return [
    ...(isBad(pod.spec.securityContext ?? {}) ? ["pod"] : []),
    ...(containers.length > 0 ? [containersText(containers)] : []),
  ].join(" and ");
}

/** All security contexts of the pod and its containers. */
export function securityContextsOf({
  spec,
}: PodOrTemplate): (SecurityContext | PodSecurityContext)[] {
  const own = spec.securityContext ? [spec.securityContext] : [];
  return [
    ...own,
    ...allContainers({ spec }).flatMap(({ securityContext }) => securityContext ?? []),
  ];
}
