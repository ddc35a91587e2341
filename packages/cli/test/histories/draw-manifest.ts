/**
 * Draws manifests. The values come from small sets, so two manifests of a kind look like an edit.
 * Fields are often missing, empty or `null`, as in files from templates.
 */
import type { KubeObject } from "@sagong/api";
import { type Random, randomBelow } from "@sagong/base";
import { pick } from "../../../../test/support/pick.ts";

type Fields = Record<string, unknown>;

export const KINDS = [
  { apiVersion: "v1", kind: "ConfigMap", resource: "configmaps" },
  { apiVersion: "v1", kind: "Secret", resource: "secrets" },
  { apiVersion: "v1", kind: "Service", resource: "services" },
  { apiVersion: "apps/v1", kind: "Deployment", resource: "deployments" },
  { apiVersion: "policy/v1", kind: "PodDisruptionBudget", resource: "poddisruptionbudgets" },
  { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", resource: "clusterroles" },
  { apiVersion: "example.com/v1", kind: "Widget", resource: "widgets" },
] as const;
export type DrawnKind = (typeof KINDS)[number];

export const WIDGETS = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        },
      },
    ],
  },
};

export function drawManifest(random: Random, type: DrawnKind, name: string): KubeObject {
  const draw = new Draw(random);
  const metadata = {
    name,
    namespace: draw.one(undefined, undefined, "default", "", null),
    labels: draw.maybe(draw.map("x", "y", "")),
    annotations: draw.maybe(draw.map("x", "<a> & é\u2028", "two\nlines\n", null)),
    finalizers: draw.rarely(draw.some("example.com/a", "example.com/b", "example.com/c")),
    creationTimestamp: draw.rarely(null),
  };
  const { apiVersion, kind } = type;
  return { apiVersion, kind, metadata, ...BODIES[kind](draw) } as KubeObject; // Nulls are wanted.
}

const BODIES: Record<DrawnKind["kind"], (draw: Draw) => Fields> = {
  ConfigMap: (draw) => ({
    data: draw.maybe(draw.map("1", "yes", "two\nlines", "")),
    immutable: draw.rarely(draw.one(true, false)),
    unknown: draw.rarely(draw.one(1, null)),
  }),
  Secret: (draw) => ({
    type: draw.maybe(draw.one("Opaque", "Opaque", "Opaque", "example.com/other")),
    data: draw.map("eA==", "eQ=="),
    stringData: draw.maybe(draw.map("x", "z")),
  }),
  Service: (draw) => ({
    spec: {
      clusterIP: "None",
      selector: draw.maybe(draw.map("x", "y")),
      ports: draw.maybe(
        draw.some(80, 443, 53).map((port) => ({
          port,
          name: `port-${port}`,
          targetPort: draw.maybe(draw.one<unknown>(8080, "http")),
          protocol: draw.maybe("TCP"),
        })),
      ),
    },
    status: draw.rarely({ loadBalancer: {} }),
  }),
  Deployment: (draw) => ({
    spec: {
      replicas: draw.maybe(draw.one(0, 1, 2, 3, 4, 5, -1)),
      selector: { matchLabels: { app: "web" } },
      strategy: draw.maybe(
        draw.one<Fields>({}, { type: "Recreate" }, { rollingUpdate: { maxSurge: 2 } }),
      ),
      template: {
        metadata: { labels: { app: "web" }, annotations: draw.maybe(draw.map("x", null)) },
        spec: drawPodSpec(draw),
      },
    },
  }),
  PodDisruptionBudget: (draw) => ({
    spec: {
      [draw.one("minAvailable", "maxUnavailable")]: draw.one<unknown>(1, "50%"),
      selector: draw.maybe({ matchLabels: draw.maybe(draw.map("x", "y")) }),
    },
  }),
  ClusterRole: (draw) => ({
    rules: draw.maybe(
      draw.some("pods", "nodes").map((resource) => ({
        apiGroups: [""],
        resources: [resource],
        resourceNames: draw.maybe(draw.some("a")),
        verbs: ["get", ...draw.some("list", "watch")],
      })),
    ),
  }),
  Widget: (draw) => ({
    spec: draw.maybe(
      draw.map<unknown>(1.5, 2 ** 40, "x", [], [{ a: null }], draw.map(1, 2), draw.map({})),
    ),
  }),
};

function drawPodSpec(draw: Draw): Fields {
  const names = [...new Set([...draw.some("web", "proxy", "logs"), "web"])];
  return {
    containers: names.map((name) => ({
      name,
      image: draw.one("web:1", "web:2"),
      args: draw.maybe(draw.some("-a", "-b")),
      env: draw.maybe(
        draw
          .some("A", "B", "C")
          .map((key) => ({ name: key, value: draw.maybe(draw.one("1", "")) })),
      ),
      ports: draw.rarely(draw.some(80, 443).map((containerPort) => ({ containerPort }))),
      resources: draw.maybe({ limits: draw.maybe({ cpu: draw.one<unknown>(1, 0.5, "1000m") }) }),
    })),
    volumes: draw.maybe(
      draw.some("data", "cache").map((name) => ({
        name,
        ...draw.one<Fields>({}, { emptyDir: {} }, { configMap: { name } }),
      })),
    ),
    tolerations: draw.rarely(draw.some("a", "b").map((key) => ({ key, operator: "Exists" }))),
  };
}

class Draw {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  one<T>(...values: T[]): T {
    return pick(this.#random, values);
  }

  /** A subset in a random order. */
  some<T>(...values: T[]): T[] {
    const chosen: T[] = [];
    for (const value of values.filter(() => this.one(true, true, false)))
      chosen.splice(randomBelow(this.#random, chosen.length + 1), 0, value);
    return chosen;
  }

  map<T>(...values: T[]): Fields {
    return Object.fromEntries(
      this.some("a", "b", "c").map((key) => [key, this.maybe(this.one(...values))]),
    );
  }

  maybe(value: unknown): unknown {
    return this.one(
      value,
      value,
      value,
      value,
      value,
      value,
      undefined,
      undefined,
      undefined,
      null,
    );
  }

  rarely(value: unknown): unknown {
    return randomBelow(this.#random, 8) === 0 ? value : undefined;
  }
}
