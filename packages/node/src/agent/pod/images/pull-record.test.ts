import { describe, expect, it } from "vitest";
import { emptyRecord, isAcceptedSecret, type AcceptedSecret, withGrant } from "./pull-record.ts";

const secret = (more: Partial<AcceptedSecret> = {}): AcceptedSecret => ({
  namespace: "a",
  name: "pull",
  uid: "1",
  hash: "h1",
  ...more,
});

describe("withGrant()", () => {
  it.each([
    ["a first secret", [secret()], [secret()]],
    ["a second secret", [secret(), secret({ uid: "2" })], [secret({ uid: "2" }), secret()]],
    [
      "new credentials in place of the old",
      [secret(), secret({ hash: "h2" })],
      [secret({ hash: "h2" })],
    ],
    ["an image that needs no secret as open to all pods", [secret(), "node" as const], "node"],
    ["no secrets for an image that is open to all pods", ["node" as const, secret()], "node"],
  ])("records %s", (_, rights, expected) => {
    const record = rights.reduce(
      (before, right, nowMs) => withGrant(before, "r/a", { right, nowMs }),
      emptyRecord("sha256:1", 0),
    );
    expect(record).toEqual({
      imageId: "sha256:1",
      changedAtMs: rights.length - 1,
      rights: { "r/a": expected },
    });
  });

  it("grants no access to another repository", () => {
    const own = withGrant(emptyRecord("sha256:1", 0), "r/a", { right: secret(), nowMs: 0 });
    const both = withGrant(own, "r/b", { right: "node", nowMs: 0 });
    expect(both.rights).toEqual({ "r/a": [secret()], "r/b": "node" });
  });

  it("keeps the newest 100 secrets", () => {
    let record = emptyRecord("sha256:1", 0);
    for (let n = 0; n <= 100; n++) {
      record = withGrant(record, "r/a", { right: secret({ uid: `${n}` }), nowMs: n });
    }
    const known = record.rights["r/a"] as readonly AcceptedSecret[];
    expect([known.length, known[0]?.uid, known.at(-1)?.uid]).toEqual([100, "100", "1"]);
  });
});

describe("isAcceptedSecret()", () => {
  it.each([
    ["the same secret with changed content", secret({ hash: "h2" }), true],
    ["a recreated secret with the same name", secret({ uid: "2" }), false],
    ["a secret from another namespace", secret({ namespace: "b" }), false],
  ])("checks %s", (_, one, expected) => {
    expect(isAcceptedSecret([secret()], one)).toBe(expected);
  });
});
