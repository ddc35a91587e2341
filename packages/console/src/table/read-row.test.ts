import { expect, it } from "vitest";
import { readRow } from "./read-row.ts";

const NOW_MS = Date.parse("2026-01-02T00:00:00Z");

it("readRow() converts ages to timestamps, so that they stay correct", () => {
  const columns = ["Name", "Ready", "Restarts", "Age", "Last Seen"];
  const creationTimestamp = "2026-01-01T00:00:00Z";
  const ownerReferences = [{ uid: "2" }];
  const metadata = {
    namespace: "shop",
    name: "web-1",
    uid: "1",
    creationTimestamp,
    ownerReferences,
  };
  const cells = ["web-1", "1/1", "3 (2m10s ago)", "24h", "1d2h"];
  expect(readRow({ cells, object: { metadata } }, columns, NOW_MS)).toEqual({
    namespace: "shop",
    name: "web-1",
    uid: "1",
    owners: ["2"],
    labels: {},
    health: "healthy",
    cells: [
      "web-1",
      "1/1",
      { text: "3", atMs: NOW_MS - 130_000 },
      { text: "", atMs: Date.parse("2026-01-01T00:00:00Z") },
      { text: "", atMs: NOW_MS - 26 * 3_600_000 },
    ],
  });
});

it("readRow() keeps numbers and texts that only look like ages", () => {
  const cells = [3, "5m", null, true, "<unknown>"];
  const columns = ["Data", "Interval", "Empty", "Default", "Last Seen"];
  expect(readRow({ cells }, columns, NOW_MS).cells).toEqual([3, "5m", "", "true", "<unknown>"]);
});

it("readRow() adds node pressure to the status, and marks the node unhealthy", () => {
  const conditions = [
    { type: "Ready", status: "True" },
    { type: "MemoryPressure", status: "False" },
    { type: "DiskPressure", status: "True" },
  ];
  const object = { metadata: { name: "a" }, status: { conditions } };
  const row = readRow({ cells: ["a", "Ready"], object }, ["Name", "Status"], NOW_MS);
  expect(row).toMatchObject({ cells: ["a", "Ready,DiskPressure"], health: "failing" });
});

it("readRow() shortens the digests of images", () => {
  const cells = [`web@sha256:${"ab".repeat(32)},redis:7`];
  expect(readRow({ cells }, ["Images"], NOW_MS).cells).toEqual([
    "web@sha256:abababababab…,redis:7",
  ]);
});
