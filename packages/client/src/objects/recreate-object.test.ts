import { ApiError, JOBS, notFound } from "@sagong/api";
import { RECREATE } from "@sagong/api/extensions";
import { loadSchema } from "@sagong/api/load-schema";
import { expect, it } from "vitest";
import { applyOrRecreate } from "./recreate-object.ts";

const metadata = { name: "migrate", namespace: "shop", annotations: { [RECREATE]: "true" } };
const job = { apiVersion: "batch/v1", kind: "Job", metadata };

/** Applies a changed job. After each check, another client writes `change` to the job. */
async function applyWithConcurrentChange(change: {
  readonly status?: object;
  readonly uid?: string;
}) {
  let live = { ...job, status: {}, metadata: { ...metadata, uid: "a", resourceVersion: "1" } };
  const deletions: unknown[] = [];
  const calls = {
    warn: () => {},
    get: async () => live,
    patch: async () => {
      throw new ApiError("Invalid", "spec.completions: field is immutable");
    },
    create: async () => {
      const { uid = live.metadata.uid, status = {} } = change;
      const resourceVersion = `${Number(live.metadata.resourceVersion) + 1}`;
      live = { ...live, status, metadata: { ...metadata, uid, resourceVersion } };
    },
    delete: async (_resource: unknown, _key: unknown, body: { preconditions?: object }) => {
      deletions.push(body.preconditions);
      throw body.preconditions ? new ApiError("Conflict", "changed") : notFound(JOBS, "migrate");
    },
  };
  const object = { ...job, spec: { completions: 2 } };
  const target = { resource: JOBS, ...metadata, object, source: "job.yaml" } as never;
  const options = { schema: loadSchema(), dryRun: "none" };
  const error: unknown = await applyOrRecreate({ calls } as never, target, options as never).catch(
    (thrown: unknown) => thrown,
  );
  return { error: String(error), deletions };
}

it("does not delete a job that starts running between the check and the deletion", async () => {
  const { error, deletions } = await applyWithConcurrentChange({ status: { active: 1 } });
  expect(deletions).toEqual([{ uid: "a", resourceVersion: "1" }]);
  expect(error).toContain("job/migrate still runs");
});

it("checks a replaced object again, and gives up if it keeps changing", async () => {
  const { error, deletions } = await applyWithConcurrentChange({ uid: "b" });
  expect(deletions).toHaveLength(5);
  expect(deletions[1]).toEqual({ uid: "b", resourceVersion: "2" });
  expect(error).toContain("changed");
});
