import { CONFIG_MAPS, type KubeObject, notFound, PODS } from "@sagong/api";
import { expect, it } from "vitest";
import { planUndo } from "./undo-object.ts";

const resource = { ...CONFIG_MAPS, singular: "configmap" } as never;
const key = { namespace: "shop", name: "settings" };
const settings: KubeObject = { metadata: key };

/** A session whose server has the object `now`, and a history of only `changes`. */
function session({ now, changes = [] }: { now?: KubeObject; changes?: readonly object[] }) {
  const rejectNotFound = () => Promise.reject(notFound(CONFIG_MAPS, key.name));
  const calls = {
    get: () => (now ? Promise.resolve(now) : rejectNotFound()),
    json: () => Promise.resolve({ changes }),
    withPathPrefix: () => ({ get: rejectNotFound, json: () => Promise.resolve({}) }),
  };
  return { calls } as never;
}

it("planUndo() suggests a command to remove a recreated object, and deletes nothing", async () => {
  const changes = [{ revision: 1, object: settings }, { revision: 2 }];
  const deleted = await planUndo(session({ changes }), { resource, key }, {});
  expect(deleted.isNew).toBe(true);
  const again = session({
    now: settings,
    changes: [...changes, { revision: 3, object: settings }],
  });
  await expect(planUndo(again, { resource, key }, {})).rejects.toThrow(
    /^configmap\/settings was created by its last change, and undo deletes nothing: to remove it, type "sagong delete configmap\/settings -n shop"$/,
  );
});

it("planUndo() reverts a user's change, but not the scheduler's choice", async () => {
  const pod = (labels: object, spec: object) =>
    ({ metadata: { ...key, labels }, spec }) as unknown as KubeObject;
  const versions = [pod({ a: "1" }, {}), pod({ a: "2" }, {}), pod({ a: "2" }, { nodeName: "n" })];
  const changes = versions.map((object, at) => ({ revision: at + 1, object }));
  const pods = { ...PODS, singular: "pod" } as never;
  const [now = settings] = versions.slice(-1);
  const plan = await planUndo(session({ now, changes }), { resource: pods, key }, {});
  expect(plan.changes).toEqual([{ field: "metadata.labels.a", before: "2", after: "1" }]);
  expect(plan.object).toHaveProperty("spec.nodeName", "n");
});

it.each([
  [
    settings,
    ', and undo deletes nothing: to remove it, type "sagong delete configmap/settings -n shop"',
  ],
  [undefined, " either: expected a time at which it existed"],
])(
  "planUndo() reports that the object did not exist yet (current state: %j)",
  async (now, rest) => {
    const asked = planUndo(session(now ? { now } : {}), { resource, key }, { at: "10m" });
    await expect(asked).rejects.toThrow(`configmap/settings did not exist then${rest}`);
  },
);
