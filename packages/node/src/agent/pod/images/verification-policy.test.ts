import { describe, expect, it } from "vitest";
import { checkVerification, type ImageVerification, mustVerify } from "./verification-policy.ts";

const allowlistVerification = (...allowlist: string[]): ImageVerification => ({
  policy: "NeverVerifyAllowlistedImages",
  allowlist,
});
const verificationWith = (policy: ImageVerification["policy"]): ImageVerification => ({
  policy,
  allowlist: [],
});

describe("mustVerify()", () => {
  it.each([
    // Columns: policy, repository, whether a preloaded image must be verified, whether a pulled
    // image must be verified.
    [verificationWith("NeverVerify"), "r.example/a", false, false],
    [verificationWith("NeverVerifyPreloadedImages"), "r.example/a", false, true],
    [verificationWith("AlwaysVerify"), "r.example/a", true, true],
    [allowlistVerification(), "r.example/a", true, true],
    [allowlistVerification("r.example/a"), "r.example/a", false, false],
    [allowlistVerification("r.example/a"), "r.example/a/b", true, true],
    [allowlistVerification("r.example/a/*"), "r.example/a/b", false, false],
    [allowlistVerification("r.example/a/*"), "r.example/ab", true, true],
    [allowlistVerification("r.example/*"), "r.example.org/a", true, true],
  ])(
    "with the policy %j and repository %s, returns %s for a preloaded image and %s for a pulled one",
    (verification, repository, ofPreloaded, ofPulled) => {
      expect(mustVerify(verification, { repository, isPulled: false })).toBe(ofPreloaded);
      expect(mustVerify(verification, { repository, isPulled: true })).toBe(ofPulled);
    },
  );
});

describe("checkVerification()", () => {
  it.each(["docker.io/library/nginx", "localhost:5000/a", "r.example/*", "r.example/team/*"])(
    "accepts %s",
    (pattern) => {
      expect(checkVerification(allowlistVerification(pattern)).allowlist).toEqual([pattern]);
    },
  );

  it.each([
    "nginx",
    "r.example/a:1",
    "r.example/a*",
    "r.example/*/a",
    "*",
    "/*",
    " r.example/a",
    "R/a/",
  ])("rejects %j", (pattern) => {
    expect(() => checkVerification(allowlistVerification(pattern))).toThrow(
      "expected a name in full",
    );
  });

  it("rejects an allowlist if the policy does not use one", () => {
    expect(() => checkVerification({ policy: "AlwaysVerify", allowlist: ["r.example/a"] })).toThrow(
      "expected NeverVerifyAllowlistedImages",
    );
  });
});
