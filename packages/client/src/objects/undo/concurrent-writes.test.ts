/** Both kinds of undo, while somebody else writes the object between the plan and the write. */
import { CONFIG_MAPS, conflict, type KubeObject } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { undo } from "./undo-object.ts";
import { undoSince } from "./undo-since.ts";

const key = { namespace: "shop", name: "web" };
const version = (resourceVersion: string, more: object): KubeObject => ({
  ...more,
  metadata: { ...key, uid: "1", resourceVersion },
});
const current = version("1", { spec: { replicas: 2 }, status: { ready: 1 } });
const object = version("1", { spec: { replicas: 1 }, status: { ready: 1 } });
const step = { about: "web", action: "revert", resource: CONFIG_MAPS, key, object, current };

type Calls = ReturnType<typeof serverWith>["calls"];

function serverWith(latest: KubeObject) {
  const written: KubeObject[] = [];
  const write = async (one: KubeObject): Promise<object> => {
    if (one.metadata.resourceVersion !== "2") throw conflict(CONFIG_MAPS, key.name);
    written.push(one);
    return one;
  };
  const calls = {
    get: async () => latest,
    update: (_type: unknown, _key: unknown, call: { object: KubeObject }) => write(call.object),
    json: ({ body }: { body: { requests: [{ body: KubeObject }] } }) =>
      write(body.requests[0].body),
  };
  return { calls, written };
}

describe.each([
  ["undo()", (calls: Calls) => undo({ calls } as never, step as never)],
  ["undoSince()", (calls: Calls) => undoSince(calls as never, { steps: [step] } as never)],
])("%s", (_name, run) => {
  it("writes again after a change of the status", async () => {
    const status = { ready: 2 };
    const { calls, written } = serverWith(version("2", { spec: { replicas: 2 }, status }));
    await run(calls);
    expect(written).toMatchObject([{ spec: { replicas: 1 }, status }]);
  });

  it("writes nothing after a change of another field", async () => {
    const { calls, written } = serverWith(version("2", { spec: { replicas: 2, paused: true } }));
    await expect(run(calls)).rejects.toThrow(/has been modified|has changed since the plan/);
    expect(written).toEqual([]);
  });
});
