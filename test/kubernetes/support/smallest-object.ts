/** The least that the API server accepts of each kind. A kind without a row needs only a name. */
import { apiVersionOf, type KubeObject, type Resource } from "@sagong/api";
import { NODE_REQUEST } from "@sagong/fixtures/certificate-requests";
import { GO_AUTHORITY, POD_REQUEST } from "@sagong/fixtures/pod-certificates";

/** `text` goes into the kind's free text, if it has one. */
export function smallestObject(resource: Resource, text: string): KubeObject {
  const { kind, group, version, namespaced } = resource;
  const name = `a-${group.split(".")[0] || "core"}-${version}`;
  const { metadata, ...fields }: Partial<KubeObject> =
    fieldsByKind(resource, name, text)[kind] ?? {};
  return {
    apiVersion: apiVersionOf(resource),
    kind,
    metadata: { name, ...(namespaced && { namespace: "default" }), ...metadata },
    ...fields,
  };
}

function fieldsByKind(
  { group, version }: Resource,
  name: string,
  text: string,
): Record<string, object> {
  const containers = [{ name: "a", image: "a", args: [text], env: [{ name: "A", value: text }] }];
  const template = { metadata: { labels: { name } }, spec: { containers } };
  const workload = { spec: { selector: { matchLabels: { name } }, template } };
  const job = {
    spec: { suspend: true, template: { spec: { containers, restartPolicy: "Never" } } },
  };
  const storage = { storage: "1Gi" };
  const accessModes = ["ReadWriteOnce"];
  const binding = { roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name } };
  const regarding = { kind: "Pod", namespace: "default", name: "gone" };
  const event = {
    eventTime: "2025-01-01T00:00:00.000000Z",
    reportingInstance: "a",
    action: "A",
    reason: "A",
    type: "Warning",
  };
  const matchConstraints = {
    resourceRules: [
      { apiGroups: ["none.test"], apiVersions: ["v1"], resources: ["a"], operations: ["CREATE"] },
    ],
  };
  const number = Buffer.from(version).reduce((sum, one) => sum + one, 0) % 250;
  const route = { spec: { hostnames: ["a.test"], rules: [{ backendRefs: [{ name, port: 80 }] }] } };
  const portRoute = { spec: { rules: route.spec.rules } };
  const driver = "a.test";
  const snapshotClass = { driver, deletionPolicy: "Retain" };
  return {
    APIService: {
      metadata: { name: "v1.local.test" },
      spec: { group: "local.test", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 },
    },
    BackendTLSPolicy: {
      spec: {
        targetRefs: [{ group: "", kind: "Service", name }],
        validation: { hostname: "a.test", wellKnownCACertificates: "System" },
      },
    },
    CertificateSigningRequest: {
      spec: { request: NODE_REQUEST, signerName: "a.test/a", usages: ["client auth"] },
    },
    ClusterRoleBinding: binding,
    ClusterTrustBundle: { spec: { trustBundle: GO_AUTHORITY } },
    ConfigMap: { data: { a: text } },
    ControllerRevision: { revision: 1, data: { a: text } },
    CronJob: { spec: { schedule: "0 0 1 1 *", jobTemplate: job } },
    CSIStorageCapacity: { storageClassName: name },
    CustomResourceDefinition: {
      metadata: { name: "things.a.test" },
      spec: {
        group: "a.test",
        scope: "Cluster",
        names: { plural: "things", kind: "Thing" },
        versions: [
          {
            name: "v1",
            served: true,
            storage: true,
            schema: { openAPIV3Schema: { type: "object", description: text } },
          },
        ],
      },
    },
    DaemonSet: workload,
    Deployment: workload,
    DeviceTaintRule: { spec: { taint: { key: "a", effect: "NoSchedule" } } },
    EndpointSlice: { addressType: "IPv4" },
    Event: group
      ? { ...event, regarding, reportingController: "a.test/a", note: text }
      : { involvedObject: regarding, message: text },
    FlowSchema: { spec: { priorityLevelConfiguration: { name } } },
    Gateway: {
      spec: { gatewayClassName: name, listeners: [{ name: "a", port: 80, protocol: "HTTP" }] },
    },
    GatewayClass: { spec: { controllerName: "a.test/a" } },
    GRPCRoute: route,
    HorizontalPodAutoscaler: {
      spec: { maxReplicas: 1, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name } },
    },
    HTTPRoute: route,
    Ingress: { spec: { defaultBackend: { service: { name, port: { number: 80 } } } } },
    IngressClass: { spec: { controller: "a.test/a" } },
    IPAddress: {
      metadata: { name: `192.0.2.${number}` },
      spec: { parentRef: { resource: "things", group: "a.test", name } },
    },
    Job: job,
    LeaseCandidate: {
      spec: {
        leaseName: name,
        binaryVersion: "1.0.0",
        emulationVersion: "1.0.0",
        strategy: "OldestEmulationVersion",
      },
    },
    MutatingAdmissionPolicy: {
      spec: {
        matchConstraints,
        reinvocationPolicy: "Never",
        mutations: [{ patchType: "JSONPatch", jsonPatch: { expression: "[]" } }],
      },
    },
    MutatingAdmissionPolicyBinding: { spec: { policyName: name } },
    PersistentVolume: { spec: { accessModes, capacity: storage, hostPath: { path: "/a" } } },
    PersistentVolumeClaim: {
      spec: { accessModes, storageClassName: name, resources: { requests: storage } },
    },
    Pod: { spec: { containers } },
    PodCertificateRequest: { spec: POD_REQUEST },
    PodTemplate: { template },
    PriorityClass: { value: 1, description: text },
    PriorityLevelConfiguration: {
      spec: { type: "Limited", limited: { limitResponse: { type: "Reject" } } },
    },
    ReferenceGrant: {
      spec: {
        from: [{ group: "", kind: "Pod", namespace: "a" }],
        to: [{ group: "", kind: "Service" }],
      },
    },
    ReplicaSet: workload,
    ReplicationController: { spec: { template } },
    ResourceClaimTemplate: { spec: { spec: {} } },
    ResourceSlice: {
      spec: { driver, allNodes: true, pool: { name, generation: 1, resourceSliceCount: 1 } },
    },
    RoleBinding: binding,
    RuntimeClass: { handler: "a" },
    Secret: { stringData: { a: text } },
    Service: { spec: { ports: [{ port: 80 }] } },
    ServiceCIDR: { spec: { cidrs: [`10.250.${number}.0/24`] } },
    StatefulSet: workload,
    StorageClass: { provisioner: driver, parameters: { a: text } },
    StorageVersionMigration: { spec: { resource: { group: "none.test", resource: "things" } } },
    TCPRoute: portRoute,
    TLSRoute: route,
    UDPRoute: portRoute,
    ValidatingAdmissionPolicy: {
      spec: { matchConstraints, validations: [{ expression: "true" }] },
    },
    ValidatingAdmissionPolicyBinding: { spec: { policyName: name, validationActions: ["Warn"] } },
    VolumeAttachment: {
      spec: { attacher: driver, nodeName: "a", source: { persistentVolumeName: name } },
    },
    VolumeAttributesClass: { driverName: driver, parameters: { a: "a" } },
    VolumeSnapshot: { spec: { source: { persistentVolumeClaimName: name } } },
    VolumeSnapshotClass: snapshotClass,
    VolumeSnapshotContent: {
      spec: {
        ...snapshotClass,
        source: { snapshotHandle: "a" },
        volumeSnapshotRef: { name, namespace: "default" },
      },
    },
  };
}
