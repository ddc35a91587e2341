import { describe, expect, it } from "vitest";
import { parseAuthToken } from "./auth-token.ts";

describe("parseAuthToken()", () => {
  it("accepts etcd's formats", () => {
    expect(parseAuthToken("simple")).toEqual({ ok: true, value: { kind: "simple" } });
    const text = "jwt,pub-key=a.pem,priv-key=b.pem,sign-method=RS256,ttl=10m";
    expect(parseAuthToken(text)).toEqual({
      ok: true,
      value: {
        kind: "jwt",
        method: "RS256",
        publicKeyFile: "a.pem",
        privateKeyFile: "b.pem",
        ttlMs: 600_000,
      },
    });
  });

  it.each([
    ["", "expected simple, or jwt with its options"],
    ["simple,ttl=5m", "expected simple, or jwt with its options"],
    ["jwt", 'sign-method is "", expected RS256, PS256, ES256, HS256 or EdDSA'],
    ["jwt,sign-method=none", 'sign-method is "none"'],
    ["jwt,sign-method=RS256,ttl=soon", 'ttl is "soon"'],
    ["jwt,sign-method=RS256,key=a", 'has "key=a", expected each of pub-key, priv-key'],
    ["jwt,ttl=5m,ttl=6m", 'has "ttl=6m"'],
  ])("refuses %j, and says what it expected", (text, error) => {
    expect(parseAuthToken(text)).toMatchObject({
      ok: false,
      error: expect.stringContaining(error),
    });
  });
});
