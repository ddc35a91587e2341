// @ts-check
/**
 * Sample objects whose kinds and versions every kube-apiserver since 1.20 serves. Each object has
 * fields of many types.
 */

const metadata = (/** @type {string} */ name) => ({ name, labels: { app: "web" } });
const selector = { matchLabels: { app: "web" } };
const template = {
  metadata: { labels: { app: "web" } },
  spec: {
    containers: [
      {
        name: "main",
        image: "registry.example/web:1.2.3",
        command: ["web", "--port=8080"],
        env: [
          { name: "MODE", value: "production" },
          { name: "PASSWORD", valueFrom: { secretKeyRef: { name: "web", key: "password" } } },
        ],
        ports: [{ containerPort: 8080, name: "http" }],
        resources: { requests: { cpu: "100m", memory: "64Mi" }, limits: { memory: "1Gi" } },
        readinessProbe: { httpGet: { path: "/", port: "http" }, periodSeconds: 3 },
      },
    ],
    tolerations: [{ key: "a", operator: "Exists", effect: "NoExecute", tolerationSeconds: 30 }],
  },
};
const claim = {
  accessModes: ["ReadWriteOnce"],
  storageClassName: "slow",
  resources: { requests: { storage: "1Gi" } },
};

/**
 * @typedef {{ path: string, object: Readonly<Record<string, unknown>> }} StoredObject `path`: of
 * the collection
 */

/** @param {string} namespace @returns {readonly StoredObject[]} */
export function storedObjects(namespace) {
  const core = `/api/v1/namespaces/${namespace}`;
  const apps = `/apis/apps/v1/namespaces/${namespace}`;
  const networking = `/apis/networking.k8s.io/v1/namespaces/${namespace}`;
  const access = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`;
  const once = { ...template, spec: { ...template.spec, restartPolicy: "Never" } };
  const group = `${namespace}.example`;
  return [
    {
      path: `${core}/configmaps`,
      object: {
        metadata: { name: "web", annotations: { note: 'two\nlines, "quoted", 사공' } },
        data: { a: "1" },
        binaryData: { b: "AAEC/w==" },
      },
    },
    {
      path: `${core}/secrets`,
      object: { metadata: metadata("web"), data: { password: "czNjcmV0" } },
    },
    { path: `${core}/serviceaccounts`, object: { metadata: metadata("web") } },
    {
      path: `${core}/services`,
      object: {
        metadata: metadata("web"),
        spec: { selector: selector.matchLabels, ports: [{ port: 80, targetPort: "http" }] },
      },
    },
    { path: `${core}/persistentvolumeclaims`, object: { metadata: metadata("web"), spec: claim } },
    {
      path: `${apps}/deployments`,
      object: {
        metadata: metadata("web"),
        spec: {
          replicas: 0,
          selector,
          template,
          strategy: { rollingUpdate: { maxSurge: "25%", maxUnavailable: 1 } },
        },
      },
    },
    {
      path: `${apps}/statefulsets`,
      object: {
        metadata: metadata("web"),
        spec: {
          serviceName: "web",
          selector,
          template,
          volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
        },
      },
    },
    {
      path: `${apps}/daemonsets`,
      object: { metadata: metadata("web"), spec: { selector, template } },
    },
    {
      path: `/apis/batch/v1/namespaces/${namespace}/jobs`,
      object: { metadata: { name: "web" }, spec: { backoffLimit: 3, template: once } },
    },
    {
      path: `${core}/events`,
      object: { metadata: { name: "web" }, involvedObject: { namespace }, reason: "Started" },
    },
    {
      path: `/apis/events.k8s.io/v1/namespaces/${namespace}/events`,
      object: {
        metadata: { name: "new" },
        eventTime: "2026-01-01T00:00:00.000000Z",
        regarding: { namespace },
        reportingController: "example.com/web",
        reportingInstance: "web-1",
        action: "Start",
        reason: "Started",
        type: "Normal",
      },
    },
    {
      path: `${core}/pods`,
      object: {
        metadata: metadata("web"),
        spec: { serviceAccountName: "web", containers: [{ name: "main", image: "web:1" }] },
      },
    },
    {
      path: `${networking}/ingresses`,
      object: {
        metadata: metadata("web"),
        spec: { defaultBackend: { service: { name: "web", port: { number: 80 } } } },
      },
    },
    {
      path: `/apis/autoscaling/v1/namespaces/${namespace}/horizontalpodautoscalers`,
      object: {
        metadata: metadata("web"),
        spec: {
          maxReplicas: 4,
          targetCPUUtilizationPercentage: 70,
          scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
        },
      },
    },
    {
      path: `${networking}/networkpolicies`,
      object: { metadata: metadata("web"), spec: { podSelector: {}, policyTypes: ["Ingress"] } },
    },
    {
      path: `${access}/roles`,
      object: {
        metadata: metadata("web"),
        rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get", "list"] }],
      },
    },
    {
      path: "/apis/scheduling.k8s.io/v1/priorityclasses",
      object: { metadata: metadata(namespace), value: 100 },
    },
    {
      path: "/apis/storage.k8s.io/v1/storageclasses",
      object: { metadata: metadata(namespace), provisioner: "example/none" },
    },
    {
      path: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      object: {
        metadata: { name: `boats.${group}` },
        spec: {
          group,
          scope: "Namespaced",
          names: { plural: "boats", singular: "boat", kind: "Boat", listKind: "BoatList" },
          versions: ["v1", "v2"].map((name, i) => ({
            name,
            served: true,
            storage: i === 0,
            schema: {
              openAPIV3Schema: {
                type: "object",
                properties: {
                  spec: { type: "object", properties: { length: { type: "integer" } } },
                },
              },
            },
            additionalPrinterColumns: [
              { name: "Length", type: "integer", jsonPath: ".spec.length" },
            ],
          })),
        },
      },
    },
  ];
}
