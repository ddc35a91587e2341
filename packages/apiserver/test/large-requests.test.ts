/** Requests past the limits of docs/limits.md get an error that names the limit. */
import { MAX_ANSWER_BYTES } from "@sagong/api/limits";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openServer, type ServerFixture } from "./fixture.js";
import { CONFIG_MAPS, configMap } from "./objects.js";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  await server.send({ method: "POST", path: CONFIG_MAPS, body: configMap("a") });
});
afterAll(() => server.close());

const MERGE = "application/merge-patch+json";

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
  [`PATCH ${CONFIG_MAPS}/a`, "application/strategic-merge-patch+json"],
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

it("refuses a transaction whose answer is too large, and stores nothing of it", async () => {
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
