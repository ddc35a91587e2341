/** An Event of audit.k8s.io/v1. Its fields have the order in which kube-apiserver writes them. */
import type { User } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import type { AuditLevel, AuditStage } from "./audit-policy.ts";

export interface AuditEvent {
  readonly kind: "Event";
  readonly apiVersion: "audit.k8s.io/v1";
  readonly level: AuditLevel;
  readonly auditID: string;
  readonly stage: AuditStage;
  readonly requestURI: string;
  readonly verb: string;
  /** Undefined if authentication failed. */
  readonly user: User | undefined;
  readonly impersonatedUser?: User | undefined;
  readonly authenticationMetadata?: AuthenticationMetadata | undefined;
  readonly sourceIPs?: readonly string[] | undefined;
  readonly userAgent?: string | undefined;
  readonly objectRef?: AuditedObject | undefined;
  readonly responseStatus?: Status | undefined;
  readonly requestObject?: unknown;
  readonly responseObject?: unknown;
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

export interface AuthenticationMetadata {
  /** The verb of the constrained permission that allowed the impersonation. */
  readonly impersonationConstraint: string;
}

export interface AuditedObject {
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  readonly apiGroup?: string | undefined;
  readonly apiVersion: string;
  readonly resourceVersion?: string | undefined;
  readonly subresource?: string | undefined;
}
