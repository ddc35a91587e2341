import { describe, expect, it } from "vitest";
import { withAddresses } from "../addresses.ts";
import { writeManifests } from "../manifests/workloads-to-manifests.ts";
import { parseSourceDocuments } from "../parse-source-documents.ts";
import { Remarks } from "../source/remarks.ts";
import { readMarathon } from "./read-marathon.ts";

function importMarathon(source: unknown): {
  readonly objects: Readonly<Record<string, object>>;
  readonly losses: readonly string[];
} {
  const remarks = new Remarks();
  const tree = parseSourceDocuments(JSON.stringify(source), "app.json")[0]?.tree ?? null;
  const workloads = withAddresses(readMarathon(tree, remarks));
  const files = writeManifests(workloads, remarks);
  return {
    objects: Object.fromEntries(
      files.flatMap(({ objects }) =>
        objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]),
      ),
    ),
    losses: remarks.all.filter((one) => one.isLoss).map(({ path, text }) => `${path}: ${text}`),
  };
}

const docker = (image: string) => ({ type: "DOCKER", docker: { image } });

describe("readMarathon()", () => {
  it("converts an app to a Deployment with its address, host and health checks", () => {
    const { objects, losses } = importMarathon({
      id: "/shop/basket",
      instances: 3,
      cpus: 0.5,
      mem: 256,
      args: ["--fast"],
      env: { LEVEL: "info", DB: { secret: "db" } },
      secrets: { db: { source: "/shop/db" } },
      container: {
        ...docker("basket:2"),
        portMappings: [{ containerPort: 8080, hostPort: 0, labels: { VIP_0: "/basket:80" } }],
      },
      healthChecks: [
        { protocol: "MESOS_HTTP", path: "/health", gracePeriodSeconds: 30, intervalSeconds: 5 },
      ],
      labels: { HAPROXY_0_VHOST: "basket.example", team: "shop" },
      upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0.2 },
      fetch: [{ uri: "https://example.com/x" }],
      backoffFactor: 1.15,
    });
    expect(losses).toEqual([
      "fetch: is not downloaded: put the files into the image or a ConfigMap, or use an init container",
    ]);
    const check = {
      httpGet: { path: "/health", port: 8080 },
      periodSeconds: 5,
      timeoutSeconds: 20,
    };
    expect(objects).toMatchObject({
      "Deployment/basket": {
        spec: {
          replicas: 3,
          strategy: { rollingUpdate: { maxSurge: "20%", maxUnavailable: "50%" } },
          template: {
            metadata: { labels: { app: "basket", team: "shop" } },
            spec: {
              containers: [
                {
                  image: "basket:2",
                  args: ["--fast"],
                  env: [
                    { name: "LEVEL", value: "info" },
                    { name: "DB", valueFrom: { secretKeyRef: { name: "shop-db", key: "value" } } },
                  ],
                  resources: {
                    requests: { cpu: "500m", memory: "256Mi" },
                    limits: { memory: "256Mi" },
                  },
                  readinessProbe: check,
                  livenessProbe: { ...check, initialDelaySeconds: 30 },
                },
              ],
            },
          },
        },
      },
      "Service/basket": { spec: { ports: [{ port: 80, targetPort: 8080 }] } },
      "Ingress/basket": {
        spec: {
          rules: [
            {
              host: "basket.example",
              http: { paths: [{ backend: { service: { port: { number: 80 } } } }] },
            },
          ],
        },
      },
    });
  });

  it("sets the port variables that an app references", () => {
    const { objects } = importMarathon({
      id: "web",
      cmd: "serve --port $PORT0",
      portDefinitions: [{ port: 0, name: "http" }],
    });
    expect(objects["Deployment/web"]).toMatchObject({
      spec: {
        template: {
          spec: {
            containers: [
              {
                image: "host",
                command: ["/bin/sh", "-c", "serve --port $PORT0"],
                ports: [{ containerPort: 8080 }],
                env: expect.arrayContaining([
                  { name: "PORT0", value: "8080" },
                  { name: "MARATHON_APP_ID", value: "/web" },
                ]),
              },
            ],
          },
        },
      },
    });
    expect(objects["Service/web"]).toMatchObject({
      spec: { ports: [{ name: "http", port: 8080 }] },
    });
  });

  it("names apps in groups by the shortest unique part of their IDs", () => {
    const container = docker("x");
    const { objects, losses } = importMarathon({
      id: "/prod",
      groups: [
        {
          id: "shop",
          apps: [
            { id: "web", container },
            { id: "/prod/shop/db", container },
          ],
        },
        { id: "blog", apps: [{ id: "web", container }], pods: [{ id: "p" }] },
      ],
    });
    expect(Object.keys(objects)).toEqual([
      "Deployment/shop-web",
      "Deployment/db",
      "Deployment/blog-web",
    ]);
    expect(losses).toEqual(["groups[1].pods: are not converted: only apps are supported"]);
  });

  it("converts persistent volumes per instance, and placement constraints", () => {
    const { objects, losses } = importMarathon([
      {
        id: "db",
        instances: 2,
        container: {
          ...docker("db"),
          volumes: [
            { containerPath: "data", mode: "RW", persistent: { size: 512 } },
            { containerPath: "/etc/ssl", hostPath: "/etc/ssl", mode: "RO" },
          ],
        },
        residency: { taskLostBehavior: "WAIT_FOREVER" },
        constraints: [
          ["hostname", "UNIQUE"],
          ["rack", "LIKE", "a|b"],
          ["disk", "CLUSTER", "ssd"],
          ["rack", "LIKE", "a.*"],
        ],
      },
    ]);
    expect(losses).toEqual(["[0].constraints[3]: a.* is a pattern: list the values"]);
    expect(objects["StatefulSet/db"]).toMatchObject({
      spec: {
        replicas: 2,
        volumeClaimTemplates: [
          { metadata: { name: "data" }, spec: { resources: { requests: { storage: "512Mi" } } } },
        ],
        template: {
          spec: {
            nodeSelector: { disk: "ssd" },
            affinity: {
              nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {
                  nodeSelectorTerms: [
                    { matchExpressions: [{ key: "rack", operator: "In", values: ["a", "b"] }] },
                  ],
                },
              },
              podAntiAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: [
                  { topologyKey: "kubernetes.io/hostname" },
                ],
              },
            },
            containers: [
              {
                volumeMounts: [
                  { name: "data", mountPath: "/mnt/mesos/sandbox/data" },
                  { name: "ssl", mountPath: "/etc/ssl", readOnly: true },
                ],
              },
            ],
          },
        },
      },
    });
  });

  it.each([
    [{ id: "x", instances: "many" }, 'instances is "many", expected a number'],
    [
      { id: "x", constraints: [["a", "NEAR"]] },
      'constraints[0] is "NEAR", expected UNIQUE, CLUSTER',
    ],
    [
      { id: "x", healthChecks: [{ protocol: "HTTP" }] },
      'healthChecks[0].portIndex is "0", expected',
    ],
    [[1], '[0] is "1", expected an app or a group'],
  ])("rejects %j with a clear error", (source, message) => {
    expect(() => importMarathon(source)).toThrow(message);
  });
});
