// @ts-check
import { expect, test } from "vitest";
import { countsOfMetrics, NODES, unitsOf } from "./counts.mjs";

test("countsOfMetrics() names the requests of both planes alike", () => {
  const apiServer = [
    'apiserver_request_total{code="201",resource="pods",subresource="binding",verb="POST"} 2',
    'apiserver_request_total{code="200",resource="pods",subresource="",verb="WATCH"} 9',
    'apiserver_request_total{code="200",resource="",subresource="/metrics",verb="GET"} 9',
    'sagong_component_requests_total{code="201",resource="pods",subresource="binding",verb="create"} 3',
    'sagong_component_requests_total{code="409",resource="pods",subresource="",verb="update"} 1e+06',
  ].join("\n");
  const member = "etcd_mvcc_put_total 7\netcd_disk_wal_fsync_duration_seconds_count 4";
  const counts = countsOfMetrics({ apiServer, members: [member, member], byClient: {} });
  expect(counts["requestKinds"]).toEqual({ "create pods/binding": 5, "update pods (409)": 1e6 });
  expect(counts).toMatchObject({ storeWrites: { puts: 7 }, syncs: { log: 8 } });
});

test("unitsOf() subtracts the work that a cluster does anyway", () => {
  const window = (/** @type {number} */ seconds, /** @type {number} */ puts, heartbeats = 0) => ({
    seconds,
    counts: { storeWrites: { puts }, requests: { [NODES]: heartbeats } },
  });
  const windows = {
    empty: window(30, 30),
    nodes: window(20, 20 + 2 * 16, 16),
    create: window(5, 5 * 25 + 4 * 8),
    idle: window(10, 10 * 25),
  };
  expect(unitsOf(windows, 8)).toMatchObject({
    minute: { storeWrites: { puts: 60 } },
    heartbeat: { storeWrites: { puts: 2 } },
    pod: { storeWrites: { puts: 4 } },
  });
});
