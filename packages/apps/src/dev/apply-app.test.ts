import { expect, it } from "vitest";
import { pruneProjectObjects } from "./apply-app.ts";

it("pruneProjectObjects() deletes the project's pods, but not their metrics", async () => {
  const resource = (group: string, verbs: readonly string[]) => ({
    group,
    version: "v1",
    plural: "pods",
    kind: "Pod",
    namespaced: true,
    verbs,
  });
  const pods = resource("", ["list", "delete"]);
  const usage = resource("metrics.k8s.io", ["list"]);
  const deleted: unknown[] = [];
  const calls = {
    list: async () => ({ items: [{ metadata: { name: "web", namespace: "default" } }] }),
    delete: async (from: unknown, { name }: { readonly name: string }) => {
      deleted.push([from, name]);
    },
  };
  const session = {
    calls,
    resources: { listableResources: () => [pods, usage], byKind: () => undefined },
  };
  await pruneProjectObjects(
    session as unknown as Parameters<typeof pruneProjectObjects>[0],
    "project",
  );
  expect(deleted).toEqual([[pods, "web"]]);
});
