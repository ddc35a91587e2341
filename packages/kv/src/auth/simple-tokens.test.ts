import { expect, it } from "vitest";
import { SimpleTokens } from "./simple-tokens.ts";

it("SimpleTokens expire one TTL after their last use", () => {
  const tokens = new SimpleTokens(300);
  tokens.assign("one", "alice", 0);
  tokens.assign("two", "bob", 0);
  expect(tokens.lookUpAndRenew("one", 299)).toBe("alice");
  expect(tokens.lookUpAndRenew("two", 300)).toBeUndefined();
  expect(tokens.lookUpAndRenew("one", 598)).toBe("alice");
  expect(tokens.lookUpAndRenew("one", 898)).toBeUndefined();
  tokens.assign("three", "carol", 900);
  expect(tokens.size).toBe(1); // Expired tokens are removed.
});

it("revokeTokensOf() invalidates the tokens of one user", () => {
  const tokens = new SimpleTokens(300);
  tokens.assign("one", "alice", 0);
  tokens.assign("two", "bob", 0);
  tokens.revokeTokensOf("alice");
  expect([tokens.lookUpAndRenew("one", 1), tokens.lookUpAndRenew("two", 1)]).toEqual([
    undefined,
    "bob",
  ]);
});
