import { ApiError, PODS } from "@sagong/api";
import { MetricsRegistry, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { withClientMetrics } from "./client-metrics.ts";
import type { ObjectClient } from "./object-client.ts";

it("withClientMetrics() counts requests by method and code", async () => {
  const registry = new MetricsRegistry();
  const get = async (_: unknown, { name }: { name: string }): Promise<object> => {
    if (name === "lost") throw new ApiError("NotFound", "no such pod");
    if (name === "cut") throw new Error("connection lost");
    return {};
  };
  const client = withClientMetrics({ get } as unknown as ObjectClient, {
    clock: new VirtualClock(),
    registry,
    server: "https://10.0.0.1:6443",
  });
  await client.get(PODS, { name: "web" });
  await expect(client.get(PODS, { name: "lost" })).rejects.toThrow("no such pod");
  await expect(client.get(PODS, { name: "cut" })).rejects.toThrow("connection lost");
  const text = registry.render();
  for (const code of ["200", "404", "<error>"])
    expect(text).toContain(
      `rest_client_requests_total{code="${code}",host="10.0.0.1:6443",method="GET"} 1\n`,
    );
  expect(text).toContain(
    'rest_client_request_duration_seconds_count{host="10.0.0.1:6443",verb="GET"} 3\n',
  );
});
