import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { defaultNetworkList, readNetworkList } from "./cni-config.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sagong-cni-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const write = (name: string, content: unknown): void =>
  writeFileSync(join(folder, name), JSON.stringify(content));

describe("readNetworkList()", () => {
  it("uses the first file in name order, whether it configures one plug-in or a list", () => {
    expect(readNetworkList(folder)).toBeUndefined();
    expect(readNetworkList(join(folder, "none"))).toBeUndefined();
    write("20-b.conflist", { cniVersion: "1.0.0", name: "b", plugins: [{ type: "ptp" }] });
    write("README", "no configuration");
    expect(readNetworkList(folder)).toMatchObject({ name: "b", plugins: [{ type: "ptp" }] });
    write("10-a.conf", { cniVersion: "0.4.0", name: "a", type: "bridge", mtu: 1400 });
    expect(readNetworkList(folder)).toMatchObject({ plugins: [{ type: "bridge", mtu: 1400 }] });
  });

  it.each([
    [{ cniVersion: "0.2.0", name: "a", type: "x" }, /"0.2.0": expected one of 0.3.0, /],
    [{ cniVersion: "1.0.0", type: "x" }, /name: expected a text/],
    [{ cniVersion: "1.0.0", name: "a", plugins: [{}] }, /plugins\[0\].type: expected the name/],
    ["text", /10-a.conf: expected an object/],
  ])("reports an invalid file with the reason: %j", (content, message) => {
    write("10-a.conf", content);
    expect(() => readNetworkList(folder)).toThrow(message);
  });
});

it("defaultNetworkList() has the given MTU, and a version that the plug-ins 0.9 know", () => {
  const list = defaultNetworkList({ bridge: "b", addressDir: folder, podCidrs: [], mtu: 1450 });
  expect([list.cniVersion, list.plugins[0]?.["mtu"]]).toEqual(["0.4.0", 1450]);
});
