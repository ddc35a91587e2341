import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import type { HttpRequest } from "@sagong/rpc";
import { expect, it } from "vitest";
import { metricLabelsOf, requestRoute } from "./request-route.ts";

it("requestRoute() finds no cluster-scoped resource in a namespace (CVE-2019-11247)", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const find = (url: string) =>
    requestRoute({ url, method: "GET", headers: {} } as unknown as HttpRequest, cluster.registry)
      .resource?.kind;
  expect(find("/apis/rbac.authorization.k8s.io/v1/clusterroles/admin")).toBe("ClusterRole");
  expect(find("/apis/rbac.authorization.k8s.io/v1/namespaces/shop/clusterroles/admin")).toBe(
    undefined,
  );
  expect(find("/api/v1/namespaces/shop/nodes/a")).toBe(undefined);
  expect(find("/api/v1/namespaces/shop/pods/a")).toBe("Pod");
  await cluster.close();
});

it("metricLabelsOf() labels requests with the same scope as kube-apiserver", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const scopeOf = (method: string, url: string) => {
    const request = { url, method, headers: {} } as unknown as HttpRequest;
    return metricLabelsOf(request, requestRoute(request, cluster.registry)).scope;
  };
  expect(scopeOf("GET", "/api/v1/pods")).toBe("cluster");
  expect(scopeOf("GET", "/api/v1/namespaces/shop/pods")).toBe("namespace");
  expect(scopeOf("GET", "/api/v1/namespaces/shop/pods/a")).toBe("resource");
  expect(scopeOf("POST", "/api/v1/namespaces/shop/pods")).toBe("resource");
  await cluster.close();
});
