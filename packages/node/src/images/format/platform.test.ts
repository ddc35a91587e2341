import { describe, expect, it } from "vitest";
import { choosePlatform, parsePlatform } from "./platform.ts";

const of = (...platforms: string[]) =>
  platforms.map((text, at) => ({
    mediaType: "",
    size: 1,
    digest: `sha256:${String(at).repeat(64)}`,
    platform:
      text === "unknown/unknown" ? { os: "unknown", architecture: "unknown" } : parsePlatform(text),
  }));
const chooseOffered = (wanted: string, ...offered: string[]): string | undefined =>
  offered[Number(choosePlatform(of(...offered), parsePlatform(wanted), "web").digest[7])];

describe("choosePlatform()", () => {
  it("picks the matching architecture, with the newest supported variant", () => {
    expect(chooseOffered("linux/amd64", "linux/arm64", "linux/amd64", "unknown/unknown")).toBe(
      "linux/amd64",
    );
    expect(chooseOffered("linux/arm/v7", "linux/arm/v5", "linux/arm/v7", "linux/arm64/v8")).toBe(
      "linux/arm/v7",
    );
    expect(chooseOffered("linux/arm/v6", "linux/arm/v5", "linux/arm/v7")).toBe("linux/arm/v5");
    expect(chooseOffered("linux/arm64", "linux/arm/v7", "linux/arm64/v8")).toBe("linux/arm64/v8");
    expect(chooseOffered("linux/aarch64", "linux/arm64")).toBe("linux/arm64");
  });

  it("lists the available platforms if none matches", () => {
    expect(() =>
      chooseOffered("linux/amd64", "linux/arm64", "windows/amd64", "unknown/unknown"),
    ).toThrow("web is not made for linux/amd64, only for linux/arm64, windows/amd64");
  });
});

it("parsePlatform() rejects invalid platforms", () => {
  expect(() => parsePlatform("amd64")).toThrow(
    'Cannot use platform "amd64": expected a form such as linux/amd64',
  );
});
