import { expect, it, vi } from "vitest";
import { findCall } from "./calls.ts";
import type { ClusterAccess } from "./cluster-access.ts";

it.each(["create", "undoSince"])("reads the status again after the call %s", async (name) => {
  const forget = vi.fn<() => void>();
  // The empty input is refused before the call uses the cluster.
  const cluster = { statuses: { forget } } as unknown as ClusterAccess;
  await expect(
    findCall(`/call/${name}`)?.({}, cluster, new AbortController().signal),
  ).rejects.toThrow("expected");
  expect(forget).toHaveBeenCalledOnce();
});
