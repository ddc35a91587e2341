import { describe, expect, it } from "vitest";
import { homeOf, imageUser } from "./image-user.ts";

const files = {
  passwd: "root:x:0:0:root:/root:/bin/sh\nweb:x:101:102::/srv:/bin/sh\n",
  group: "root:x:0:\nweb:x:102:\nlogs:x:103:web,root\n7:x:104:\n",
};
const wanted = { uid: undefined, gid: undefined, nonRoot: false };

describe("imageUser()", () => {
  it.each([
    ["", undefined, { uid: 0, gid: 0, groups: [0, 103] }],
    ["web", undefined, { uid: 101, gid: 102, groups: [102, 103] }],
    ["web:logs", undefined, { uid: 101, gid: 103, groups: [103] }],
    ["4711:7", undefined, { uid: 4711, gid: 104, groups: [104] }],
    ["web:logs", { ...wanted, uid: 4711 }, { uid: 4711, gid: 0, groups: [0] }],
    ["web", { ...wanted, gid: 5, groups: [9] }, { uid: 101, gid: 5, groups: [5, 103, 9] }],
    [
      "web",
      { ...wanted, groups: [9], hasOnlyTheseGroups: true },
      { uid: 101, gid: 102, groups: [102, 9] },
    ],
  ])("resolves %j from the image's files and the pod's settings", (given, user, found) => {
    expect(imageUser(given, user, files)).toEqual(found);
  });

  it("rejects names that the image does not have", () => {
    expect(() => imageUser("nobody", undefined, files)).toThrow("unable to find user nobody");
    expect(() => imageUser("web:staff", undefined, files)).toThrow("unable to find group staff");
  });

  it("returns the user's home folder", () => {
    expect([homeOf(101, files.passwd), homeOf(7, files.passwd)]).toEqual(["/srv", "/"]);
  });
});
