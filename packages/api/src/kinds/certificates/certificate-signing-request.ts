/**
 * Certificate signing requests. A client creates a request, an admin approves it, and a signer
 * signs it. Admission writes the requesting user into the spec, which is then immutable.
 */
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../gen/certificates-v1.ts";
import { findBy, indexIn } from "../../list-search.ts";
import { humanDuration } from "../../meta/duration.ts";
import type { KubeObject } from "../../resource.ts";
import { CERTIFICATE_SIGNING_REQUESTS } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition, SubresourceContext, Subresource } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, specAndStatusStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import {
  isDecision,
  validateApproval,
  validateRequest,
  validateRequestStatus,
} from "./certificate-signing-request-rules.ts";

type Part = Subresource<CertificateSigningRequest>;

const PART: Pick<Part, "group" | "kind" | "verbs" | "version"> = {
  group: CERTIFICATE_SIGNING_REQUESTS.group,
  version: CERTIFICATE_SIGNING_REQUESTS.version,
  kind: CERTIFICATE_SIGNING_REQUESTS.kind,
  verbs: ["get", "patch", "update"],
};

/** The subresource that `kubectl certificate approve` writes. It cannot change the certificate. */
const APPROVAL: Part = {
  ...PART,
  name: "approval",
  access: {
    type: "part",
    read: (request) => request,
    write: (before, given, context) => {
      const conditions = withConditionTimes(conditionsOf(given), before, context);
      const { metadata } = given;
      return { ...before, metadata, status: { ...before.status, conditions } };
    },
    rules: { status: validateApproval },
  },
};

/**
 * The subresource in which signers write the certificate or the reason for a failure. It cannot
 * approve a request.
 */
const STATUS: Part = {
  ...PART,
  name: "status",
  access: {
    type: "part",
    read: (request) => request,
    write: (before, given, context) => {
      const decided = (before.status?.conditions ?? []).filter(isDecision);
      const kept = conditionsOf(given).map(
        (condition) => findBy(decided, "type", condition.type) ?? condition,
      );
      const conditions = withConditionTimes(kept, before, context);
      const { metadata, status } = given as CertificateSigningRequest; // The body was decoded as this kind.
      return { ...before, metadata, status: { ...status, conditions } };
    },
    rules: "status",
  },
};

export const CERTIFICATE_SIGNING_REQUEST: KindDefinition<CertificateSigningRequest> = {
  ...CERTIFICATE_SIGNING_REQUESTS,
  singular: "certificatesigningrequest",
  shortNames: ["csr"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [APPROVAL, STATUS],
  storage: { folder: "certificatesigningrequests" },
  defaults: (request) => request,
  strategy: {
    ...specAndStatusStrategy<CertificateSigningRequest>(),
    prepareUpdate: (now, { spec, status }) => ({ ...now, spec, status }),
  },
  rules: {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    create: validateRequest,
    status: validateRequestStatus,
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    AGE,
    column("SignerName", ({ spec }) => spec.signerName || "<none>"),
    column("Requestor", ({ spec }) => spec.username ?? ""),
    column("RequestedDuration", ({ spec: { expirationSeconds: seconds } }) =>
      seconds === undefined ? "<none>" : humanDuration(seconds * 1_000),
    ),
    column("Condition", stateText),
  ],
  selectableFields: [{ name: "spec.signerName", read: ({ spec }) => spec.signerName }],
};

function stateText({ status: { conditions = [], certificate } = {} }: CertificateSigningRequest) {
  const has = (wanted: string): boolean => conditions.some(({ type }) => type === wanted);
  const decision = has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending";
  return `${decision}${has("Failed") ? ",Failed" : ""}${certificate ? ",Issued" : ""}`;
}

function conditionsOf(given: KubeObject): readonly CertificateSigningRequestCondition[] {
  return (given as CertificateSigningRequest).status?.conditions ?? []; // The body was decoded as this kind.
}

/**
 * Adds missing times to conditions. A condition inherits the transition time of an existing
 * condition with the same type and status.
 */
function withConditionTimes(
  conditions: readonly CertificateSigningRequestCondition[],
  { status: before }: CertificateSigningRequest,
  { nowText }: SubresourceContext,
): readonly CertificateSigningRequestCondition[] {
  const stateOf = ({ type, status }: CertificateSigningRequestCondition): string =>
    JSON.stringify([type, status]);
  const known = before?.conditions ?? [];
  const states = known.map(stateOf);
  return conditions.map((condition) => {
    const like = known[indexIn(states, stateOf(condition))];
    return {
      ...condition,
      lastUpdateTime: condition.lastUpdateTime ?? nowText,
      lastTransitionTime: condition.lastTransitionTime ?? like?.lastTransitionTime ?? nowText,
    };
  });
}
