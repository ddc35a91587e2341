import { describe, expect, it } from "vitest";
import { canonicalQuantity, canonicalResource } from "./canonical-quantity.ts";

describe("canonicalQuantity()", () => {
  it.each([
    ["1000m", "1"],
    ["0.5", "500m"],
    ["1.5", "1500m"],
    ["1024Mi", "1Gi"],
    ["1.5Gi", "1536Mi"],
    ["1000Mi", "1000Mi"],
    ["0.5Ki", "512"],
    ["1000", "1k"],
    ["1073741824", "1073741824"],
    ["12000000", "12M"],
    ["1e3", "1e3"],
    ["1.5e6", "1500e3"],
    ["0.0000000001", "1n"],
    ["0Gi", "0"],
    ["-2000m", "-2"],
    ["+5", "5"],
    ["100E", "9223372036854775807"],
    ["250m", "250m"],
    ["2Gi", "2Gi"],
    ["100m ", "100m "],
    ["much", "much"],
  ])("writes %s as %s", (text, canonical) => {
    expect(canonicalQuantity(text)).toBe(canonical);
    expect(canonicalQuantity(canonical)).toBe(canonical);
  });
});

describe("canonicalResource()", () => {
  it.each([
    ["0.0001", "1m"],
    ["1.0005", "1001m"],
    ["-0.0001", "-1m"],
    ["1500m", "1500m"],
  ])("rounds %s to %s", (text, canonical) => expect(canonicalResource(text)).toBe(canonical));
});
