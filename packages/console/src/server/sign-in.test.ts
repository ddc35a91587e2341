import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { CODE_LIFE_MS, SignIn } from "./sign-in.ts";

function createSignIn() {
  const clock = new VirtualClock();
  let count = 0;
  return { clock, signIn: new SignIn({ clock, newSecret: () => `secret-${++count}` }) };
}

describe("SignIn", () => {
  it("redeem() exchanges a code for a valid token, only once", () => {
    const { signIn } = createSignIn();
    const code = signIn.newCode();
    const token = signIn.redeem(code) ?? "";
    expect(signIn.isValid(token)).toBe(true);
    expect(signIn.redeem(code)).toBeUndefined();
    expect(signIn.isValid(token)).toBe(true);
  });

  it("does not accept a code as a token, or a token as a code", () => {
    const { signIn } = createSignIn();
    const code = signIn.newCode();
    expect(signIn.isValid(code)).toBe(false);
    expect(signIn.redeem(signIn.redeem(code) ?? "")).toBeUndefined();
  });

  it("redeem() refuses an expired code", () => {
    const { clock, signIn } = createSignIn();
    const code = signIn.newCode();
    clock.advance(CODE_LIFE_MS);
    expect(signIn.redeem(code)).toBeUndefined();
  });

  it("registerCode() registers a single-use code that never expires", () => {
    const { clock, signIn } = createSignIn();
    signIn.registerCode("printed");
    clock.advance(100 * CODE_LIFE_MS);
    expect(signIn.isValid(signIn.redeem("printed") ?? "")).toBe(true);
    expect(signIn.redeem("printed")).toBeUndefined();
  });

  it("forgets the oldest of many unused codes", () => {
    const { signIn } = createSignIn();
    const codes = Array.from({ length: 101 }, () => signIn.newCode());
    expect(signIn.redeem(codes[0] ?? "")).toBeUndefined();
    expect(signIn.redeem(codes[1] ?? "")).toBeDefined();
  });
});
