import { describe, expect, it } from "vitest";
import { graceMsOf } from "./grace-period.ts";

const spec = { containers: [], terminationGracePeriodSeconds: 20 };

describe("the grace period of a container", () => {
  it("comes from the deletion request, or else from the probe, or else from the pod", () => {
    const deleted = { metadata: { deletionGracePeriodSeconds: 5 }, spec };
    expect(graceMsOf(deleted, { graceSeconds: 9 })).toBe(5_000);
    expect(graceMsOf({ metadata: {}, spec }, { graceSeconds: 9 })).toBe(9_000);
    expect(graceMsOf({ metadata: {}, spec }, {})).toBe(20_000);
    expect(graceMsOf({ metadata: {}, spec: { containers: [] } }, {})).toBe(30_000);
  });

  it("is never longer than the maximum", () => {
    expect(graceMsOf({ metadata: {}, spec }, { graceSecondsMax: 3 })).toBe(3_000);
  });
});
