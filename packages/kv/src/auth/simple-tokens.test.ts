import { expect, it } from "vitest";
import { SimpleTokens } from "./simple-tokens.js";

it("SimpleTokens expire one TTL after their last use", () => {
  const tokens = new SimpleTokens(300);
  tokens.assign("one", "alice", 0);
  tokens.assign("two", "bob", 0);
  expect(tokens.use("one", 299)).toBe("alice");
  expect(tokens.use("two", 300)).toBeUndefined();
  expect(tokens.use("one", 598)).toBe("alice");
  expect(tokens.use("one", 898)).toBeUndefined();
  tokens.assign("three", "carol", 900);
  expect(tokens.size).toBe(1); // Expired tokens are removed.
});

it("forget() invalidates the tokens of one user", () => {
  const tokens = new SimpleTokens(300);
  tokens.assign("one", "alice", 0);
  tokens.assign("two", "bob", 0);
  tokens.forget("alice");
  expect([tokens.use("one", 1), tokens.use("two", 1)]).toEqual([undefined, "bob"]);
});
