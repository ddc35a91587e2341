import { decodeProtobuf } from "@sagong/api/codec";
import { realClock } from "@sagong/base/real";
import { serveCustomResources } from "@sagong/fixtures/custom-resources";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type Answer, openServer, type ServerFixture } from "./fixture.ts";

/** A double cannot represent this number exactly. */
const LARGE = "9007199254740993";
const NEXT = "9007199254740995";
const COUNTERS = "/apis/example.com/v1/namespaces/default/counters";
const PODS = "/api/v1/namespaces/default/pods";

const DEFINITION = `{
  "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
  "metadata": {"name": "counters.example.com"},
  "spec": {
    "group": "example.com", "scope": "Namespaced", "names": {"plural": "counters", "kind": "Counter"},
    "versions": [{
      "name": "v1", "served": true, "storage": true,
      "additionalPrinterColumns": [{"name": "N", "type": "integer", "jsonPath": ".spec.n"}],
      "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": {
        "type": "object",
        "x-kubernetes-validations": [{"rule": "self.n != ${LARGE} + 1", "message": "one too many"}],
        "properties": {
          "n": {"type": "integer", "format": "int64"},
          "standard": {"type": "integer", "default": ${LARGE}},
          "even": {"type": "integer", "multipleOf": 2},
          "set": {"type": "array", "items": {"type": "integer"}, "x-kubernetes-list-type": "set"},
          "ratio": {"type": "number"}
        }
      }}}}
    }]
  }
}`;

let server: ServerFixture;
let stopServing: () => Promise<void>;

beforeAll(async () => {
  server = await openServer();
  stopServing = serveCustomResources(server.cluster, realClock());
  const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  await expectAccepted(send("POST", path, DEFINITION));
  await vi.waitFor(() => expectAccepted(send("GET", COUNTERS)), { timeout: 20_000 });
});
afterAll(async () => {
  await stopServing();
  await server.close();
});

function send(method: string, path: string, body?: string, type = "json"): Promise<Answer> {
  const headers = { "content-type": `application/${type}` };
  return server.send({ method, path, body, headers });
}

const counter = (name: string, spec: string): string =>
  `{"apiVersion": "example.com/v1", "kind": "Counter", "metadata": {"name": "${name}"}, "spec": {${spec}}}`;

async function expectAccepted(answer: Promise<Answer>): Promise<string> {
  const { status, text } = await answer;
  expect([status, text]).toEqual([expect.toSatisfy((code) => code < 300), text]);
  return text;
}

describe("an integer above 2^53", () => {
  it("keeps its digits in JSON and YAML, in lists, tables and defaults", async () => {
    const json = await expectAccepted(send("POST", COUNTERS, counter("json", `"n": ${LARGE}`)));
    expect(json).toContain(`"n":${LARGE}`);
    expect(json).toContain(`"standard":${LARGE}`);
    const yaml = `apiVersion: example.com/v1\nkind: Counter\nmetadata: {name: yaml}\nspec: {"n": ${LARGE}}\n`;
    expect(await expectAccepted(send("POST", COUNTERS, yaml, "yaml"))).toContain(`"n":${LARGE}`);
    const table = "application/json;as=Table;v=v1;g=meta.k8s.io";
    for (const accept of ["application/json", "application/yaml", table]) {
      const { text } = await server.send({ path: COUNTERS, headers: { accept } });
      expect(text.match(/\b9007199254740993\b/g)?.length).toBeGreaterThanOrEqual(2);
      expect(text).not.toMatch(/9007199254740992|9007199254740994/);
    }
  });

  it("keeps its digits through every kind of patch, and in watches", async () => {
    const own = `${COUNTERS}/patched`;
    await expectAccepted(send("POST", COUNTERS, counter("patched", `"n": 1`)));
    const watch = await server.begin({
      path: `${COUNTERS}?watch=1&fieldSelector=metadata.name=patched`,
    });
    const merge = send("PATCH", own, `{"spec": {"n": ${LARGE}}}`, "merge-patch+json");
    expect(await expectAccepted(merge)).toContain(`"n":${LARGE}`);
    const steps = `[{"op": "test", "path": "/spec/n", "value": ${LARGE}}, {"op": "replace", "path": "/spec/n", "value": ${NEXT}}]`;
    expect(await expectAccepted(send("PATCH", own, steps, "json-patch+json"))).toContain(
      `"n":${NEXT}`,
    );
    const apply = `${own}?fieldManager=test&force=true`;
    const applied = send(
      "PATCH",
      apply,
      counter("patched", `"n": ${LARGE}, "set": [${LARGE}, ${NEXT}]`),
      "apply-patch+yaml",
    );
    const text = await expectAccepted(applied);
    expect(text).toContain(`"n":${LARGE}`);
    expect(text).toContain(`"f:set":{"v:${LARGE}":{},"v:${NEXT}":{}}`);
    let seen = "";
    for await (const part of watch.body) {
      seen += part.toString("utf8");
      if (seen.includes("f:set")) break;
    }
    expect(seen).toContain(`"n":${LARGE}`);
    expect(seen).toContain(`"n":${NEXT}`);
  });

  it("is compared exactly by schemas and expressions", async () => {
    const message = async (spec: string): Promise<string> =>
      (await send("POST", COUNTERS, counter("wrong", spec))).text;
    expect(await message(`"n": 9007199254740994`)).toContain("one too many");
    expect(await message(`"n": 1, "even": ${LARGE}`)).toContain("should be a multiple of 2");
    expect(await message(`"n": 1, "set": [${LARGE}, ${LARGE}]`)).toContain(
      `Duplicate value: ${LARGE}`,
    );
    expect(await message(`"n": 9223372036854775808`)).toContain("must be of type");
    const whole = counter("whole", `"n": 1, "ratio": 1.0`);
    expect(await expectAccepted(send("POST", COUNTERS, whole))).toContain(`"ratio":1`);
  });

  it("keeps its digits in built-in kinds, including in protobuf", async () => {
    const tolerations = `[{"key": "a", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": ${LARGE}}]`;
    const pod = `{"metadata": {"name": "p"}, "spec": {"containers": [{"name": "c", "image": "i"}], "tolerations": ${tolerations}}}`;
    expect(await expectAccepted(send("POST", PODS, pod))).toContain(`"tolerationSeconds":${LARGE}`);
    const accept = "application/vnd.kubernetes.protobuf";
    const bytes = await server.readRawBody({ path: `${PODS}/p`, headers: { accept } });
    expect(decodeProtobuf(server.cluster.schema, bytes).value).toMatchObject({
      spec: {
        tolerations: expect.arrayContaining([
          expect.objectContaining({ tolerationSeconds: 9007199254740993n }),
        ]),
      },
    });
    const headers = { "content-type": accept };
    const again = server.send({ method: "PUT", path: `${PODS}/p`, headers, body: bytes });
    expect(await expectAccepted(again)).toContain(`"tolerationSeconds":${LARGE}`);
    const patch = `{"spec": {"activeDeadlineSeconds": 9223372036854775808}}`;
    expect((await send("PATCH", `${PODS}/p`, patch, "strategic-merge-patch+json")).text).toContain(
      "into Go struct field PodSpec.spec.activeDeadlineSeconds of type int64",
    );
  });
});
