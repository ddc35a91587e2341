import type { Container } from "@sagong/api/gen/core-v1";
import { afterEach, describe, expect, it, vi } from "vitest";
import { tokenOwner } from "./volume-owner.ts";

// User 0 exists in every user namespace in which the tests may run as root.
const root: Container = { name: "root", securityContext: { runAsUser: 0 } };
const other: Container = { name: "other", securityContext: { runAsUser: 1 } };
const plain: Container = { name: "plain" };

afterEach(() => void vi.restoreAllMocks());

describe("tokenOwner()", () => {
  it.each([
    ["the pod's user", { containers: [plain], securityContext: { runAsUser: 0 } }, 0],
    ["the containers' user", { containers: [root], securityContext: { runAsUser: 1 } }, 0],
    ["nobody if users differ", { containers: [root], initContainers: [other] }, undefined],
    ["nobody if a container has no user", { containers: [root, plain] }, undefined],
  ])("returns %s", (_, spec, uid) => {
    vi.spyOn(process, "geteuid").mockReturnValue(0);
    expect(tokenOwner({ metadata: {}, spec })).toBe(uid);
  });

  it("returns nobody if the agent is not root", () => {
    vi.spyOn(process, "geteuid").mockReturnValue(1000);
    expect(tokenOwner({ metadata: {}, spec: { containers: [root] } })).toBeUndefined();
  });
});
