import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";
import { DEPLOYMENTS, deployment, pod, PODS } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const send = (method: string, path: string, body?: unknown): Promise<Answer> =>
  server.send({ method, path, body });

const remove = async (path: string, options: object = {}): Promise<Tree> =>
  (await send("DELETE", path, { kind: "DeleteOptions", apiVersion: "v1", ...options })).json();

async function createRunningPod(name: string): Promise<string> {
  await send("POST", PODS, pod(name));
  const binding = { metadata: { name }, target: { kind: "Node", name: "node-1" } };
  await send("POST", `${PODS}/${name}/binding`, binding);
  return `${PODS}/${name}`;
}

describe("DELETE", () => {
  it("with background propagation ends a pending foreground deletion", async () => {
    await send("POST", DEPLOYMENTS, deployment("web"));
    const path = `${DEPLOYMENTS}/web`;
    const waiting = await remove(path, { propagationPolicy: "Foreground" });
    expect(at(waiting, "metadata.finalizers")).toEqual(["foregroundDeletion"]);
    await remove(path, { propagationPolicy: "Background" });
    expect((await send("GET", path)).status).toBe(404);
  });

  it("with a negative grace period gives a pod one second", async () => {
    const path = await createRunningPod("negative");
    const going = await remove(path, { gracePeriodSeconds: -1 });
    expect(at(going, "metadata.deletionGracePeriodSeconds")).toBe(1);
  });

  it("keeps all digits of a grace period in the URL", async () => {
    const path = await createRunningPod("patient");
    const answer = await send("DELETE", `${path}?gracePeriodSeconds=9007199254740993`);
    expect(answer.text).toContain('"deletionGracePeriodSeconds":9007199254740993');
  });

  it.each(["", "1.5", "1e3", "9223372036854775808"])(
    "refuses the grace period '%s' in the URL",
    async (seconds) => {
      const answer = await send("DELETE", `${PODS}/none?gracePeriodSeconds=${seconds}`);
      expect(answer.json()).toMatchObject({
        code: 400,
        message: `gracePeriodSeconds: Invalid value: "${seconds}": expected an int64`,
      });
    },
  );

  it("measures a second, shorter grace period from the time of the first deletion", async () => {
    const path = await createRunningPod("twice");
    const endMs = (object: Tree): number =>
      Date.parse(textAt(object, "metadata.deletionTimestamp"));
    const first = await remove(path, { gracePeriodSeconds: 300 });
    const second = await remove(path, { gracePeriodSeconds: 200 });
    expect(endMs(first) - endMs(second)).toBe(100_000);
  });

  it("increments the generation once, so that controllers notice", async () => {
    await send("POST", PODS, pod("held", { finalizers: ["example.com/hold"] }));
    const going = await remove(`${PODS}/held`);
    expect(at(going, "metadata.generation")).toBe(2);
    expect(at(await remove(`${PODS}/held`), "metadata.generation")).toBe(2);
  });

  it.each([
    ["services", { spec: { ports: [{ port: 80 }] } }, "Service"],
    ["serviceaccounts", {}, "ServiceAccount"],
    ["configmaps", {}, "Status"],
  ])("returns the response kind that clients expect for %s", async (resource, more, kind) => {
    const path = `/api/v1/namespaces/default/${resource}`;
    await send("POST", path, { metadata: { name: "gone" }, ...more });
    expect(await remove(`${path}/gone`)).toMatchObject({ kind });
  });
});

describe("an eviction", () => {
  it("is recorded as the reason for the pod's termination", async () => {
    const path = await createRunningPod("evicted");
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "evicted" } };
    expect((await send("POST", `${path}/eviction`, eviction)).status).toBe(201);
    const going = (await send("GET", path)).json();
    expect(at(going, "metadata.deletionTimestamp")).toBeDefined();
    expect(at(going, "status.conditions")).toContainEqual(
      expect.objectContaining({ type: "DisruptionTarget", reason: "EvictionByEvictionAPI" }),
    );
  });

  it("is rejected if its resourceVersion precondition does not match the pod", async () => {
    const path = await createRunningPod("other");
    const deleteOptions = { preconditions: { resourceVersion: "1" } };
    const eviction = { metadata: { name: "other" }, deleteOptions };
    expect((await send("POST", `${path}/eviction`, eviction)).status).toBe(409);
    expect(at((await send("GET", path)).json(), "metadata.deletionTimestamp")).toBeUndefined();
  });
});
