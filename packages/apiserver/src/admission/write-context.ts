/** The author and the options of a write, for all layers below the API. */
import type { KubeObject, User } from "@sagong/api";
import type { FieldValidation } from "@sagong/api/codec";
import type { PodCondition } from "@sagong/api/gen/core-v1";
import type { WarningsAndAnnotations } from "./warnings-and-audit-annotations.ts";

export interface WriteContext {
  readonly user: User;
  /** Owner of the written fields. */
  readonly fieldManager: string;
  /** Whether this is a server-side apply. Then the object already contains the new managed fields. */
  readonly isApply?: boolean;
  /** Whether this is a dry run: all steps run, but nothing is stored. */
  readonly dryRun: boolean;
  /** Handling of unknown fields. */
  readonly fieldValidation: FieldValidation;
  /** The written subresource; undefined for the whole object. */
  readonly subresource: string | undefined;
  /** Collects warnings and audit annotations of admission. Undefined if nobody reads them. */
  readonly notes?: WarningsAndAnnotations;
  /** Ends the waits and retries of a contended write. Default: only the request timeout does. */
  readonly lifetime?: RequestLifetime | undefined;
}

export interface RequestLifetime {
  /** Aborted when the request ends. Read it only when needed, because it is created on demand. */
  readonly signal?: AbortSignal | undefined;
}

/** The server's own user. It has the same name as kube-apiserver's own client. */
export const SERVER_USER: User = { name: "system:apiserver", groups: ["system:masters"] };

/**
 * Derives a component's field manager from its user. User names look like `system:kube-scheduler`,
 * while field managers are named after the program.
 */
export function managerOfUser({ name }: User): string {
  if (name.startsWith("system:node:")) return "kubelet";
  if (name === SERVER_USER.name) return "kube-apiserver";
  return name.replace(/^system:/, "");
}

/** Context of the server's own writes. */
export const SERVER_CONTEXT: WriteContext = {
  user: SERVER_USER,
  fieldManager: managerOfUser(SERVER_USER),
  dryRun: false,
  fieldValidation: "Ignore",
  subresource: undefined,
};

export interface DeleteOptions {
  readonly gracePeriodSeconds?: number | undefined;
  readonly propagationPolicy?: string | undefined;
  /** Preconditions. */
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  /** Condition that is added to a pod's status before its deletion. */
  readonly condition?: PodCondition | undefined;
  /** A precondition of the server itself. Throws if this state of the object must not be deleted. */
  readonly check?: ((current: KubeObject) => void) | undefined;
}
