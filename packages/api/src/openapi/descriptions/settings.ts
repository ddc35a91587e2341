/** Texts of `kubectl explain` for config maps, secrets, quotas, limits, accounts and nodes. */
import type { TypeSentences } from "./sentences.ts";

const IMMUTABLE = "Whether the data can never be changed again. Default: false.";

export const SETTINGS: TypeSentences = {
  "core.v1.ConfigMap": {
    "": "Settings as keys and values. Pods read them as environment variables or files.",
    binaryData: "Binary values, in Base64.",
    data: "Text values.",
    immutable: IMMUTABLE,
  },
  "core.v1.Secret": {
    "": "Confidential settings, such as passwords. Used like a config map.",
    data: "Values in Base64.",
    immutable: IMMUTABLE,
    stringData:
      "Values as plain text. The server moves them to data, and never returns this field.",
    type: "Type of the secret, such as kubernetes.io/tls, which defines its keys. Default: Opaque. Cannot be changed.",
  },
  "core.v1.Namespace": {
    "": "A scope for the names of objects. If it is deleted, so are all objects in it.",
  },
  "core.v1.Node": {
    "": "A machine that runs pods. Most fields are written by its agent.",
  },
  "core.v1.ServiceAccount": {
    "": "An identity for pods at the API server.",
    automountServiceAccountToken: "Whether pods get a token of this account. Default: true.",
    imagePullSecrets: "Secrets with the credentials for pulling the images of the account's pods.",
    secrets: "Secrets that the account's pods may use.",
  },
  "core.v1.ResourceQuota": {
    "": "Limits for the total resources of a namespace.",
    spec: "The limits.",
    status: "The limits and the current usage, written by the controller.",
  },
  "core.v1.ResourceQuotaSpec": {
    hard: "Limit for each resource, such as requests.cpu, limits.memory, pods or count/deployments.apps.",
    scopeSelector: "Conditions that select the counted objects. All of them must be true.",
    scopes:
      "Scopes that select the counted objects, such as BestEffort or Terminating. An object must match all of them.",
  },
  "core.v1.LimitRange": {
    "": "Limits and defaults for the resources of each pod, container or claim in a namespace.",
    spec: "The limits.",
  },
  "core.v1.LimitRangeItem": {
    default: "Limits for containers that specify none.",
    defaultRequest: "Requests for containers that specify none.",
    max: "Maximum limit.",
    maxLimitRequestRatio: "Maximum ratio of limit to request.",
    min: "Minimum request.",
    type: "Container, Pod or PersistentVolumeClaim.",
  },
  "core.v1.NodeSpec": {
    podCIDR: "Address range for the node's pods.",
    podCIDRs: "Address ranges for the node's pods, one per IP family.",
    providerID: "ID of the machine at its cloud provider.",
    taints: "Taints. Pods without a matching toleration do not run on this node.",
    unschedulable: "Whether the node gets no new pods. Set by kubectl cordon.",
  },
  "core.v1.Taint": {
    effect:
      "NoSchedule: no new pods. PreferNoSchedule: new pods only if no other node is suitable. NoExecute: running pods are evicted, too.",
    key: "Key of the taint.",
    value: "Value of the taint.",
  },
  "core.v1.Event": {
    "": "A report about something that happened to an object. Deleted after an hour.",
  },
  "core.v1.PodTemplate": {
    "": "A template for pods, for use by other programs.",
  },
  "coordination.v1.Lease": {
    "": "A lock with a time limit, for example for leader election. The holder renews it regularly.",
    spec: "The holder, and the time limit.",
  },
  "coordination.v1.LeaseSpec": {
    acquireTime: "Time at which the current holder acquired the lease.",
    holderIdentity: "Identity of the current holder.",
    leaseDurationSeconds:
      "Time in seconds after the last renewal, after which another client can acquire the lease.",
    leaseTransitions: "Number of times that the holder has changed.",
    renewTime: "Time of the last renewal.",
  },
  "core.v1.ComponentStatus": {
    "": "Health of a control plane component. Deprecated: use the component's /healthz instead.",
  },
  "events.v1.Event": {
    "": "A report about something that happened to an object. Deleted after an hour.",
  },
  "apiextensions.v1.CustomResourceDefinition": {
    "": "Defines a new kind of objects.",
  },
  "apiregistration.v1.APIService": {
    "": "An API group and version, and the server that implements it.",
  },
  "flowcontrol.v1.FlowSchema": {
    "": "Assigns requests to a priority level.",
  },
  "flowcontrol.v1.PriorityLevelConfiguration": {
    "": "Number of requests of a priority level that run at the same time, and that can wait.",
  },
};
