// @ts-check
/** Requests for which kube-apiserver sends warnings, also beside an error. */

const CORE = "/api/v1/namespaces/default";
const APPS = "/apis/apps/v1/namespaces/default";
const BATCH = "/apis/batch/v1/namespaces/default";
const OLD_ZONE = "failure-domain.beta.kubernetes.io/zone";
const LONG_IP = "2001:DB8:0::1";

const labels = { app: "web" };
const selector = { matchLabels: labels };
const oldZone = { matchExpressions: [{ key: OLD_ZONE, operator: "In", values: ["a"] }] };
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1500m" } } };
const items = ["a", "a/b", "ab"].map((path) => ({ key: "k", path }));
const owner = { apiVersion: "v1", kind: "Pod", name: "owner", uid: "1" };
const containers = [{ name: "main", image: "web:1" }];
const unusualPod = {
  metadata: {
    labels,
    annotations: {
      "seccomp.security.alpha.kubernetes.io/pod": "runtime/default",
      "container.seccomp.security.alpha.kubernetes.io/main": "runtime/default",
      "container.apparmor.security.beta.kubernetes.io/main": "runtime/default",
    },
  },
  spec: {
    containers,
    serviceAccountName: "web",
    terminationGracePeriodSeconds: -1,
    hostAliases: [{ ip: LONG_IP, hostnames: ["a"] }],
    dnsConfig: { nameservers: [LONG_IP] },
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: OLD_ZONE,
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: selector,
      },
    ],
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          {
            weight: 1,
            preference: { matchExpressions: [{ key: "a", operator: "In", values: ["-"] }] },
          },
        ],
      },
    },
    volumes: [
      { name: "claim", ephemeral: { volumeClaimTemplate: { spec: claim } } },
      { name: "map", configMap: { name: "m", items } },
      { name: "secret", secret: { secretName: "s", items } },
      { name: "old", storageos: { volumeName: "v" } },
      {
        name: "both",
        projected: {
          sources: [
            {},
            { secret: { name: "s", items: items.slice(1) } },
            { serviceAccountToken: { path: "a" } },
          ],
        },
      },
    ],
  },
};
const template = { metadata: { labels }, spec: { containers } };
const largeJob = {
  completionMode: "Indexed",
  completions: 100_001,
  parallelism: 10_001,
  template: { spec: { containers, restartPolicy: "Never" } },
};
/** @param {Record<string, object>} properties */
const definitionOf = (properties) => ({
  group: "example.com",
  scope: "Cluster",
  names: { plural: "formats", kind: "Format" },
  versions: [
    {
      name: "v1",
      served: true,
      storage: true,
      schema: { openAPIV3Schema: { type: "object", properties } },
    },
  ],
});
const nonsense = { type: "string", format: "nonsense" };
/** @param {string} certificate @param {string} key */
const tlsSecret = (certificate, key) => ({
  type: "kubernetes.io/tls",
  stringData: { "tls.crt": certificate, "tls.key": key },
});
const pemOf = (/** @type {string} */ type) =>
  `-----BEGIN ${type}-----\nAAAA\n-----END ${type}-----\n`;

/**
 * Each case creates an object, and then sends merge patches to it or to a subresource.
 * @type {Readonly<Record<string, readonly [path: string, object: any, ...patches: (readonly [string, object])[]]>>}
 */
const CASES = {
  pod: [
    `${CORE}/pods`,
    unusualPod,
    ["/status", { status: { podIP: LONG_IP, podIPs: [{ ip: LONG_IP }] } }],
  ],
  deployment: [
    `${APPS}/deployments`,
    { spec: { selector, template: unusualPod } },
    ["", { metadata: { labels } }],
    ["", { spec: { replicas: 2 } }],
  ],
  "stateful-set": [
    `${APPS}/statefulsets`,
    {
      spec: {
        selector,
        template,
        volumeClaimTemplates: [{ metadata: { name: "a" }, spec: claim }],
      },
    },
    ["", { spec: { replicas: 2 } }],
  ],
  job: [`${BATCH}/jobs`, { spec: largeJob }],
  "cron-job": [
    `${BATCH}/cronjobs`,
    { spec: { schedule: "@daily", jobTemplate: { spec: largeJob } } },
  ],
  claim: [
    `${CORE}/persistentvolumeclaims`,
    { metadata: { annotations: { "volume.beta.kubernetes.io/storage-class": "a" } }, spec: claim },
  ],
  volume: [
    "/api/v1/persistentvolumes",
    {
      metadata: {
        annotations: {
          "volume.beta.kubernetes.io/storage-class": "a",
          "volume.beta.kubernetes.io/mount-options": "ro",
        },
      },
      spec: {
        accessModes: ["ReadWriteOnce"],
        capacity: { storage: "1Gi" },
        nfs: { server: "files.example", path: "/" },
        nodeAffinity: { required: { nodeSelectorTerms: [oldZone] } },
      },
    },
  ],
  service: [
    `${CORE}/services`,
    {
      metadata: { annotations: { "service.kubernetes.io/topology-aware-hints": "auto" } },
      spec: {
        type: "LoadBalancer",
        allocateLoadBalancerNodePorts: false,
        ports: [{ port: 80 }],
        loadBalancerIP: LONG_IP,
        loadBalancerSourceRanges: ["2001:DB8::/64"],
      },
    },
    ["/status", { status: { loadBalancer: { ingress: [{ ip: LONG_IP }] } } }],
  ],
  "endpoint-slice": [
    "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
    { addressType: "FQDN", endpoints: [{ addresses: ["a.example"] }] },
  ],
  endpoints: [`${CORE}/endpoints`, { subsets: [{ addresses: [{ ip: LONG_IP }] }] }],
  node: ["/api/v1/nodes", { spec: { externalID: "a", podCIDRs: ["2001:DB8::/64"] } }],
  account: [
    `${CORE}/serviceaccounts`,
    { metadata: { annotations: { "kubernetes.io/enforce-mountable-secrets": "true" } } },
    ["", { metadata: { labels } }],
  ],
  "runtime-class": [
    "/apis/node.k8s.io/v1/runtimeclasses",
    { handler: "a", scheduling: { nodeSelector: { [OLD_ZONE]: "a" } } },
  ],
  "tls-secret": [
    `${CORE}/secrets`,
    tlsSecret("", ""),
    ["", tlsSecret(pemOf("PRIVATE KEY"), pemOf("CERTIFICATE"))],
    ["", tlsSecret(pemOf("CERTIFICATE"), "text")],
    ["", tlsSecret(pemOf("CERTIFICATE"), pemOf("CERTIFICATE"))],
  ],
  "formats.example.com": [
    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
    { spec: definitionOf({ a: nonsense, b: { type: "string", format: "date-time" } }) },
    [
      "",
      {
        spec: definitionOf({
          a: nonsense,
          b: { type: "array", items: { ...nonsense, format: "deep" } },
        }),
      },
    ],
  ],
  owners: [
    `${CORE}/configmaps`,
    { metadata: { ownerReferences: [owner, owner] } },
    ["", { metadata: { ownerReferences: [owner, owner] } }],
    ["", { unknown: 1, data: { "not a key": "" } }],
  ],
  invalid: [`${CORE}/configmaps`, { unknown: 1, data: { "not a key": "" } }],
  // The name belongs to the case `claim`.
  "claim again": [`${CORE}/persistentvolumeclaims`, { spec: claim }],
};

/**
 * Returns the status code and the sorted warnings of each request.
 * @param {import("../validation/ask-server.mjs").RunningServer} server
 */
export async function askForWarnings(server) {
  /** @type {Record<string, string[]>} */
  const answers = {};
  for (const [title, [path, object, ...patches]] of Object.entries(CASES)) {
    const [name] = title.split(" ");
    const named = { ...object, metadata: { ...object.metadata, name } };
    const results = [await server.send("POST", path, "application/json", named)];
    for (const [part, patch] of patches)
      results.push(
        await server.send("PATCH", `${path}/${name}${part}`, "application/merge-patch+json", patch),
      );
    for (const [i, { status, warnings }] of results.entries()) {
      const texts = warnings.map((header) => String(JSON.parse(header.slice("299 - ".length))));
      answers[`${title} ${i + 1}`] = [String(status), ...texts.toSorted()];
    }
  }
  return answers;
}
