/**
 * An aggregated API from a user's point of view: it is registered by a manifest, read by kubectl,
 * and gone after its registration is deleted. The file also tests a deployment that is scaled by
 * resource metrics.
 */
import { readFileSync } from "node:fs";
import { type ExtensionServer, startExtensionServer } from "@sagong/fixtures/extension-server";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const LIMIT_MS = 60_000;
/** The autoscaler checks every 15 seconds. On a busy machine everything else takes longer. */
const SCALING_MS = 120_000;
const API = "/apis/custom.metrics.k8s.io/v1beta1";

describe.skipIf(findTool("kubectl") === undefined)("an aggregated API (kubectl)", () => {
  // Separate processes, so that the autoscaler uses the API server like any other client.
  const cluster = new LocalCluster(9_000, ["--members=1"]);
  let extension: ExtensionServer | undefined;
  let hits = "30";
  let left = [{ metadata: { name: "two", namespace: "going" } }];
  beforeAll(async () => {
    await cluster.start();
    extension = await startExtensionServer({
      serviceName: "metrics.default.svc",
      frontProxyCa: readFileSync(`${cluster.dataDir}/pki/front-proxy/ca.crt`, "utf8"),
      answers: {
        [API]: {
          kind: "APIResourceList",
          apiVersion: "v1",
          groupVersion: "custom.metrics.k8s.io/v1beta1",
          resources: [
            {
              name: "hits",
              singularName: "hit",
              namespaced: true,
              kind: "Hit",
              verbs: ["delete", "get", "list"],
            },
          ],
        },
        [`${API}/namespaces/default/hits`]: {
          kind: "HitList",
          apiVersion: "custom.metrics.k8s.io/v1beta1",
          metadata: {},
          items: [
            { kind: "Hit", apiVersion: "custom.metrics.k8s.io/v1beta1", metadata: { name: "one" } },
          ],
        },
        [`${API}/namespaces/going/hits`]: (_request, response) => {
          response.setHeader("content-type", "application/json");
          response.end(JSON.stringify({ kind: "HitList", items: left }));
        },
        [`${API}/namespaces/going/hits/two`]: (request, response) => {
          if (request.method === "DELETE") left = [];
          response.setHeader("content-type", "application/json");
          response.end(JSON.stringify({ kind: "Status", status: "Success" }));
        },
        [`${API}/namespaces/default/services/web/hits`]: (_request, response) => {
          response.setHeader("content-type", "application/json");
          const items = [{ describedObject: { name: "web" }, metricName: "hits", value: hits }];
          response.end(JSON.stringify({ kind: "MetricValueList", items }));
        },
      },
    });
  }, LIMIT_MS * 2);
  afterAll(async () => {
    await extension?.close();
    await cluster.stop();
  });

  const ok = async (args: readonly string[], input?: string): Promise<string> => {
    const { code, stdout, stderr } = await cluster.kubectl(
      args,
      input === undefined ? {} : { input },
    );
    expect(stderr + stdout).toSatisfy(() => code === 0);
    return stdout;
  };

  it("is listed by kubectl for authorized users", { timeout: SCALING_MS }, async () => {
    const { port = 0, caBundle = "" } = extension ?? {};
    const service = { name: "metrics", namespace: "default" };
    const objects = [
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "metrics" },
        spec: { ports: [{ port: 443 }] },
      },
      {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: { name: "metrics", labels: { "kubernetes.io/service-name": "metrics" } },
        addressType: "IPv4",
        endpoints: [{ addresses: ["127.0.0.1"] }],
        ports: [{ name: "", port }],
      },
      {
        apiVersion: "apiregistration.k8s.io/v1",
        kind: "APIService",
        metadata: { name: "v1beta1.custom.metrics.k8s.io" },
        spec: {
          group: "custom.metrics.k8s.io",
          version: "v1beta1",
          groupPriorityMinimum: 100,
          versionPriority: 100,
          caBundle,
          service,
        },
      },
    ];
    await ok(
      ["apply", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }),
    );
    await ok(["wait", "apiservice/v1beta1.custom.metrics.k8s.io", "--for=condition=Available"]);
    expect(await ok(["api-resources", "--api-group=custom.metrics.k8s.io", "-o", "name"])).toBe(
      "hits.custom.metrics.k8s.io\n",
    );
    expect(await ok(["get", "--raw", "/metrics"])).toContain(
      'aggregator_unavailable_apiservice{name="v1beta1.custom.metrics.k8s.io"} 0\n',
    );
    expect(await ok(["get", "hits", "-o", "name"])).toBe("hit.custom.metrics.k8s.io/one\n");
    expect(extension?.asked.at(-1)?.headers["x-remote-user"]).toBe("kubernetes-admin");
    const refused = await cluster.kubectl(["get", "hits", "--as=ada"]);
    expect(refused.stderr).toContain(
      'User "ada" cannot list resource "hits" in API group "custom.metrics.k8s.io"',
    );
  });

  it("deletes its objects when their namespace is deleted", { timeout: LIMIT_MS }, async () => {
    await ok(["create", "namespace", "going"]);
    await ok(["delete", "namespace", "going", "--timeout=50s"]);
    expect(left).toEqual([]);
  });

  it(
    "lets an autoscaler scale a deployment up and down on a metric of a service",
    { timeout: SCALING_MS * 2 },
    async () => {
      await ok(["create", "deployment", "web", "--image=none", "--", "sleep", "3600"]);
      await ok(["rollout", "status", "deployment/web"]);
      const target = { type: "Value", value: "10" };
      const describedObject = { apiVersion: "v1", kind: "Service", name: "web" };
      const autoscaler = {
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name: "web" },
        spec: {
          scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
          maxReplicas: 3,
          metrics: [
            { type: "Object", object: { describedObject, metric: { name: "hits" }, target } },
          ],
          behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
        },
      };
      await ok(["apply", "-f", "-"], JSON.stringify(autoscaler));
      const replicas = () => ok(["get", "deployment", "web", "-o", "jsonpath={.spec.replicas}"]);
      await retryUntil("three replicas", SCALING_MS, async () =>
        expect(await replicas()).toBe("3"),
      );
      hits = "2";
      await retryUntil("one replica", SCALING_MS, async () => expect(await replicas()).toBe("1"));
    },
  );

  it("disappears when its APIService is deleted", { timeout: LIMIT_MS }, async () => {
    await ok(["delete", "apiservice", "v1beta1.custom.metrics.k8s.io"]);
    await retryUntil("an unknown type", LIMIT_MS, async () => {
      const { stderr } = await cluster.kubectl(["get", "hits.v1beta1.custom.metrics.k8s.io"]);
      expect(stderr).toMatch(
        /the server doesn't have a resource type|could not find the requested/,
      );
    });
  });
});
