/** Past vulnerabilities of Kubernetes in the mapping of paths and names to objects. SECURITY.md refers to them. */
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { realClock } from "@sagong/base/real";
import { schemalessDefinition, serveCustomResources } from "@sagong/fixtures/custom-resources";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { type Answer, openServer, type ServerFixture } from "../fixture.ts";
import { CONFIG_MAPS, configMap } from "../objects.ts";
import { grant } from "./grant.ts";
import { makeObject } from "./make-object.ts";

const GROUP = "/apis/example.com/v1";
const CLUSTER_WIDE = "gardens";

let server: ServerFixture;
let stopServing: () => Promise<void>;
beforeAll(async () => {
  server = await openServer();
  stopServing = serveCustomResources(server.cluster, realClock());
  for (const [plural, kind] of [
    ["apples", "Apple"],
    ["pears", "Pear"],
    [CLUSTER_WIDE, "Garden"],
  ] as const) {
    const { metadata, spec } = schemalessDefinition(plural, kind);
    const scope = plural === CLUSTER_WIDE ? "Cluster" : "Namespaced";
    await server.cluster.client.create(CUSTOM_RESOURCE_DEFINITIONS, {
      metadata,
      spec: { ...spec, scope },
    });
    const place = scope === "Cluster" ? GROUP : `${GROUP}/namespaces/default`;
    const body = { apiVersion: "example.com/v1", kind, metadata: { name: `a-${plural}` } };
    const path = `${place}/${plural}`;
    await vi.waitFor(() => makeObject(server, path, body));
  }
  await grant(server, [
    { apiGroups: ["example.com"], resources: ["apples"], verbs: ["get", "list", "watch"] },
  ]);
  await grant(
    server,
    [
      { resources: ["*"], verbs: ["*"] },
      { apiGroups: ["example.com"], resources: [CLUSTER_WIDE], verbs: ["*"] },
    ],
    "default",
  );
});
afterAll(async () => {
  await stopServing();
  await server.close();
});

const get = (path: string): Promise<Answer> => server.send({ path, as: "stranger" });

it("CVE-2019-11247: namespace permissions do not cover cluster-scoped custom resources", async () => {
  expect((await get(`${GROUP}/${CLUSTER_WIDE}/a-gardens`)).status).toBe(403);
  for (const path of [`${CLUSTER_WIDE}/a-gardens`, CLUSTER_WIDE])
    for (const method of ["GET", "DELETE"]) {
      const within = `${GROUP}/namespaces/default/${path}`;
      expect((await server.send({ method, path: within, as: "stranger" })).status).toBe(404);
    }
});

it("CVE-2022-3162: listing one custom resource exposes no other resource of its group", async () => {
  expect((await get(`${GROUP}/apples`)).text).toContain("a-apples");
  const token = { v: "sagong/v2", rv: -1, after: "../pears/" };
  const forged = Buffer.from(JSON.stringify(token)).toString("base64url");
  for (const path of [
    "pears",
    "namespaces/..%2Fpears/apples",
    "namespaces/..%2Fpears%2Fdefault/apples",
    "namespaces/%2e%2e/apples/pears",
    "namespaces/../apples",
    "apples/..%2Fpears",
    "namespaces/default/apples/..%2F..%2Fpears%2Fdefault%2Fa-pears",
    `apples?limit=5&continue=${forged}`,
    "apples?fieldSelector=metadata.namespace%3D..%2Fpears",
    "apples?fieldSelector=metadata.name%3D..%2F..%2Fpears%2Fdefault%2Fa-pears",
  ])
    expect((await get(`${GROUP}/${path}`)).text).not.toContain('"a-pears"');
});

it("CVE-2015-5305: an object name cannot traverse store paths", async () => {
  const name = "../../secrets/default/a";
  for (const metadata of [{ name }, { generateName: name }, { name: "a", namespace: "../x" }]) {
    const body = { ...configMap("a"), metadata };
    const answer = await server.send({ method: "POST", path: CONFIG_MAPS, as: "stranger", body });
    expect([400, 422]).toContain(answer.status);
  }
});

it("CVE-2020-8552: clients cannot fill the server's memory with metric labels", async () => {
  const made = "made-up-by-a-client";
  const headers = { "user-agent": made };
  await server.send({ path: `${CONFIG_MAPS}?dryRun=${made}`, headers, as: "stranger" });
  await server.send({ path: `/api/v1/${made}/${made}/${made}`, headers, as: "stranger" });
  await server.send({ path: `/${made}`, headers, as: "stranger" });
  const metrics = await server.send({ path: "/metrics" });
  expect(metrics.text).toContain("apiserver_request_total");
  expect(metrics.text).not.toContain(made);
});
