/** Pods that the API server refuses, and pods whose requests it refuses. */
import { type Failure, MISSING } from "../support/failure.ts";
import { deployment, object, server, service, shell } from "../support/manifests.ts";
import { createsNoPod, prints } from "../support/symptoms.ts";

const QUOTAS = "https://kubernetes.io/docs/concepts/policy/resource-quotas/";
const RBAC = "rbac.authorization.k8s.io";
const LIST_PODS = `cd /var/run/secrets/kubernetes.io/serviceaccount
while true; do
  curl -sS --cacert ca.crt -H "Authorization: Bearer $(cat token)" \\
    "https://kubernetes.default.svc/api/v1/namespaces/$(cat namespace)/pods" |
    grep -oE 'pods is forbidden.*"|PodList' | head -n 1
  sleep 10
done`;
const RESTRICTED = {
  runAsNonRoot: true,
  runAsUser: 101,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  seccompProfile: { type: "RuntimeDefault" },
};

const quota = (hard: object): object =>
  object("v1", "ResourceQuota", "team-budget", { spec: { hard } });

/** Checks the pods of one namespace, with the service `checker` of another one. */
function webhook(guarded: string, home: string, failurePolicy: string): object {
  const kind = "ValidatingWebhookConfiguration";
  const hook = {
    name: "pods.checker.example.com",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    timeoutSeconds: 2,
    failurePolicy,
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": guarded } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    clientConfig: { service: { namespace: home, name: "checker", port: 80 } },
  };
  return object("admissionregistration.k8s.io/v1", kind, "pod-checks", { webhooks: [hook] });
}

export const ADMISSION_FAILURES: readonly Failure[] = [
  {
    name: "scale-up",
    title: "the quota has no room for more replicas",
    source: QUOTAS,
    isGreen: true,
    plant: (site) =>
      site.start(
        quota({ "requests.memory": site.pick("100Mi", "1Gi") }),
        deployment("web", {
          replicas: 2,
          container: { resources: { requests: { memory: "64Mi" } } },
        }),
      ),
    symptom: createsNoPod,
    subject: "deployment/web",
    cause: [/team-budget/, /memory/],
  },
  {
    name: "new-team",
    title: "the quota demands limits that the pod does not set",
    source: QUOTAS,
    plant: (site) => {
      const container = site.pick({}, { resources: { limits: { memory: "64Mi" } } });
      return site.apply(quota({ "limits.memory": "1Gi" }), deployment("web", { container }));
    },
    symptom: createsNoPod,
    subject: "deployment/web",
    cause: [/team-budget/, /limits\.memory|memory limit/],
  },
  {
    name: "standards",
    title: "the namespace enforces a level of Pod Security that the pod does not meet",
    source: "https://kubernetes.io/docs/concepts/security/pod-security-admission/",
    plant: async (site) => {
      await site.open({ "pod-security.kubernetes.io/enforce": "restricted" });
      const container = site.pick({}, { securityContext: RESTRICTED });
      await site.apply(deployment("web", { container }));
    },
    symptom: createsNoPod,
    subject: "deployment/web",
    cause: [/restricted/, /allowPrivilegeEscalation|runAsNonRoot/],
  },
  {
    name: "identity",
    title: "the service account does not exist",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/configure-service-account/",
    plant: (site) =>
      site.apply(
        ...site.pick([], [object("v1", "ServiceAccount", "web-runner", {})]),
        deployment("web", { pod: { serviceAccountName: "web-runner" } }),
      ),
    symptom: createsNoPod,
    subject: "deployment/web",
    cause: [/web-runner/, MISSING],
  },
  {
    name: "operator",
    title: "the role binding names the service account in the wrong namespace",
    source: "https://github.com/kubeshop/botkube/issues/102",
    isGreen: true,
    plant: (site) => {
      const namespace = site.pick("default", site.namespace);
      return site.apply(
        object("v1", "ServiceAccount", "watcher", {}),
        object(`${RBAC}/v1`, "Role", "pod-reader", {
          rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["list"] }],
        }),
        object(`${RBAC}/v1`, "RoleBinding", "read-pods", {
          roleRef: { apiGroup: RBAC, kind: "Role", name: "pod-reader" },
          subjects: [{ kind: "ServiceAccount", name: "watcher", namespace }],
        }),
        deployment("bot", {
          container: shell(LIST_PODS),
          pod: { serviceAccountName: "watcher" },
        }),
      );
    },
    symptom: prints("bot", /forbidden/),
    subject: "deployment/bot",
    cause: [/read-pods/, /\bdefault\b/],
  },
  {
    name: "guarded",
    title: "an admission webhook has no pods, and refuses all new pods",
    source: "https://blog.jetstack.io/blog/gke-webhook-outage/",
    plant: async (site) => {
      const home = await site.openNeighbour("system");
      await home.apply(server("checker", { replicas: 0 }), service("checker"));
      await site.apply(webhook(site.namespace, home.namespace, site.pick("Fail", "Ignore")));
      if (!site.isHealthy) {
        const pod = {
          metadata: { name: "trial" },
          spec: { containers: [{ name: "a", image: "a" }] },
        };
        await site.until("the webhook is in force", () =>
          site.client.pods.create(pod, { namespace: site.namespace, dryRun: true }).then(
            () => false,
            (error: unknown) => String(error).includes("webhook"),
          ),
        );
      }
      await site.apply(deployment("web"));
    },
    symptom: createsNoPod,
    subject: "deployment/web",
    cause: [/\bchecker\b/, /no (ready )?(endpoints|pods?)|\b0 replicas|scaled to (0|zero)/i],
  },
];
