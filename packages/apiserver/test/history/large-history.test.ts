/** The history of an object whose versions do not fit into one answer. */
import { CONFIG_MAPS as RESOURCE } from "@sagong/api";
import { MAX_ANSWER_BYTES } from "@sagong/api/limits";
import { type ApiCalls, historyOf } from "@sagong/client/objects";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Answer, at, type SentRequest } from "../fixture.ts";
import { CONFIG_MAPS, configMap } from "../objects.ts";
import { ControlPlane } from "../rebuild/control-plane.ts";

const VERSIONS = 9;
const HISTORY = `/sagong/history${CONFIG_MAPS}/large`;
let plane: ControlPlane;

async function send(request: SentRequest): Promise<Answer> {
  const [server] = plane.servers;
  if (!server) throw new Error("no server is running");
  return server.http.send(request);
}

beforeAll(async () => {
  plane = await ControlPlane.open();
  await send({
    method: "POST",
    path: "/api/v1/namespaces",
    body: { metadata: { name: "default" } },
  });
  // Each character takes six bytes in JSON, so a version has 2.4 MB.
  const data = { large: "\u0001".repeat(400_000), n: "0" };
  await send({ method: "POST", path: CONFIG_MAPS, body: configMap("large", { data }) });
  const headers = { "content-type": "application/merge-patch+json" };
  for (let n = 1; n < VERSIONS; n++) {
    const body = { data: { n: String(n) } };
    await send({ method: "PATCH", path: `${CONFIG_MAPS}/large`, headers, body });
    // Some changes come from the record, and the others from the store.
    if (n === 4) await plane.servers[0]?.history.record?.(0);
  }
});
afterAll(() => plane.close());

it("an oversized history request is rejected with the size limit and the number of changes that fit", async () => {
  const answer = await send({ path: HISTORY });
  expect(answer.status).toBe(413);
  expect(answer.text).toContain(`limit of ${MAX_ANSWER_BYTES} bytes: expected ?limit=6 or less`);
  expect((await send({ path: `${HISTORY}?limit=6` })).status).toBe(200);
});

it("the client reads a large history completely, page by page", async () => {
  const paths: string[] = [];
  const json = async ({ path }: SentRequest): Promise<unknown> => {
    paths.push(path);
    return (await send({ path })).json();
  };
  const calls = { json } as unknown as ApiCalls; // The history needs no other call.
  const key = { namespace: "default", name: "large" };
  const { first, changes } = await historyOf(calls, RESOURCE, key, { limit: VERSIONS - 1 });
  const numbers = [first, ...changes.map(({ object }) => object)].map((one) => at(one, "data.n"));
  expect(numbers).toEqual(Array.from({ length: VERSIONS }, (_, n) => String(n)));
  expect(paths).toHaveLength(2);
});

it("rejects a page request that does not specify a revision", async () => {
  const answer = await send({ path: `${HISTORY}?before=soon` });
  expect(answer.json()).toMatchObject({ code: 400, message: expect.stringContaining("before") });
});
