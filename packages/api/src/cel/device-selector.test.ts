import { describe, expect, it } from "vitest";
import { compileDeviceSelector, deviceFacts } from "./device-selector.ts";

const DEVICE = deviceFacts("gpu.example.com", {
  name: "gpu-0",
  attributes: {
    model: { string: "a100" },
    fast: { bool: true },
    slots: { int: 4 },
    "other.example.com/driverVersion": { version: "1.10.0" },
  },
  capacity: { memory: { value: "40Gi" } },
});

function resultOf(text: string): unknown {
  const compiled = compileDeviceSelector(text);
  if ("error" in compiled) return compiled.error;
  try {
    return compiled.evaluate({ device: DEVICE });
  } catch (error) {
    return String(error).split("\n")[0];
  }
}

describe("compileDeviceSelector()", () => {
  it.each([
    ['device.driver == "gpu.example.com"', true],
    ['device.attributes["gpu.example.com"].fast', true],
    ['device.attributes["gpu.example.com"].model == "a100"', true],
    ['device.attributes["gpu.example.com"].slots > 4', false],
    ['device.attributes["gpu.example.com"].model.matches("^a[0-9]+$")', true],
    ['has(device.attributes["gpu.example.com"].model)', true],
    ['!has(device.attributes["none.example.com"].model)', true],
    ['"none.example.com" in device.attributes', false],
    ['device.attributes["gpu.example.com"].?zone.orValue("a") == "a"', true],
    ['cel.bind(gpu, device.attributes["gpu.example.com"], gpu.model == "a100")', true],
    ['device.capacity["gpu.example.com"].memory.compareTo(quantity("40Gi")) >= 0', true],
    ['device.capacity["gpu.example.com"].memory == quantity("40960Mi")', true],
    ['device.attributes["other.example.com"].driverVersion.isGreaterThan(semver("1.9.0"))', true],
    ['device.attributes["other.example.com"].driverVersion == semver("1.10.0")', true],
  ])("%s gives %s", (text, expected) => {
    expect(resultOf(text)).toBe(expected);
  });

  it("a missing device attribute is an error", () => {
    expect(resultOf('device.attributes["gpu.example.com"].zone == "a"')).toContain("zone");
  });

  it.each([
    ["device.driver ==", "Syntax error: mismatched input '<EOF>' expecting {"],
    ["device.driver", "must evaluate to bool or the unknown type, not string"],
    ["device.color == 1", "compilation failed: ERROR: <input>:1:7: undefined field 'color'"],
  ])("refuses %s", (text, error) => {
    expect(resultOf(text)).toContain(error);
  });

  const tens = "[1,2,3,4,5,6,7,8,9,10]";
  const nested = ["a", "b", "c", "d", "e", "f", "g"].reduceRight(
    (body, name) => `${tens}.all(${name}, ${body})`,
    "true",
  );
  const doubled = Array.from({ length: 40 }, (_, i) => i).reduceRight(
    (body, i) => `cel.bind(t${i + 1}, t${i} + t${i}, ${body})`,
    't40 == ""',
  );
  it.each([
    ["nested lists", nested],
    ["a string that is doubled repeatedly", `cel.bind(t0, "long", ${doubled})`],
  ])("refuses %s before it runs", (_, text) => {
    expect(resultOf(text)).toContain("exceeds cost limit");
  });

  it("evaluates a pattern with catastrophic backtracking quickly", () => {
    const text = `"${"a".repeat(40)}!".matches("^(a+)+$")`;
    expect(resultOf(text)).toBe(false);
  });
});
