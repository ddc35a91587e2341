import { describe, expect, it } from "vitest";
import { cpuQuantity, sizeQuantity } from "../source/quantities.ts";
import { Remarks } from "../source/remarks.ts";
import { expandPortShorthand, expandVolumeShorthand } from "./short-forms.ts";
import { shellWords } from "./shell-words.ts";

describe("expandPortShorthand()", () => {
  it.each([
    ["80", [{ target: "80" }]],
    ["8080:80/udp", [{ target: "80", published: "8080", protocol: "udp" }]],
    ["127.0.0.1:8080:80", [{ target: "80", published: "8080", host_ip: "127.0.0.1" }]],
    ["127.0.0.1::80", [{ target: "80", host_ip: "127.0.0.1" }]],
    ["[::1]:8080:80", [{ target: "80", published: "8080", host_ip: "::1" }]],
    [
      "90-91:80-81",
      [
        { target: "80", published: "90" },
        { target: "81", published: "91" },
      ],
    ],
    ["9000-9010:80", [{ target: "80", published: "9000-9010" }]],
    ["::1:6000:6000", [{ target: "6000", published: "6000", host_ip: "::1" }]],
  ])("reads %s", (text, ports) => {
    expect(expandPortShorthand(text, "p")).toEqual(ports);
  });

  it.each([
    "",
    "x",
    "80:",
    "0",
    "70000",
    "1-9:2-3",
    "70000:80",
    "80:80:80:80",
    "80a:80",
    "127.0.0.1:80",
  ])("refuses %j", (text) => {
    expect(() => expandPortShorthand(text, "services.web.ports[0]")).toThrow(
      /^services\.web\.ports\[0\] is ".*", expected ports such as/,
    );
  });
});

describe("expandVolumeShorthand()", () => {
  it.each([
    ["/data", { type: "volume", target: "/data" }],
    ["data:/data", { type: "volume", source: "data", target: "/data" }],
    [
      "./a:/a:ro,z",
      { type: "bind", source: "./a", target: "/a", read_only: "true", bind: { selinux: "z" } },
    ],
    ["~/a:/a", { type: "bind", source: "~/a", target: "/a" }],
    ["C:\\a:/a", { type: "bind", source: "C:\\a", target: "/a" }],
  ])("reads %s", (text, volume) => {
    expect(expandVolumeShorthand(text, "v")).toEqual(volume);
  });
});

describe("shellWords()", () => {
  it("honours quotes and backslashes", () => {
    expect(
      shellWords(`sh -c 'a "b"  c' "d \\"e\\" $F" g\\ h '' i"j"k`, "c", new Remarks()),
    ).toEqual(["sh", "-c", 'a "b"  c', 'd "e" $F', "g h", "", "ijk"]);
    expect(() => shellWords("echo 'a", "services.web.command", new Remarks())).toThrow(
      "services.web.command has an unclosed quote, or a backslash at the end: 'a",
    );
  });
});

describe("quantities", () => {
  it.each([
    ["512m", "512Mi"],
    ["1.5GB", "1536Mi"],
    ["64MiB", "64Mi"],
    ["1000", "1000"],
    ["2g", "2Gi"],
    ["much", undefined],
  ])("converts %s to %s", (text, quantity) => {
    expect(sizeQuantity(text)).toBe(quantity);
  });

  it("writes fractional CPUs as millicores", () => {
    expect([0.25, 1, 1.5, 0.00001].map(cpuQuantity)).toEqual(["250m", "1", "1500m", "1m"]);
  });
});
