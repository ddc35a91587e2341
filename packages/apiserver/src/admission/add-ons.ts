/**
 * The program's additions to the API server. An add-on declares what its annotations grant, and the
 * server's own checks enforce it. Without add-ons, the server knows Kubernetes alone.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { AddedRoles } from "../authorization/defaults/default-policy.ts";
import type { AdmissionPlugin } from "./admission.ts";

export interface ApiServerAddOns {
  /** Run before policies and webhooks. `--disable-admission-plugins` accepts their names. */
  readonly plugins?: readonly AdmissionPlugin[];
  /** Returns why the value of a pod's annotation is invalid. Also called for pod templates. */
  readonly findAnnotationError?: (key: string, value: string) => string | undefined;
  /** Pod Security refuses these annotations from the level `baseline` on. */
  readonly privileges?: AnnotatedPrivileges;
  /** The annotation of a pod or claim that names a Secret which its node may read. */
  readonly secretAnnotation?: string;
  /** Whether the pod gets no token, unless it or its account asks for one. */
  readonly declinesToken?: (pod: Pod) => boolean;
  /** The exact paths of node agents to which `nodes/proxy` passes a POST. */
  readonly agentActions?: readonly string[];
  /** Further default roles. */
  readonly roles?: AddedRoles;
}

export interface AnnotatedPrivileges {
  /** Matches the values that grant a privilege, by annotation. */
  readonly patterns: Readonly<Record<string, RegExp>>;
  /** The words of the refusal. */
  readonly reason: string;
  readonly detail: string;
}
