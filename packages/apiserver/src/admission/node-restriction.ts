/**
 * NodeRestriction: a node may only write its own objects, and only the status of its own pods. Thus
 * a node can neither impersonate another one nor attract pods (k8s.io/kubernetes
 * plugin/pkg/admission/noderestriction). Changes nothing.
 */
import { type KubeObject, NODES, PODS, qualifiedResource, SERVICE_ACCOUNTS } from "@sagong/api";
import { nodeNameOf } from "@sagong/api/access";
import { equalTrees } from "@sagong/api/codec";
import type { TokenRequest } from "@sagong/api/gen/authentication-v1";
import type {
  CertificateSigningRequest,
  PodCertificateRequest,
} from "@sagong/api/gen/certificates-v1";
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { ResourceSlice } from "@sagong/api/gen/resource-v1";
import { MIRROR_ANNOTATION, SELECTED_NODE } from "@sagong/api/types";
import { podReferences } from "../authorization/node/pod-references.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { parseRequestIfValid } from "./certificate-subject-restriction.ts";
import { forbiddenLabels } from "./node-labels.ts";

const LEASE_NAMESPACE = "kube-node-lease";
const NODE_SIGNERS: readonly string[] = [
  "kubernetes.io/kube-apiserver-client-kubelet",
  "kubernetes.io/kubelet-serving",
];

/** Returns the reason why a node may not perform the write; undefined if it may. */
type Rule = (
  node: string,
  request: AdmissionRequest,
  reader: AdmissionReader,
) => Refusal | Promise<Refusal>;
type Refusal = string | undefined;

const RULES: Readonly<Record<string, Rule>> = {
  pods: podError,
  nodes: nodeError,
  persistentvolumeclaims: claimError,
  persistentvolumes: (node, { object, operation }) =>
    operation !== "update" && isOnNode(object as PersistentVolume, node) // The resource determines the type, also below.
      ? undefined
      : `node ${JSON.stringify(node)} can only create and delete volumes of its own`,
  serviceaccounts: tokenError,
  "leases.coordination.k8s.io": (node, { object: { metadata } }) => {
    if (metadata.namespace !== LEASE_NAMESPACE)
      return `can only access leases in the "${LEASE_NAMESPACE}" system namespace`;
    if (metadata.name === node) return undefined;
    return "can only access node lease with the same name as the requesting node";
  },
  "csinodes.storage.k8s.io": (node, { object: { metadata } }) =>
    metadata.name === node
      ? undefined
      : "can only access CSINode with the same name as the requesting node",
  "resourceslices.resource.k8s.io": (node, { object, operation }) =>
    operation === "update" || (object as ResourceSlice).spec.nodeName === node
      ? undefined
      : `can only ${operation} ResourceSlice with the same NodeName as the requesting node`,
  "certificatesigningrequests.certificates.k8s.io": requestError,
  "podcertificaterequests.certificates.k8s.io": podCertificateError,
};

export const NODE_RESTRICTION: AdmissionPlugin = {
  name: "NodeRestriction",
  operations: ["create", "delete", "update"],
  resources: Object.keys(RULES),
  subresources: "all",
  admit: (request, reader) => {
    const node = nodeNameOf(request.context.user);
    if (node === undefined) return request.object;
    const { name } = request.context.user;
    if (node === "")
      throw admissionForbidden(
        request,
        `could not determine node from user ${JSON.stringify(name)}`,
      );
    return admitUnlessError(
      request,
      RULES[qualifiedResource(request.kind)]?.(node, request, reader),
    );
  },
};

function admitUnlessError(
  request: AdmissionRequest,
  error: Refusal | Promise<Refusal>,
): KubeObject | Promise<KubeObject> {
  if (error instanceof Promise) return error.then((settled) => admitUnlessError(request, settled));
  if (error !== undefined) throw admissionForbidden(request, error);
  return request.object;
}

function podError(
  node: string,
  request: AdmissionRequest,
  reader: AdmissionReader,
): Refusal | Promise<Refusal> {
  const { operation, object, before, context } = request;
  const { subresource } = context;
  const key = request.addOns?.secretAnnotation;
  const who = `node ${JSON.stringify(node)}`;
  if (subresource === "eviction") return evictionError(node, request, reader);
  if (subresource !== undefined && subresource !== "status")
    return `unexpected pod subresource "${subresource}", only 'status' and 'eviction' are allowed`;
  const pod = object as Pod;
  const stored = (before ?? object) as Pod;
  const isOwn = stored.spec?.nodeName === node;
  if (operation === "create") return mirrorPodError(who, node, pod, key);
  if (operation === "delete")
    return isOwn ? undefined : `${who} can only delete pods with spec.nodeName set to itself`;
  if (subresource !== "status")
    return `unexpected operation "UPDATE", ${who} can only create and delete mirror pods`;
  if (!isOwn) return `${who} can only update pod status for pods with spec.nodeName set to itself`;
  if (!equalTrees(pod.metadata.labels ?? {}, stored.metadata.labels ?? {}))
    return `${who} cannot update labels through pod status`;
  // The annotation lets the node read a Secret.
  if (key !== undefined && pod.metadata.annotations?.[key] !== stored.metadata.annotations?.[key])
    return `${who} cannot update the annotation ${key} through pod status`;
  const [now, then] = [pod.status, stored.status];
  if (!equalTrees(now?.resourceClaimStatuses, then?.resourceClaimStatuses))
    return `${who} cannot update resource claim statues`;
  if (!equalTrees(now?.extendedResourceClaimStatus, then?.extendedResourceClaimStatus))
    return `${who} cannot update extended resource claim status`;
  return undefined;
}

async function evictionError(
  node: string,
  { key }: AdmissionRequest,
  reader: AdmissionReader,
): Promise<Refusal> {
  const pod = key && (await reader.read(PODS, key));
  if (!pod || pod.spec?.nodeName === node) return undefined; // A missing pod is reported by the eviction itself.
  return `node ${node} can only evict pods with spec.nodeName set to itself`;
}

/** Refuses mirror pods that refer to secrets, claims or similar objects: the node would get access to them. */
function mirrorPodError(who: string, node: string, pod: Pod, secretKey?: string): Refusal {
  const { annotations = {}, ownerReferences: owners = [] } = pod.metadata;
  if (annotations[MIRROR_ANNOTATION] === undefined)
    return `pod does not have "${MIRROR_ANNOTATION}" annotation, ${who} can only create mirror pods`;
  if (pod.spec?.nodeName !== node)
    return `${who} can only create pods with spec.nodeName set to itself`;
  const [owner, ...others] = owners;
  const isOwned =
    owner?.apiVersion === "v1" && owner.kind === "Node" && owner.name === node && owner.controller;
  if (!isOwned || others.length > 0)
    return `${who} can only create pods with a controller owner reference set to itself`;
  if (owner.blockOwnerDeletion)
    return `${who} must not set blockOwnerDeletion on an owner reference`;
  const { [MIRROR_ANNOTATION]: _mark, ...rest } = annotations;
  const whole = { ...pod, metadata: { ...pod.metadata, annotations: rest } };
  // The server sets the default service account for every pod, so the reference to it is allowed.
  const [used] = podReferences(whole, secretKey).filter(
    ({ resource }) => resource !== "serviceaccounts" || pod.spec?.serviceAccountName,
  );
  return used && `${who} can not create pods that reference ${used.resource}`;
}

function nodeError(node: string, { object, before, operation }: AdmissionRequest): Refusal {
  const who = `node ${JSON.stringify(node)}`;
  const { name = "", labels, ownerReferences } = object.metadata;
  if (name !== node) return `${who} is not allowed to modify node ${JSON.stringify(name)}`;
  if (operation === "delete") return undefined;
  const [now, stored] = [object as Node, before as Node | undefined];
  if (now.spec?.configSource && !equalTrees(now.spec.configSource, stored?.spec?.configSource))
    return `${who} is not allowed to update configSource to a new non-nil configSource`;
  const changed = forbiddenLabels(labels, stored?.metadata.labels).join(", ");
  if (!stored) {
    return changed === ""
      ? undefined
      : `${who} is not allowed to set the following labels: ${changed}`;
  }
  if (!equalTrees(now.spec?.taints ?? [], stored.spec?.taints ?? []))
    return `${who} is not allowed to modify taints`;
  // Otherwise the node could cause its own deletion, and register again without its taints.
  if (!equalTrees(ownerReferences ?? [], stored.metadata.ownerReferences ?? []))
    return `${who} is not allowed to modify ownerReferences`;
  return changed === "" ? undefined : `is not allowed to modify labels: ${changed}`;
}

/**
 * Checks a node's write to a claim. Sagong's nodes create volumes and bind claims to them. In the
 * claim's status, a node may write only sizes.
 */
function claimError(
  node: string,
  { operation, object, before, context: { subresource } }: AdmissionRequest,
): Refusal {
  if (operation !== "update") return "may only update PVC status";
  // The annotation lets a node read the Secret that an add-on needs for the claim, also without a pod.
  const { metadata, spec } = (before ?? object) as PersistentVolumeClaim;
  const selected = metadata.annotations?.[SELECTED_NODE];
  if (spec?.volumeName && object.metadata.annotations?.[SELECTED_NODE] !== selected)
    return `node ${JSON.stringify(node)} cannot update the annotation ${SELECTED_NODE} of a bound claim`;
  const isStatus = subresource === "status";
  if (
    equalTrees(
      protectedClaimFields(object, isStatus),
      protectedClaimFields(before ?? object, isStatus),
    )
  )
    return undefined;
  return `node ${JSON.stringify(node)} is not allowed to update fields other than ${isStatus ? "status.quantity and status.conditions" : "spec.volumeName and annotations of its binding"}`;
}

const OF_BINDING = /^(?:volume\.(?:beta\.)?kubernetes\.io|pv\.kubernetes\.io)\//;

/** The part of the claim that the node may not change. */
function protectedClaimFields(object: KubeObject, isStatus: boolean): unknown {
  const claim = object as PersistentVolumeClaim;
  const { managedFields: _m, resourceVersion: _r, annotations = {}, ...metadata } = claim.metadata;
  if (isStatus) {
    const { capacity: _c, conditions: _o, allocatedResources: _a, ...status } = claim.status ?? {};
    const { allocatedResourceStatuses: _s, ...rest } = status;
    return { ...claim, metadata: { ...metadata, annotations }, status: rest };
  }
  const kept = Object.entries(annotations).filter(([key]) => !OF_BINDING.test(key));
  const { volumeName: _v, ...spec } = claim.spec ?? {};
  return { ...claim, metadata: { ...metadata, annotations: Object.fromEntries(kept) }, spec };
}

function isOnNode({ spec }: PersistentVolume, node: string): boolean {
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const names = terms.flatMap(({ matchFields = [] }) =>
    matchFields.flatMap(({ values }) => values),
  );
  return terms.length === 1 && names.length === 1 && names[0] === node;
}

/** Nodes may only request service account tokens for their own pods. */
async function tokenError(
  node: string,
  { operation, object, key, context: { subresource } }: AdmissionRequest,
  reader: AdmissionReader,
): Promise<Refusal> {
  if (operation !== "create" || subresource !== "token") return undefined;
  const { spec } = object as unknown as TokenRequest & KubeObject; // The subresource determines the type.
  const { apiVersion, kind, name, uid } = spec.boundObjectRef ?? {};
  if (apiVersion !== "v1" || kind !== "Pod" || !name)
    return "node requested token not bound to a pod";
  if (!uid) return "node requested token with a pod binding without a uid";
  const pod = await reader.read(PODS, { namespace: key?.namespace, name });
  if (pod?.metadata.uid !== uid)
    return `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
  if (pod.spec?.nodeName !== node)
    return "node requested token bound to a pod scheduled on a different node";
  const [audience = "", ...others] = spec.audiences ?? [];
  if (others.length > 0) return "node may only request 0 or 1 audiences";
  const sources = pod.spec.volumes?.flatMap(({ projected }) => projected?.sources ?? []) ?? [];
  const isMounted = sources.some(
    ({ serviceAccountToken: token }) => token && (token.audience ?? "") === audience,
  );
  return isMounted
    ? undefined
    : `audience ${JSON.stringify(audience)} not found in pod spec volume, system:node:${node} is not authorized to request tokens for this audience`;
}

function requestError(node: string, request: AdmissionRequest): Refusal {
  const { object, operation } = request;
  if (operation === "update") return "nodes do not decide on certificates";
  if (operation === "delete") return undefined;
  const { request: text, signerName } = (object as CertificateSigningRequest).spec;
  if (!NODE_SIGNERS.includes(signerName)) return undefined;
  if (parseRequestIfValid(request, text)?.commonName === `system:node:${node}`) return undefined;
  return `can only create a node CSR with CN=system:node:${node}`;
}

/** Signers rely on this check: the request must describe a pod of the requesting node. */
async function podCertificateError(
  node: string,
  { operation, object }: AdmissionRequest,
  reader: AdmissionReader,
): Promise<Refusal> {
  if (operation !== "create") return `unexpected operation ${operation.toUpperCase()}`;
  const { spec } = object as PodCertificateRequest;
  const { namespace } = object.metadata;
  if (spec.nodeName !== node)
    return `PodCertificateRequest.Spec.NodeName=${JSON.stringify(spec.nodeName)}, which is not the requesting node "${node}"`;
  const pod = await reader.read(PODS, { namespace, name: spec.podName ?? "" });
  const which = `pod ${JSON.stringify(`${namespace}/${spec.podName}`)}`;
  if (pod?.spec?.nodeName !== node)
    return `${which} is not running on node "${node}" named in the PodCertificateRequest`;
  if (pod.metadata.annotations?.[MIRROR_ANNOTATION] !== undefined)
    return `${which} is a mirror pod`;
  const { serviceAccountName: name = "" } = pod.spec;
  const account = await reader.read(SERVICE_ACCOUNTS, { namespace, name });
  const self = await reader.read(NODES, { name: node });
  const facts = [
    ["podUID", pod.metadata.uid],
    ["serviceAccountName", name],
    ["serviceAccountUID", account?.metadata.uid],
    ["nodeUID", self?.metadata.uid],
  ] as const;
  const [field, expected = ""] = facts.find(([one, value]) => spec[one] !== value) ?? [];
  return (
    field &&
    `PodCertificateRequest for ${which} has spec.${field} ${JSON.stringify(spec[field])}, expected "${expected}"`
  );
}
