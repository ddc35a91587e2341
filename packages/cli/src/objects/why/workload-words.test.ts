import { ApiError, type Resource } from "@sagong/api";
import { UnknownTypeError } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { findApp, resolveWorkloadName } from "./workload-words.ts";

const unknown = new UnknownTypeError("api", []);

/** Each of the `kinds` has an object with this name. */
function resolveAmongKinds(kinds: readonly string[], words = ["api"]): Promise<string> {
  const get = async ({ kind }: Resource) => {
    if (!kinds.includes(kind)) throw new ApiError("NotFound", "not found");
    return {};
  };
  const session = { calls: { get }, namespace: "shop" };
  return resolveWorkloadName(
    unknown,
    words,
    session as unknown as Parameters<typeof resolveWorkloadName>[2],
  );
}

it("resolveWorkloadName() finds the workload if exactly one workload has the name", async () => {
  expect(await resolveAmongKinds(["Deployment", "Service"])).toBe("deployments.apps/api");
});

it("resolveWorkloadName() lists the candidates if several workloads have the name", async () => {
  await expect(resolveAmongKinds(["Job", "Pod"])).rejects.toThrow(
    "one of jobs.batch/api, pods/api",
  );
});

it("resolveWorkloadName() rethrows the unknown-type error if the argument is not a workload name", async () => {
  await expect(resolveAmongKinds([])).rejects.toBe(unknown);
  await expect(resolveAmongKinds(["Deployment"], ["api", "web"])).rejects.toBe(unknown);
});

it.each([
  ["default", { namespace: "default" }],
  ["blog", { selector: "helm.sh/chart,app.kubernetes.io/instance=blog" }],
  ["deploymnts", undefined],
])("findApp() knows the names that the status lists: %s", async (name, expected) => {
  const list = async (_: Resource, query: { namespace?: string; labelSelector?: string }) => ({
    items: query.namespace === "default" || query.labelSelector?.endsWith("=blog") ? [{}] : [],
  });
  const session = { calls: { list } } as unknown as Parameters<typeof findApp>[1];
  expect(await findApp(name, session, undefined)).toEqual(expected);
});
