import { realClock } from "@sagong/base/real";
import { describe, expect, it } from "vitest";
import { HealthCheckRequest, HealthService, ServingStatus } from "./gen/health.ts";
import { createHealthService } from "./health-service.ts";
import { createMemoryChannel } from "./memory/memory-channel.ts";

const { check, watch } = HealthService.methods;

describe("createHealthService()", () => {
  const clock = realClock();
  const channel = createMemoryChannel([createHealthService(() => true, { clock })], { clock });

  it("reports the health of the whole server", async () => {
    const { status } = await channel.unary(check, HealthCheckRequest.create());
    expect(status).toBe(ServingStatus.SERVING);
  });

  it("reports a named service as unknown, as the health protocol requires", async () => {
    const unknown = HealthCheckRequest.create({ service: "nobody's" });
    await expect(channel.unary(check, unknown)).rejects.toThrow("unknown service");
    for await (const { status } of channel.serverStream(watch, unknown)) {
      expect(status).toBe(ServingStatus.SERVICE_UNKNOWN);
      break;
    }
  });
});
