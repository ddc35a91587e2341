// @ts-check
/**
 * Valid objects, each with fields of many types. The comparison changes them one field at a time.
 */

/**
 * @typedef {object} Sample
 * @property {string} resource name in the URL
 * @property {Readonly<Record<string, unknown>> & { apiVersion: string, kind: string, metadata: { name: string } }} object
 * @property {boolean} [isClusterWide]
 * @property {Readonly<Record<string, unknown>>} [status] for the subresource `status`
 * @property {Readonly<Record<string, unknown>>} [settled] status that the server's controllers set
 * immediately
 */

const sample = (
  /** @type {string} */ resource,
  /** @type {string} */ apiVersion,
  /** @type {string} */ kind,
  /** @type {object} */ rest,
  /** @type {Partial<Sample>} */ more = {},
) => {
  const { metadata = {}, ...others } = /** @type {{ metadata?: object }} */ (rest);
  const object = { apiVersion, kind, metadata: { name: "sample", ...metadata }, ...others };
  return { resource, object, ...more };
};
const clusterWide = { isClusterWide: true };

const labels = { a: "b" };
const selector = {
  matchLabels: labels,
  matchExpressions: [{ key: "a", operator: "In", values: ["b"] }],
};
const container = {
  name: "c",
  image: "nginx:1",
  imagePullPolicy: "IfNotPresent",
  command: ["run"],
  args: ["a"],
  workingDir: "/w",
  ports: [{ name: "http", containerPort: 80, protocol: "TCP", hostPort: 8080 }],
  env: [
    { name: "A", value: "1" },
    { name: "B", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    { name: "C", valueFrom: { configMapKeyRef: { name: "m", key: "k" } } },
    { name: "D", valueFrom: { resourceFieldRef: { resource: "limits.cpu", divisor: "1m" } } },
  ],
  envFrom: [{ prefix: "P_", configMapRef: { name: "m" } }],
  resources: { requests: { cpu: "100m", memory: "64Mi" }, limits: { cpu: "1", memory: "128Mi" } },
  volumeMounts: [{ name: "v", mountPath: "/v", subPath: "s", readOnly: true }],
  livenessProbe: {
    httpGet: { path: "/", port: 80, scheme: "HTTP", httpHeaders: [{ name: "X", value: "y" }] },
    initialDelaySeconds: 1,
    periodSeconds: 5,
    timeoutSeconds: 1,
    failureThreshold: 3,
    successThreshold: 1,
  },
  readinessProbe: { tcpSocket: { port: "http" } },
  startupProbe: { exec: { command: ["t"] } },
  lifecycle: { preStop: { exec: { command: ["t"] } } },
  securityContext: { runAsUser: 1, capabilities: { add: ["NET_ADMIN"] }, privileged: false },
  terminationMessagePolicy: "File",
  terminationMessagePath: "/t",
};
const nodeTerm = { matchExpressions: [{ key: "k", operator: "In", values: ["v"] }] };
const podTerm = { labelSelector: { matchLabels: labels }, topologyKey: "kubernetes.io/hostname" };
const podSpec = {
  serviceAccountName: "default",
  restartPolicy: "Always",
  terminationGracePeriodSeconds: 5,
  dnsPolicy: "ClusterFirst",
  nodeSelector: labels,
  hostname: "h",
  subdomain: "s",
  containers: [container],
  initContainers: [{ name: "i", image: "x" }],
  volumes: [
    { name: "v", configMap: { name: "m", defaultMode: 420, items: [{ key: "k", path: "p" }] } },
    { name: "e", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } },
    { name: "h", hostPath: { path: "/x", type: "Directory" } },
    { name: "s", secret: { secretName: "s", items: [{ key: "k", path: "p", mode: 256 }] } },
    { name: "p", persistentVolumeClaim: { claimName: "p" } },
    {
      name: "j",
      projected: {
        sources: [
          { serviceAccountToken: { path: "t", expirationSeconds: 3600 } },
          { downwardAPI: { items: [{ path: "l", fieldRef: { fieldPath: "metadata.labels" } }] } },
        ],
      },
    },
    { name: "n", nfs: { server: "s", path: "/p" } },
  ],
  securityContext: {
    fsGroup: 1,
    runAsNonRoot: true,
    sysctls: [{ name: "net.core.somaxconn", value: "1" }],
    supplementalGroups: [1],
  },
  tolerations: [
    { key: "k", operator: "Equal", value: "v", effect: "NoExecute", tolerationSeconds: 5 },
  ],
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [nodeTerm] },
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, preference: nodeTerm }],
    },
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [podTerm],
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, podAffinityTerm: podTerm }],
    },
  },
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: "zone",
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: labels },
    },
  ],
  hostAliases: [{ ip: "1.2.3.4", hostnames: ["a.b"] }],
  dnsConfig: {
    nameservers: ["1.1.1.1"],
    searches: ["a.b"],
    options: [{ name: "ndots", value: "2" }],
  },
  readinessGates: [{ conditionType: "a.b/c" }],
  imagePullSecrets: [{ name: "s" }],
};
const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "x" }] } };
const once = { spec: { containers: [{ name: "c", image: "x" }], restartPolicy: "Never" } };
const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  volumeMode: "Filesystem",
  storageClassName: "s",
  resources: { requests: { storage: "1Gi" } },
};
const condition = {
  type: "Available",
  status: "True",
  reason: "Fine",
  message: "m",
  lastTransitionTime: "2026-01-01T00:00:00Z",
};
const target = { apiVersion: "apps/v1", kind: "Deployment", name: "d" };
const webhook = {
  name: "a.example.com",
  clientConfig: { service: { namespace: "n", name: "s", path: "/p", port: 443 } },
  rules: [
    {
      operations: ["CREATE"],
      apiGroups: [""],
      apiVersions: ["v1"],
      resources: ["pods"],
      scope: "Namespaced",
    },
  ],
  failurePolicy: "Ignore",
  matchPolicy: "Exact",
  // The selector matches nothing, so later writes are not affected.
  namespaceSelector: { matchLabels: { none: "none" } },
  objectSelector: { matchLabels: { none: "none" } },
  sideEffects: "None",
  timeoutSeconds: 1,
  admissionReviewVersions: ["v1"],
};

/** @type {readonly Sample[]} */
const CORE = [
  sample(
    "pods",
    "v1",
    "Pod",
    { metadata: { labels, annotations: { a: "b" }, finalizers: ["a.b/c"] }, spec: podSpec },
    {
      status: {
        phase: "Running",
        conditions: [{ type: "Ready", status: "True", reason: "r", message: "m" }],
        hostIP: "10.0.0.1",
        podIP: "10.0.0.2",
        podIPs: [{ ip: "10.0.0.2" }],
        nominatedNodeName: "n",
        containerStatuses: [
          { name: "c", image: "x", imageID: "i", ready: true, restartCount: 1, started: true },
        ],
      },
    },
  ),
  sample(
    "services",
    "v1",
    "Service",
    {
      spec: {
        type: "NodePort",
        selector: labels,
        ports: [
          { name: "h", port: 80, targetPort: "http", protocol: "TCP", nodePort: 30123 },
          { name: "u", port: 53, protocol: "UDP" },
        ],
        sessionAffinity: "ClientIP",
        sessionAffinityConfig: { clientIP: { timeoutSeconds: 5 } },
        externalTrafficPolicy: "Local",
        externalIPs: ["5.6.7.8"],
      },
    },
    { status: { loadBalancer: { ingress: [{ ip: "1.2.3.4", hostname: "a.b" }] } } },
  ),
  sample("configmaps", "v1", "ConfigMap", { data: { k: "v" }, binaryData: { b: "AA==" } }),
  sample("secrets", "v1", "Secret", {
    type: "kubernetes.io/basic-auth",
    data: { username: "AA==" },
    stringData: { password: "x" },
    immutable: false,
  }),
  sample("serviceaccounts", "v1", "ServiceAccount", {
    imagePullSecrets: [{ name: "x" }],
    automountServiceAccountToken: true,
  }),
  sample("endpoints", "v1", "Endpoints", {
    subsets: [
      {
        addresses: [{ ip: "10.1.2.3", hostname: "h", targetRef: { kind: "Pod", name: "x" } }],
        ports: [{ name: "p", port: 80, protocol: "TCP" }],
      },
    ],
  }),
  sample("replicationcontrollers", "v1", "ReplicationController", {
    spec: { replicas: 1, minReadySeconds: 1, selector: labels, template },
  }),
  sample("podtemplates", "v1", "PodTemplate", { template }),
  sample(
    "resourcequotas",
    "v1",
    "ResourceQuota",
    {
      spec: {
        hard: { pods: "5", "requests.cpu": "1" },
        scopes: ["NotTerminating"],
        scopeSelector: {
          matchExpressions: [{ scopeName: "PriorityClass", operator: "In", values: ["x"] }],
        },
      },
    },
    { status: { hard: { pods: "5" }, used: { pods: "1" } } },
  ),
  sample("limitranges", "v1", "LimitRange", {
    spec: {
      limits: [
        {
          type: "Container",
          max: { cpu: "2" },
          min: { cpu: "1m" },
          default: { cpu: "1" },
          defaultRequest: { cpu: "100m" },
          maxLimitRequestRatio: { cpu: "10" },
        },
      ],
    },
  }),
  sample("events", "v1", "Event", {
    involvedObject: { kind: "Pod", namespace: "default", name: "p", uid: "u", apiVersion: "v1" },
    reason: "r",
    message: "m",
    source: { component: "c", host: "h" },
    firstTimestamp: "2026-01-01T00:00:00Z",
    lastTimestamp: "2026-01-01T00:00:00Z",
    count: 1,
    type: "Normal",
  }),
  sample(
    "persistentvolumeclaims",
    "v1",
    "PersistentVolumeClaim",
    { spec: { ...claimSpec, selector } },
    { status: { phase: "Pending", accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" } } },
  ),
  sample(
    "persistentvolumes",
    "v1",
    "PersistentVolume",
    {
      spec: {
        capacity: { storage: "1Gi" },
        accessModes: ["ReadWriteOnce"],
        persistentVolumeReclaimPolicy: "Retain",
        storageClassName: "s",
        mountOptions: ["ro"],
        local: { path: "/x" },
        nodeAffinity: { required: { nodeSelectorTerms: [nodeTerm] } },
      },
    },
    { ...clusterWide, status: { phase: "Available", message: "m", reason: "r" } },
  ),
  sample(
    "nodes",
    "v1",
    "Node",
    {
      metadata: { labels },
      spec: {
        podCIDR: "10.1.0.0/24",
        podCIDRs: ["10.1.0.0/24"],
        providerID: "p",
        unschedulable: true,
        taints: [{ key: "k", value: "v", effect: "NoSchedule" }],
      },
    },
    {
      ...clusterWide,
      status: {
        capacity: { cpu: "1", memory: "1Gi" },
        allocatable: { cpu: "1" },
        conditions: [{ type: "Ready", status: "True", reason: "r", message: "m" }],
        addresses: [{ type: "InternalIP", address: "10.0.0.1" }],
      },
    },
  ),
  sample("namespaces", "v1", "Namespace", { metadata: { labels } }, clusterWide),
];

/** @type {readonly Sample[]} */
const WORKLOADS = [
  sample(
    "deployments",
    "apps/v1",
    "Deployment",
    {
      spec: {
        replicas: 2,
        selector,
        template,
        strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "25%", maxUnavailable: 1 } },
        minReadySeconds: 1,
        progressDeadlineSeconds: 60,
        revisionHistoryLimit: 3,
      },
    },
    {
      status: {
        observedGeneration: 1,
        replicas: 2,
        updatedReplicas: 2,
        readyReplicas: 1,
        availableReplicas: 1,
        unavailableReplicas: 1,
        collisionCount: 1,
        conditions: [condition],
      },
    },
  ),
  sample(
    "replicasets",
    "apps/v1",
    "ReplicaSet",
    { spec: { replicas: 2, minReadySeconds: 1, selector, template } },
    { status: { replicas: 2, fullyLabeledReplicas: 2, readyReplicas: 1, availableReplicas: 1 } },
  ),
  sample(
    "statefulsets",
    "apps/v1",
    "StatefulSet",
    {
      spec: {
        serviceName: "x",
        replicas: 2,
        selector,
        template,
        podManagementPolicy: "Parallel",
        updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 1 } },
        volumeClaimTemplates: [{ metadata: { name: "v" }, spec: claimSpec }],
      },
    },
    { status: { replicas: 2, readyReplicas: 1, currentReplicas: 1, updatedReplicas: 1 } },
  ),
  sample(
    "daemonsets",
    "apps/v1",
    "DaemonSet",
    {
      spec: {
        selector,
        template,
        updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
      },
    },
    {
      status: {
        currentNumberScheduled: 1,
        numberMisscheduled: 0,
        desiredNumberScheduled: 1,
        numberReady: 1,
      },
    },
  ),
  sample("controllerrevisions", "apps/v1", "ControllerRevision", {
    data: { spec: { a: 1 } },
    revision: 1,
  }),
  sample(
    "jobs",
    "batch/v1",
    "Job",
    {
      spec: {
        parallelism: 1,
        completions: 2,
        backoffLimit: 3,
        activeDeadlineSeconds: 5,
        template: once,
      },
    },
    { status: { active: 1, startTime: "2026-01-01T00:00:00Z" } },
  ),
  sample("cronjobs", "batch/v1", "CronJob", {
    spec: {
      schedule: "5 4 * * *",
      startingDeadlineSeconds: 5,
      concurrencyPolicy: "Forbid",
      suspend: true,
      successfulJobsHistoryLimit: 3,
      failedJobsHistoryLimit: 1,
      jobTemplate: { metadata: { labels }, spec: { parallelism: 1, template: once } },
    },
  }),
  sample(
    "horizontalpodautoscalers",
    "autoscaling/v1",
    "HorizontalPodAutoscaler",
    {
      spec: {
        minReplicas: 1,
        maxReplicas: 3,
        targetCPUUtilizationPercentage: 50,
        scaleTargetRef: target,
      },
    },
    { status: { currentReplicas: 1, desiredReplicas: 2 } },
  ),
  sample("horizontalpodautoscalers", "autoscaling/v2", "HorizontalPodAutoscaler", {
    metadata: { name: "second" },
    spec: {
      minReplicas: 1,
      maxReplicas: 3,
      scaleTargetRef: target,
      metrics: [
        {
          type: "Resource",
          resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } },
        },
        {
          type: "Pods",
          pods: { metric: { name: "m" }, target: { type: "AverageValue", averageValue: "1" } },
        },
      ],
      behavior: {
        scaleUp: {
          stabilizationWindowSeconds: 5,
          selectPolicy: "Max",
          policies: [{ type: "Pods", value: 1, periodSeconds: 5 }],
        },
      },
    },
  }),
  sample(
    "poddisruptionbudgets",
    "policy/v1",
    "PodDisruptionBudget",
    { spec: { minAvailable: "50%", selector } },
    {
      status: {
        observedGeneration: 1,
        disruptionsAllowed: 1,
        currentHealthy: 1,
        desiredHealthy: 1,
        expectedPods: 1,
      },
    },
  ),
  sample(
    "priorityclasses",
    "scheduling.k8s.io/v1",
    "PriorityClass",
    { value: 5, preemptionPolicy: "Never", globalDefault: false, description: "x" },
    clusterWide,
  ),
  sample("leases", "coordination.k8s.io/v1", "Lease", {
    spec: {
      holderIdentity: "h",
      leaseDurationSeconds: 5,
      acquireTime: "2026-01-01T00:00:00.000000Z",
      leaseTransitions: 1,
    },
  }),
];

const backend = { service: { name: "s", port: { number: 80 } } };

/** @type {readonly Sample[]} */
const NETWORK = [
  sample(
    "ingresses",
    "networking.k8s.io/v1",
    "Ingress",
    {
      spec: {
        ingressClassName: "c",
        defaultBackend: backend,
        tls: [{ hosts: ["a.b"], secretName: "s" }],
        rules: [
          { host: "a.b", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } },
          {
            host: "*.c.d",
            http: {
              paths: [
                {
                  pathType: "ImplementationSpecific",
                  backend: { service: { name: "s", port: { name: "http" } } },
                },
              ],
            },
          },
        ],
      },
    },
    { status: { loadBalancer: { ingress: [{ ip: "1.2.3.4" }] } } },
  ),
  sample(
    "ingressclasses",
    "networking.k8s.io/v1",
    "IngressClass",
    { spec: { controller: "a.b/c", parameters: { apiGroup: "a.b", kind: "K", name: "n" } } },
    clusterWide,
  ),
  sample("networkpolicies", "networking.k8s.io/v1", "NetworkPolicy", {
    spec: {
      podSelector: selector,
      policyTypes: ["Ingress", "Egress"],
      ingress: [
        {
          from: [{ podSelector: selector }, { namespaceSelector: selector }],
          ports: [{ port: 80, protocol: "TCP" }],
        },
      ],
      egress: [
        {
          to: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.1.0.0/16"] } }],
          ports: [{ port: "http" }],
        },
      ],
    },
  }),
  sample("endpointslices", "discovery.k8s.io/v1", "EndpointSlice", {
    addressType: "IPv4",
    endpoints: [{ addresses: ["10.1.2.3"], conditions: { ready: true }, hostname: "h" }],
    ports: [{ name: "p", port: 80, protocol: "TCP", appProtocol: "http" }],
  }),
];

/** @type {readonly Sample[]} */
const STORAGE = [
  sample(
    "storageclasses",
    "storage.k8s.io/v1",
    "StorageClass",
    {
      provisioner: "a.b/c",
      parameters: { a: "b" },
      reclaimPolicy: "Delete",
      volumeBindingMode: "Immediate",
      allowVolumeExpansion: true,
      allowedTopologies: [{ matchLabelExpressions: [{ key: "k", values: ["v"] }] }],
    },
    clusterWide,
  ),
  sample(
    "csidrivers",
    "storage.k8s.io/v1",
    "CSIDriver",
    {
      spec: {
        attachRequired: true,
        podInfoOnMount: true,
        volumeLifecycleModes: ["Persistent"],
        fsGroupPolicy: "File",
      },
    },
    clusterWide,
  ),
  sample(
    "csinodes",
    "storage.k8s.io/v1",
    "CSINode",
    {
      spec: {
        drivers: [{ name: "a.b", nodeID: "n", topologyKeys: ["k"], allocatable: { count: 5 } }],
      },
    },
    clusterWide,
  ),
  sample(
    "volumeattachments",
    "storage.k8s.io/v1",
    "VolumeAttachment",
    { spec: { attacher: "a.b", nodeName: "n", source: { persistentVolumeName: "v" } } },
    { ...clusterWide, status: { attached: true, attachmentMetadata: { a: "b" } } },
  ),
];

const rules = [{ apiGroups: [""], resources: ["pods"], verbs: ["get"], resourceNames: ["x"] }];
const rbac = "rbac.authorization.k8s.io";
const subjects = [
  { kind: "ServiceAccount", name: "x", namespace: "y" },
  { kind: "User", name: "u", apiGroup: rbac },
];
/** A certificate request for `CN=sample`. Its private key was not kept. */
const REQUEST = [
  "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITU1ITUNBUUF3RVRFUE1BMEdBMVVFQXd3R2My",
  "RnRjR3hsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowRApBUWNEUWdBRUdleDJTbHMyczBSdDMrOE4zWXBJWWlD",
  "SXJodlhQV0gwMmg4LzVZQmFNdmJ6VjVhVkpWS0wzVnFaCkVRZ1YxOTlKUDlUNHZ1ZjZtRE1tU3BEN2VQeUJBS0FB",
  "TUFvR0NDcUdTTTQ5QkFNQ0Ewa0FNRVlDSVFDa2FRYzIKYTlodHBlU0gzbXhnaHVsaUhNMWxxOWpVZ3cwbHZwbFQ0",
  "N3JEM3dJaEFOU0FOMFlEUHJ1UkJuaklCbXViODFaOApYdlh0ZGZSckdZdU94a3NFSjhiaAotLS0tLUVORCBDRVJU",
  "SUZJQ0FURSBSRVFVRVNULS0tLS0K",
].join("");

/** @type {readonly Sample[]} */
const ACCESS = [
  sample("roles", `${rbac}/v1`, "Role", { rules }),
  sample(
    "clusterroles",
    `${rbac}/v1`,
    "ClusterRole",
    {
      rules: [{ nonResourceURLs: ["/x/*"], verbs: ["get"] }],
      aggregationRule: { clusterRoleSelectors: [selector] },
    },
    clusterWide,
  ),
  sample("rolebindings", `${rbac}/v1`, "RoleBinding", {
    roleRef: { apiGroup: rbac, kind: "Role", name: "x" },
    subjects,
  }),
  sample(
    "clusterrolebindings",
    `${rbac}/v1`,
    "ClusterRoleBinding",
    { roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "x" }, subjects },
    clusterWide,
  ),
];

/** @type {readonly Sample[]} */
const SERVER = [
  sample(
    "certificatesigningrequests",
    "certificates.k8s.io/v1",
    "CertificateSigningRequest",
    { spec: { request: REQUEST, signerName: "a.b/c", usages: ["client auth"] } },
    {
      ...clusterWide,
      status: { conditions: [{ type: "Failed", status: "True", reason: "r", message: "m" }] },
    },
  ),
  sample(
    "validatingwebhookconfigurations",
    "admissionregistration.k8s.io/v1",
    "ValidatingWebhookConfiguration",
    { webhooks: [webhook] },
    clusterWide,
  ),
  sample(
    "mutatingwebhookconfigurations",
    "admissionregistration.k8s.io/v1",
    "MutatingWebhookConfiguration",
    { webhooks: [{ ...webhook, reinvocationPolicy: "Never" }] },
    clusterWide,
  ),
  sample(
    "apiservices",
    "apiregistration.k8s.io/v1",
    "APIService",
    {
      metadata: { name: "v1.a.example.com" },
      spec: {
        group: "a.example.com",
        version: "v1",
        groupPriorityMinimum: 100,
        versionPriority: 10,
        service: { namespace: "default", name: "none", port: 443 },
        insecureSkipTLSVerify: true,
      },
    },
    clusterWide,
  ),
  sample(
    "runtimeclasses",
    "node.k8s.io/v1",
    "RuntimeClass",
    {
      handler: "h",
      overhead: { podFixed: { memory: "64Mi" } },
      scheduling: {
        nodeSelector: labels,
        tolerations: [{ key: "k", operator: "Exists", effect: "NoSchedule" }],
      },
    },
    clusterWide,
  ),
  sample(
    "customresourcedefinitions",
    "apiextensions.k8s.io/v1",
    "CustomResourceDefinition",
    {
      metadata: { name: "foos.b.example.com" },
      spec: {
        group: "b.example.com",
        scope: "Namespaced",
        names: {
          plural: "foos",
          singular: "foo",
          kind: "Foo",
          listKind: "FooList",
          shortNames: ["fo"],
          categories: ["all"],
        },
        versions: [
          {
            name: "v1",
            served: true,
            storage: true,
            subresources: {
              status: {},
              scale: { specReplicasPath: ".spec.n", statusReplicasPath: ".status.n" },
            },
            additionalPrinterColumns: [
              { name: "A", type: "string", jsonPath: ".spec.a", priority: 1 },
            ],
            schema: {
              openAPIV3Schema: {
                type: "object",
                properties: {
                  spec: {
                    type: "object",
                    required: ["a"],
                    properties: {
                      a: { type: "string", default: "x", pattern: "^x", maxLength: 5 },
                      n: { type: "integer", minimum: 1, format: "int32" },
                      l: {
                        type: "array",
                        items: { type: "string" },
                        "x-kubernetes-list-type": "set",
                      },
                      o: { type: "object", additionalProperties: { type: "number" } },
                    },
                  },
                },
              },
            },
          },
        ],
      },
    },
    {
      ...clusterWide,
      settled: {
        acceptedNames: { plural: "foos", singular: "foo", kind: "Foo", listKind: "FooList" },
        conditions: [{ type: "Established", status: "True" }],
        storedVersions: ["v1"],
      },
    },
  ),
];

const flowControl = {
  ...clusterWide,
  status: { conditions: [{ type: "Fine", status: "True", reason: "r", message: "m" }] },
};

/** @type {readonly Sample[]} */
const FLOW_CONTROL = [
  sample(
    "flowschemas",
    "flowcontrol.apiserver.k8s.io/v1",
    "FlowSchema",
    {
      spec: {
        priorityLevelConfiguration: { name: "global-default" },
        matchingPrecedence: 9_000,
        distinguisherMethod: { type: "ByUser" },
        rules: [
          {
            subjects: [
              { kind: "User", user: { name: "u" } },
              { kind: "Group", group: { name: "g" } },
              { kind: "ServiceAccount", serviceAccount: { name: "x", namespace: "y" } },
            ],
            resourceRules: [
              { verbs: ["get"], apiGroups: [""], resources: ["pods"], namespaces: ["n"] },
              { verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true },
            ],
            nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/x/*"] }],
          },
        ],
      },
    },
    flowControl,
  ),
  sample(
    "prioritylevelconfigurations",
    "flowcontrol.apiserver.k8s.io/v1",
    "PriorityLevelConfiguration",
    {
      spec: {
        type: "Limited",
        // The field for the shares has a different name in each version, so it is left out and both
        // servers set the default.
        limited: {
          limitResponse: {
            type: "Queue",
            queuing: { queues: 16, handSize: 4, queueLengthLimit: 50 },
          },
        },
      },
    },
    flowControl,
  ),
];

export const SAMPLES = [
  ...CORE,
  ...WORKLOADS,
  ...NETWORK,
  ...STORAGE,
  ...ACCESS,
  ...SERVER,
  ...FLOW_CONTROL,
];

/** Path of the collection. */
export function pathOf(/** @type {Sample} */ { resource, object: { apiVersion }, isClusterWide }) {
  const root = apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
  return `${root}/${isClusterWide ? "" : "namespaces/default/"}${resource}`;
}
