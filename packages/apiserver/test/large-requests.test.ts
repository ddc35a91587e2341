/**
 * A request that exceeds a limit in docs/reference/limits.md gets an error that names the limit.
 */
import { envelopeHeader, fieldHeader } from "@sagong/api/codec";
import { MAX_ANSWER_BYTES, MAX_BODY_VALUES, MAX_SELECTOR_TERMS } from "@sagong/api/limits";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture } from "./fixture.ts";
import { CONFIG_MAPS, configMap, deployment, DEPLOYMENTS, PODS } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  await server.send({ method: "POST", path: CONFIG_MAPS, body: configMap("a") });
});
afterAll(() => server.close());

const MERGE = "application/merge-patch+json";
const STRATEGIC = "application/strategic-merge-patch+json";

/** The status code and the message. */
async function refusalOf(route: string, type: string, body: unknown): Promise<string> {
  const [method = "", path = ""] = route.split(" ");
  const answer = await server.send({ method, path, headers: { "content-type": type }, body });
  return `${answer.status} ${String(answer.json()["message"])}`;
}

const ROUTES = [
  [`POST ${CONFIG_MAPS}`, "application/json"],
  [`POST ${CONFIG_MAPS}`, "application/yaml"],
  [`PUT ${CONFIG_MAPS}/a`, "application/json"],
  [`PATCH ${CONFIG_MAPS}/a`, "application/json-patch+json"],
  [`PATCH ${CONFIG_MAPS}/a`, MERGE],
  [`PATCH ${CONFIG_MAPS}/a`, STRATEGIC],
  [`PATCH ${CONFIG_MAPS}/a?fieldManager=test`, "application/apply-patch+yaml"],
  [`DELETE ${CONFIG_MAPS}/a`, "application/json"],
  [`DELETE ${CONFIG_MAPS}`, "application/json"],
  ["POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "application/json"],
  ["POST /sagong/transaction", "application/json"],
  ["POST /sagong/transaction", "text/plain"],
] as const;

describe("a body that is nested 100,000 deep", () => {
  const deep = `${"[".repeat(100_000)}${"]".repeat(100_000)}`;

  it.each(ROUTES)("is refused by %s as %s", async (route, type) => {
    const body = ` {"requests":[{"method":"POST","path":"${CONFIG_MAPS}","body":${deep}}]}`;
    expect(await refusalOf(route, type, body)).toBe(
      "400 the body exceeded max depth: limit is 1000 levels",
    );
  });

  it.each([`a: ${deep}`, "- ".repeat(100_000)])("is refused in YAML, form %#", async (body) => {
    expect(await refusalOf(`POST ${CONFIG_MAPS}`, "application/yaml", body)).toMatch(
      /^400 .*exceeded max depth/,
    );
  });
});

describe("a body with too many values", () => {
  const zeros = (count: number): string => `[${"0,".repeat(count)}0]`;

  it.each(ROUTES)("is refused by %s as %s", async (route, type) => {
    expect(await refusalOf(route, type, zeros(MAX_BODY_VALUES))).toBe(
      "413 Request entity too large: the body exceeds the limit of 250000 values",
    );
  });

  it("is refused in protobuf", async () => {
    const owners = Buffer.from("6a00".repeat(MAX_BODY_VALUES), "hex");
    const bytes = Buffer.concat([fieldHeader(1, owners.length), owners]);
    const body = Buffer.concat([
      envelopeHeader({ apiVersion: "v1", kind: "Pod" }, bytes.length),
      bytes,
    ]);
    expect(await refusalOf(`POST ${PODS}`, "application/vnd.kubernetes.protobuf", body)).toMatch(
      /^413 .* limit of 250000 values/,
    );
  });

  it("is refused if several patches together exceed the value limit", async () => {
    const args = (name: string): object => ({ name, image: "a", args: Array(60_000).fill("") });
    const spec = (name: string): object => ({ template: { spec: { containers: [args(name)] } } });
    await server.send({ method: "POST", path: DEPLOYMENTS, body: deployment("a") });
    const send = (name: string): Promise<string> =>
      refusalOf(`PATCH ${DEPLOYMENTS}/a`, STRATEGIC, { spec: spec(name) });
    expect(await send("first")).toMatch(/^200/);
    expect(await send("second")).toMatch(
      /^413 .*resulting object exceeds the limit of 100000 values/,
    );
  });
});

it("rejects an object with more than 20,000 list items", async () => {
  const finalizers = Array.from({ length: 20_001 }, (_, i) => `a.b/f${i}`);
  const body = { metadata: { name: "b", finalizers } };
  expect(await refusalOf(`POST ${CONFIG_MAPS}`, "application/json", body)).toMatch(
    /^413 .* limit of 20000 items$/,
  );
});

it("refuses a quantity with too many digits", async () => {
  const body = { metadata: { name: "a" }, spec: { hard: { cpu: "7".repeat(1_001) } } };
  const route = "POST /api/v1/namespaces/default/resourcequotas";
  expect(await refusalOf(route, "application/json", body)).toMatch(
    /^400 .*spec.hard.cpu has 1001 characters: the limit for a quantity is 1000$/,
  );
});

it("accepts a body that has a duplicate field and no kind", async () => {
  const body = '{"metadata":{"name":"twice"},"data":{},"data":{}}';
  expect((await server.send({ method: "POST", path: CONFIG_MAPS, body })).status).toBe(201);
});

it("lists only the first errors of an object", async () => {
  const finalizers = Array.from({ length: 5_000 }, (_, i) => `no-domain-${i}`);
  const body = { metadata: { name: "b", finalizers } };
  const answer = await server.send({ method: "POST", path: CONFIG_MAPS, body });
  expect(answer.status).toBe(422);
  expect(answer.json()["message"]).toContain("more than 1000 errors");
  expect(at(answer.json(), "details.causes")).toHaveLength(1_000);
});

it.each(["labelSelector=!a", "fieldSelector=metadata.name!=b"])(
  "limits the terms of %s",
  async (query) => {
    const [name] = query.split("=");
    const terms = (count: number): string =>
      `${name}=${Array(count).fill(query.replace(/^\w+=/, "")).join(",")}`;
    const path = (count: number): string => `${CONFIG_MAPS}?${terms(count)}`;
    expect((await server.send({ path: path(MAX_SELECTOR_TERMS), http: 2 })).status).toBe(200);
    const answer = await server.send({ path: path(MAX_SELECTOR_TERMS + 1), http: 2 });
    expect(answer.json()).toMatchObject({
      code: 400,
      message: `${name} exceeds the limit of 1000 terms`,
    });
  },
);

it("rejects a role with a billion rule combinations without comparing them", async () => {
  const roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
  const rule = {
    apiGroups: ["rbac.authorization.k8s.io"],
    resources: ["roles"],
    verbs: ["create"],
  };
  const metadata = { name: "author" };
  await server.send({ method: "POST", path: `${roles}/roles`, body: { metadata, rules: [rule] } });
  const binding = {
    metadata,
    roleRef: { kind: "Role", ...metadata },
    subjects: [{ kind: "User", name: "jane" }],
  };
  await server.send({ method: "POST", path: `${roles}/rolebindings`, body: binding });
  const names = Array.from({ length: 1_000 }, (_, i) => `n${i}`);
  const body = {
    metadata: { name: "a" },
    rules: [{ apiGroups: names, resources: names, verbs: names }],
  };
  await expect
    .poll(
      async () =>
        (await server.send({ method: "POST", path: `${roles}/roles`, body, as: "stranger" })).text,
    )
    .toContain("the role exceeds the limit of 50000 combinations");
});

it("refuses a transaction whose response is too large, and stores none of its writes", async () => {
  const large = configMap("large", { data: { a: "x".repeat(1_000_000) } });
  const patch = { method: "PATCH", path: `${CONFIG_MAPS}/large`, contentType: MERGE, body: {} };
  const requests = [
    { method: "POST", path: CONFIG_MAPS, body: large },
    ...Array.from({ length: 600 }, () => patch),
  ];
  const answer = await server.send({
    method: "POST",
    path: "/sagong/transaction",
    body: { requests },
  });
  expect(answer.json()).toMatchObject({
    code: 413,
    message: expect.stringContaining(`limit of ${MAX_ANSWER_BYTES} bytes`),
    details: { causes: [{ field: "requests[16]" }] },
  });
  expect((await server.send({ path: `${CONFIG_MAPS}/large` })).status).toBe(404);
});
