import { expect, it } from "vitest";
import { toMilliUnits, parseQuantity, toWholeUnits } from "./quantity.ts";

it("parseQuantity() parses every suffix and form", () => {
  const units = (text: string): number => Number(parseQuantity(text) ?? -1n) / 1e9;
  expect(units("1")).toBe(1);
  expect(units("1.5")).toBe(1.5);
  expect(units("500m")).toBe(0.5);
  expect(units("2Ki")).toBe(2048);
  expect(units("1.5Gi")).toBe(1.5 * 2 ** 30);
  expect(units("1e3")).toBe(1000);
  expect(units("1E3")).toBe(1000);
  expect(units("12E-1")).toBe(1.2);
  expect(units(".5")).toBe(0.5);
  expect(units("-1")).toBe(-1);
  for (const wrong of ["", "x", "1x", "1 Gi", "m", "1.2.3"])
    expect(parseQuantity(wrong)).toBeUndefined();
});

it("toMilliUnits() and toWholeUnits() round up as Kubernetes does", () => {
  expect(toMilliUnits("100m")).toBe(100);
  expect(toMilliUnits("2")).toBe(2000);
  expect(toWholeUnits("1500m")).toBe(2);
  expect(toWholeUnits(undefined)).toBe(0);
});
