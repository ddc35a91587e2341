import { NODES } from "@sagong/api";
import { CONFIG_MAP, type KindDefinition } from "@sagong/api/kinds";
import { expect, it } from "vitest";
import { at, openServer } from "./fixture.ts";

const UNATTENDED: KindDefinition = {
  ...(CONFIG_MAP as KindDefinition), // A config map under another name.
  group: "example.com",
  resource: "plans",
  kind: "Plan",
  rules: { ...CONFIG_MAP.rules, always: () => {}, update: () => {} },
  storage: { folder: "example.com/plans" },
  unattended: true,
};

it("creating an object that no controller acts on returns one warning", async () => {
  const server = await openServer();
  server.cluster.registry.catalogue.add(UNATTENDED);
  const path = "/apis/example.com/v1/namespaces/default/plans";
  const body = { metadata: { name: "a" } };
  const made = await server.send({ method: "POST", path, body });
  expect(made.status).toBe(201);
  expect(made.headers["warning"]).toBe(
    '299 - "plans.example.com are stored, but no controller of Sagong acts on them yet"',
  );
  const applied = await server.send({
    method: "PATCH",
    path: `${path}/b?fieldManager=helm`,
    headers: { "content-type": "application/apply-patch+yaml" },
    body: JSON.stringify({ apiVersion: "example.com/v1", kind: "Plan", metadata: { name: "b" } }),
  });
  expect(applied.status).toBe(201);
  expect(applied.headers["warning"]).toBe(made.headers["warning"]);
  const changed = await server.send({
    method: "PATCH",
    path: `${path}/a`,
    headers: { "content-type": "application/merge-patch+json" },
    body: JSON.stringify({ metadata: { labels: { a: "1" } } }),
  });
  expect(at(changed.json(), "metadata.labels.a")).toBe("1");
  expect(changed.headers["warning"]).toBeUndefined();
  await server.close();
});

it("creating a network policy returns a warning unless all nodes enforce it", async () => {
  const server = await openServer();
  const { client } = server.cluster;
  const warningOf = async (name: string): Promise<unknown> => {
    const path = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies";
    const body = { metadata: { name }, spec: { podSelector: {} } };
    return (await server.send({ method: "POST", path, body })).headers["warning"];
  };
  await client.create(NODES, { metadata: { name: "pods" }, spec: { podCIDR: "10.244.0.0/24" } });
  expect(await warningOf("a")).toBeUndefined();
  await client.create(NODES, { metadata: { name: "host" }, spec: { podCIDR: "127.64.0.0/16" } });
  expect(await warningOf("b")).toContain(
    "networkpolicies.networking.k8s.io are stored, but not enforced",
  );
  await server.close();
});

it("a write returns a warning about a field that is not applied, also beside an error", async () => {
  const server = await openServer();
  const path = "/apis/storage.k8s.io/v1/storageclasses";
  const body = { metadata: { name: "a" }, provisioner: "sagong.dev/local", parameters: { a: "1" } };
  for (const status of [201, 409]) {
    const answer = await server.send({ method: "POST", path, body });
    expect(answer.status).toBe(status);
    expect(answer.headers["warning"]).toContain("parameters: not applied by Sagong");
  }
  await server.close();
});

it("creating a BackendTLSPolicy returns a warning that the gateway closes its backends", async () => {
  const server = await openServer();
  const { unattended: _how, ...kind } = UNATTENDED;
  const group = "gateway.networking.k8s.io";
  server.cluster.registry.catalogue.add({ ...kind, group, resource: "backendtlspolicies" });
  const path = `/apis/${group}/v1/namespaces/default/backendtlspolicies`;
  const made = await server.send({ method: "POST", path, body: { metadata: { name: "a" } } });
  expect(made.headers["warning"]).toContain("sends no requests to their services");
  await server.close();
});
