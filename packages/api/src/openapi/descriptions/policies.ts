/** Texts of `kubectl explain` for autoscaling, disruption budgets, priorities and access control. */
import type { TypeSentences } from "./sentences.ts";

const RULES = "Permissions of the role. Rules can only allow, not deny.";
const SUBJECTS = "Users, groups and service accounts that get the role.";

export const POLICIES: TypeSentences = {
  "autoscaling.v2.HorizontalPodAutoscaler": {
    "": "Changes a workload's number of pods, so that its metrics stay close to their targets.",
    spec: "The desired state.",
    status: "Current metrics and number of pods, written by the controller.",
  },
  "autoscaling.v2.HorizontalPodAutoscalerSpec": {
    behavior: "Limits for how fast the number of pods changes.",
    maxReplicas: "Maximum number of pods.",
    metrics:
      "Metrics and their targets. The metric that needs the most pods decides. Default: 80 % CPU.",
    minReplicas:
      "Minimum number of pods. Default: 1. With 0, the last pod stops while nobody uses its Services.",
    scaleTargetRef: "The workload, for example a Deployment.",
  },
  "autoscaling.v2.MetricSpec": {
    containerResource: "CPU or memory of one container in each pod.",
    external: "Metric from outside the cluster.",
    object: "Metric of another object.",
    pods: "Metric that each pod has.",
    resource: "CPU or memory of the pods.",
    type: "Type of the metric: Resource, ContainerResource, Pods, Object or External.",
  },
  "autoscaling.v2.MetricTarget": {
    averageUtilization: "Average usage, as a percentage of the pods' requests.",
    averageValue: "Average value per pod.",
    type: "Utilization, Value or AverageValue.",
    value: "Value of the metric.",
  },
  "autoscaling.v2.HorizontalPodAutoscalerBehavior": {
    scaleDown:
      "Limits for removing pods. Default: the highest number that the last 300 seconds needed is kept.",
    scaleUp: "Limits for adding pods. Default: every 15 seconds, double the number or add 4 pods.",
  },
  "policy.v1.PodDisruptionBudget": {
    "": "Number of pods that must stay available when pods are evicted, for example by kubectl drain.",
    spec: "The limits.",
    status: "Number of pods that can be evicted now, written by the controller.",
  },
  "policy.v1.PodDisruptionBudgetSpec": {
    maxUnavailable:
      "Maximum number of unavailable pods, or a percentage. Cannot be combined with minAvailable.",
    minAvailable:
      "Minimum number of available pods, or a percentage. Cannot be combined with maxUnavailable.",
    selector: "Labels of the pods. Empty: all pods in the namespace.",
    unhealthyPodEvictionPolicy:
      "When running pods that are not ready can be evicted. IfHealthyBudget: if enough other pods are available. AlwaysAllow: always. Default: IfHealthyBudget.",
  },
  "scheduling.v1.PriorityClass": {
    "": "A priority for pods, which refer to it by name.",
    description: "Description of when to use this class.",
    globalDefault:
      "Whether the class applies to pods without a priority class. Only one class can have this.",
    preemptionPolicy:
      "PreemptLowerPriority: less important pods are removed if the node has no room. Never: the pod waits. Default: PreemptLowerPriority.",
    value: "Priority. Pods with a higher value are more important. Cannot be changed.",
  },
  "rbac.v1.Role": {
    "": "Permissions in one namespace.",
    rules: RULES,
  },
  "rbac.v1.ClusterRole": {
    "": "Permissions in all namespaces, or in the namespace of a role binding.",
    aggregationRule: "Labels of other cluster roles whose rules are included.",
    rules: RULES,
  },
  "rbac.v1.RoleBinding": {
    "": "Grants a role to users, groups and service accounts in its namespace.",
    roleRef: "The role. Cannot be changed.",
    subjects: SUBJECTS,
  },
  "rbac.v1.ClusterRoleBinding": {
    "": "Grants a cluster role to users, groups and service accounts in all namespaces.",
    roleRef: "The cluster role. Cannot be changed.",
    subjects: SUBJECTS,
  },
  "rbac.v1.PolicyRule": {
    apiGroups: 'API groups of the resources. "": the core group. *: all groups.',
    nonResourceURLs: "For cluster roles: paths that are not resources, such as /healthz.",
    resourceNames: "Names of the objects to which the rule applies. Default: all objects.",
    resources: "Resources, such as pods or pods/log. *: all resources.",
    verbs: "Verbs, such as get, list, watch, create, update, patch and delete. *: all verbs.",
  },
  "rbac.v1.Subject": {
    apiGroup: "API group of the kind. Default: the usual group of the kind.",
    kind: "User, Group or ServiceAccount.",
    name: "Name of the user, group or service account.",
    namespace: "Namespace of the service account.",
  },
  "certificates.v1.CertificateSigningRequest": {
    "": "A request for a certificate. Approve it with kubectl certificate approve.",
  },
  "certificates.v1.ClusterTrustBundle": {
    "": "CA certificates that pods can mount in a projected volume.",
  },
  "certificates.v1.PodCertificateRequest": {
    "": "A node's request for the certificate of a pod's podCertificate volume.",
  },
  "authentication.v1.SelfSubjectReview": {
    "": "Returns the user who sent the request.",
  },
  "authentication.v1.TokenReview": {
    "": "Returns the user to whom a token belongs.",
  },
  "authorization.v1.LocalSubjectAccessReview": {
    "": "Returns whether a user is allowed to do something in this namespace.",
  },
  "authorization.v1.SubjectAccessReview": {
    "": "Returns whether a user is allowed to do something.",
  },
  "authorization.v1.SelfSubjectAccessReview": {
    "": "Returns whether you are allowed to do something.",
  },
  "authorization.v1.SelfSubjectRulesReview": {
    "": "Returns everything that you are allowed to do in a namespace.",
  },
  "autoscaling.v1.HorizontalPodAutoscaler": {
    "": "Changes a workload's number of pods, so that their CPU usage stays close to a target.",
  },
  "admissionregistration.v1.MutatingWebhookConfiguration": {
    "": "Webhooks that can change objects before they are stored.",
  },
  "admissionregistration.v1.ValidatingWebhookConfiguration": {
    "": "Webhooks that can refuse objects.",
  },
  "admissionregistration.v1.MutatingAdmissionPolicy": {
    "": "Changes to objects before they are stored, written in CEL.",
    spec: "The objects and their changes.",
  },
  "admissionregistration.v1.MutatingAdmissionPolicySpec": {
    failurePolicy:
      "What happens if an expression fails. Fail: the request is refused. Ignore: the object is not changed. Default: Fail.",
    matchConditions: "CEL conditions that a request must meet.",
    matchConstraints: "Resources and operations to which the policy applies.",
    mutations: "Changes, in order.",
    paramKind: "Kind of the objects that bindings pass as parameters.",
    reinvocationPolicy:
      "Whether the policy runs again after others have changed the object: Never or IfNeeded.",
    variables: "Named CEL expressions that the other expressions can use.",
  },
  "admissionregistration.v1.MutatingAdmissionPolicyBinding": {
    "": "Applies a mutating admission policy to some objects, with parameters.",
  },
  "admissionregistration.v1.ValidatingAdmissionPolicy": {
    "": "Conditions for objects, written in CEL.",
  },
  "admissionregistration.v1.ValidatingAdmissionPolicyBinding": {
    "": "Applies an admission policy to some objects, with parameters.",
  },
};
