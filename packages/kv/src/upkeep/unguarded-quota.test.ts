import { describe, expect, it } from "vitest";
import { UnguardedQuota } from "./unguarded-quota.ts";

const MIB = 1024 * 1024;

describe("UnguardedQuota", () => {
  it("rejects writes once free disk space falls to four times the reserve", () => {
    const share = new UnguardedQuota({ usedBytes: () => 0, limitBytes: Infinity });
    const measure = (freeBytes: number): void =>
      share.beginMeasurement()({
        sizeBytes: 0,
        quotaBytes: -1,
        room: { freeBytes, totalBytes: 10_000 * MIB },
      });
    measure(256 * MIB);
    expect(() => share.admit(1, 1)).toThrow("database space exceeded");
    measure(264 * MIB);
    share.admit(MIB, 1);
    expect(share.wantsMeasurement).toBe(true);
    expect(() => share.admit(1, 1)).toThrow("database space exceeded");
  });
});
