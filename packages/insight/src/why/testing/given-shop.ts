/** A small healthy cluster in which tests replace single objects: an ingress, an app, a database. */
import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  ENDPOINT_SLICES,
  INGRESS_CLASSES,
  INGRESSES,
  type KubeObject,
  NETWORK_POLICIES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  REPLICA_SETS,
  SECRETS,
  SERVICES,
} from "@sagong/api";
import type { CertificateDetails } from "../facts.ts";
import type { PastChange } from "../questions.ts";
import { NODE, object, READY } from "./given-objects.ts";
import { type GivenCluster, NOW } from "./why-of.ts";

const DAY_MS = 86_400_000;
const IPS: Readonly<Record<string, string>> = { web: "10.1.0.1", db: "10.1.0.2" };

function ownedBy(kind: string, name: string): object {
  return { ownerReferences: [{ kind, name, uid: `uid-of-${name}`, controller: true }] };
}

/** A deployment with one pod. `spec` is that of the pod. */
export function workload(name: string, spec: object, status: object = READY): KubeObject[] {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "main" }], ...spec } };
  const available = status === READY ? 1 : 0;
  return [
    object(DEPLOYMENTS, name, {
      spec: { replicas: 1, template },
      status: {
        replicas: 1,
        updatedReplicas: 1,
        readyReplicas: available,
        availableReplicas: available,
      },
    }),
    object(REPLICA_SETS, `${name}-1`, {
      metadata: ownedBy("Deployment", name),
      spec: { replicas: 1, template },
    }),
    object(PODS, `${name}-1-x`, {
      metadata: { labels, ...ownedBy("ReplicaSet", `${name}-1`) },
      spec: { ...template.spec, nodeName: "a" },
      status: { ...status, podIPs: [{ ip: IPS[name] ?? "10.1.0.9" }] },
    }),
  ];
}

export function service(name: string, port: number, spec: object = {}): KubeObject {
  const ports = [{ port, targetPort: 8080 }];
  return object(SERVICES, name, { spec: { selector: { app: name }, ports, ...spec } });
}

export function policy(name: string, app: string, spec: object): KubeObject {
  return object(NETWORK_POLICIES, name, {
    spec: { podSelector: { matchLabels: { app } }, ...spec },
  });
}

export function configMap(data: Readonly<Record<string, string>>): KubeObject {
  return { ...object(CONFIG_MAPS, "settings"), data } as KubeObject; // A config map has this field.
}

/** A TLS secret. Its data are the details that `inspectCertificate` of the shop returns. */
export function certificate(details: Partial<CertificateDetails> = {}): KubeObject {
  const nowMs = Date.parse(NOW);
  const valid = { notBeforeMs: nowMs - DAY_MS, notAfterMs: nowMs + 30 * DAY_MS };
  const all = { hosts: ["*.example.com"], hasMatchingKey: true, ...valid, ...details };
  const data = { "tls.crt": JSON.stringify(all), "tls.key": "key" };
  return { ...object(SECRETS, "tls"), data } as KubeObject; // A secret has this field.
}

/** The endpoint of a program of the control plane on a node. */
export function systemEndpoint(name: string, nodeName: string, protocol = "TCP"): KubeObject {
  const metadata = { namespace: "kube-system", labels: { "kubernetes.io/service-name": name } };
  const endpoints = [{ addresses: ["192.0.2.1"], nodeName }];
  const slice = { endpoints, ports: [{ port: 53, protocol }] };
  return { ...object(ENDPOINT_SLICES, name, { metadata }), ...slice };
}

export function pastChange(more: Partial<PastChange>): PastChange {
  const ms = Date.parse(NOW) - 300_000;
  return { revision: 7, ms, author: "ann", what: "changed", fields: [], ...more };
}

export const WEB_SPEC: object = {
  containers: [{ name: "main", envFrom: [{ configMapRef: { name: "settings" } }] }],
};
export const DB_SPEC: object = {
  volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
};

const BACKEND = { service: { name: "web", port: { number: 80 } } };
const SHOP: readonly KubeObject[] = [
  NODE,
  object(INGRESS_CLASSES, "sagong", { spec: { controller: "sagong.dev/ingress" } }),
  object(INGRESSES, "shop", {
    spec: {
      ingressClassName: "sagong",
      tls: [{ hosts: ["shop.example.com"], secretName: "tls" }],
      rules: [{ host: "shop.example.com", http: { paths: [{ path: "/api", backend: BACKEND }] } }],
    },
    status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
  }),
  certificate(),
  systemEndpoint("sagong-ingress", "b"),
  systemEndpoint("kube-dns", "b", "UDP"),
  configMap({ DB_URL: "postgres://app:secret@db:5432/shop" }),
  object(PERSISTENT_VOLUME_CLAIMS, "data", { status: { phase: "Bound" } }),
  ...workload("web", WEB_SPEC),
  ...workload("db", DB_SPEC),
  service("web", 80),
  service("db", 5432),
];

export interface ShopChanges extends Partial<GivenCluster> {
  /** Objects to remove, such as `Secret/tls`. Those in `objects` are added or replaced. */
  readonly without?: readonly string[];
}

export function shop({ objects = [], without = [], ...rest }: ShopChanges = {}): GivenCluster {
  const idOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;
  const byId = new Map([...SHOP, ...objects].map((one) => [idOf(one), one]));
  return {
    objects: [...byId.values()].filter((one) => !without.includes(idOf(one))),
    listeners: [{ protocol: "TCP", address: "0.0.0.0", port: 8080 }],
    inspectCertificate: (cert) => JSON.parse(cert) as CertificateDetails, // See `certificate`.
    ...rest,
  };
}
