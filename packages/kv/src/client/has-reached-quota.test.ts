import { expect, it } from "vitest";
import { hasReachedQuota } from "./has-reached-quota.ts";

const MIB = 1024 * 1024;

it("hasReachedQuota() distinguishes a full store from a full disk", () => {
  const isReached = (dbSize: number, dbSizeQuota: number) =>
    hasReachedQuota({ dbSize: dbSize * MIB, dbSizeQuota: dbSizeQuota * MIB });
  expect([isReached(95, 100), isReached(20, 100)]).toEqual([true, false]);
  expect(isReached(2.2, 3)).toBe(true); // The next value did not fit.
  expect(isReached(20, 0)).toBeUndefined();
});
