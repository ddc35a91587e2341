import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/apps/v1/namespaces/default";
const LABELS = { app: "web" };
const TEMPLATE = {
  metadata: { labels: LABELS },
  spec: { containers: [{ name: "main", image: "nginx:1" }], nodeSelector: { disk: "ssd" } },
};
const CLAIM = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const MISMATCH = "`selector` does not match template `labels`";

testKinds([
  {
    path: `${GROUP}/statefulsets`,
    object: {
      spec: {
        serviceName: "web",
        selector: { matchLabels: LABELS },
        template: {
          ...TEMPLATE,
          spec: {
            containers: [
              {
                name: "main",
                image: "nginx:1",
                // The volume comes from a claim template, so only the pods have it.
                volumeMounts: [{ name: "data", mountPath: "/data" }],
              },
            ],
          },
        },
        volumeClaimTemplates: [CLAIM],
      },
    },
    filled: {
      metadata: { generation: 1 },
      spec: {
        replicas: 1,
        podManagementPolicy: "OrderedReady",
        revisionHistoryLimit: 10,
        updateStrategy: {
          type: "RollingUpdate",
          rollingUpdate: { partition: 0, maxUnavailable: 1 },
        },
        persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
        volumeClaimTemplates: [
          {
            apiVersion: "v1",
            kind: "PersistentVolumeClaim",
            spec: { volumeMode: "Filesystem" },
            status: { phase: "Pending" },
          },
        ],
      },
      status: { replicas: 0, availableReplicas: 0 },
    },
    row: ["0/1", "main", "nginx:1"],
    refused: [
      [
        { spec: { podManagementPolicy: "Random" } },
        "spec.podManagementPolicy: Invalid value: \"Random\": must be 'OrderedReady' or 'Parallel'",
      ],
      [
        { spec: { updateStrategy: { rollingUpdate: { maxUnavailable: "0%" } } } },
        'spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: "0%": cannot be 0',
      ],
      [
        { spec: { selector: { matchLabels: { app: "other" } } } },
        `spec.template.metadata.labels: Invalid value: {"app":"web"}: ${MISMATCH}`,
      ],
      [{ metadata: { name: "a.b" } }, 'metadata.name: Invalid value: "a.b": must not contain dots'],
    ],
    fixed: [
      [
        { spec: { serviceName: "other" } },
        "spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden",
      ],
    ],
    status: { replicas: 2, readyReplicas: 1 },
  },
  {
    path: `${GROUP}/daemonsets`,
    object: { spec: { selector: { matchLabels: LABELS }, template: TEMPLATE } },
    filled: {
      metadata: { annotations: { "deprecated.daemonset.template.generation": "1" } },
      spec: {
        revisionHistoryLimit: 10,
        updateStrategy: {
          type: "RollingUpdate",
          rollingUpdate: { maxUnavailable: 1, maxSurge: 0 },
        },
      },
    },
    row: [0, 0, 0, 0, 0, "disk=ssd", "main", "nginx:1", "app=web"],
    refused: [
      [
        { spec: { updateStrategy: { rollingUpdate: { maxSurge: 1 } } } },
        "spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero",
      ],
      [
        { spec: { template: { spec: { restartPolicy: "Never" } } } },
        'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"',
      ],
    ],
    fixed: [
      [
        { spec: { selector: { matchLabels: { disk: "ssd" } } } },
        'spec.selector: Invalid value: {"matchLabels":{"app":"web","disk":"ssd"}}: field is immutable',
      ],
    ],
    status: {
      currentNumberScheduled: 1,
      desiredNumberScheduled: 1,
      numberMisscheduled: 0,
      numberReady: 1,
    },
  },
  {
    path: `${GROUP}/controllerrevisions`,
    object: {
      metadata: {
        ownerReferences: [
          { apiVersion: "apps/v1", kind: "StatefulSet", name: "web", uid: "1", controller: true },
        ],
      },
      revision: 3,
      data: { spec: {} },
    },
    row: ["statefulset.apps/web", 3],
    refused: [
      [{ data: null }, "data: Required value: data is mandatory"],
      [{ revision: -1 }, "revision: Invalid value: -1: must be greater than or equal to 0"],
    ],
    fixed: [[{ data: { spec: { a: 1 } } }, "data: Invalid value: "]],
  },
]);
