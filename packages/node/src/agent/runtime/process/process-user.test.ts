import { describe, expect, it } from "vitest";
import { PODS_GROUP } from "../../folder-access.ts";
import type { ContainerUser } from "../model/container-config.ts";
import { wrapAsUser, processUser } from "./process-user.ts";

const PASSWD = "root:x:0:0:root:/root:/bin/sh\nwww-data:x:33:34:www:/var/www:/bin/false\n";
const asRoot = { ownUid: 0, ownGid: 0, podGroup: 7, passwd: PASSWD };
const asUser = { ownUid: 1000, ownGid: 1000, podGroup: undefined, passwd: PASSWD };

const user = (uid?: number, gid?: number, nonRoot = false): ContainerUser => ({
  uid,
  gid,
  nonRoot,
});

describe("processUser()", () => {
  it.each<[string, ContainerUser | undefined, object | undefined]>([
    ["no requested user", undefined, undefined],
    ["root itself", user(0), undefined],
    ["a user with its primary group", user(33), { uid: 33, gid: 34, groups: [PODS_GROUP, 7] }],
    ["a user that has no entry", user(4711), { uid: 4711, gid: 4711, groups: [PODS_GROUP, 7] }],
    ["a user with another group", user(33, 5), { uid: 33, gid: 5, groups: [PODS_GROUP, 7] }],
    ["a group without a user", user(undefined, 5), { uid: 0, gid: 5, groups: [PODS_GROUP, 7] }],
    [
      "a user when root is forbidden",
      user(33, undefined, true),
      { uid: 33, gid: 34, groups: [PODS_GROUP, 7] },
    ],
  ])("resolves %s if the agent runs as root", (_what, wanted, expected) => {
    expect(processUser(wanted, asRoot)).toEqual(expected);
  });

  it("rejects root if the spec forbids it, and says what to set", () => {
    expect(() => processUser(user(undefined, undefined, true), asRoot)).toThrow("set runAsUser");
    expect(processUser(user(undefined, undefined, true), asUser)).toBeUndefined();
  });

  it("rejects other users if the agent is not root", () => {
    expect(processUser(user(1000, 1000), asUser)).toBeUndefined();
    expect(() => processUser(user(33), asUser)).toThrow(
      "Cannot run container as user 33 and group 34: this node agent runs as user 1000, expected root",
    );
  });
});

describe("wrapAsUser()", () => {
  it("does not change a command if the user stays the same", () => {
    expect(wrapAsUser(undefined, ["a", "b"], { hostUser: undefined, security: {} })).toEqual([
      "a",
      "b",
    ]);
  });
});
