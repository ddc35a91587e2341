/** Tests how a user name in the pod's annotations becomes the ids that a runtime uses. */
import type { Container, Pod, PodSecurityContext } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { containerUser } from "../../../node/src/agent/pod/security-context.ts";
import { chooseUser } from "../../../node/src/agent/runtime/cri/choose-user.ts";
import type {
  ContainerConfig,
  ContainerUser,
} from "../../../node/src/agent/runtime/model/container-config.ts";
import { imageUser } from "../../../node/src/agent/runtime/oci/spec/image-user.ts";
import { refuseUserNames } from "../../../node/src/agent/runtime/process/process-user.ts";
import { dockerIsolationOf } from "./container-settings.ts";

const FILES = {
  passwd: "root:x:0:0::/root:\nweb:x:101:102::/home/web:\n",
  group: "web:x:102:\nlogs:x:103:web\naudio:x:104:\n",
};
const MAIN: Container = { name: "main" };

function podWith(user: string, securityContext: PodSecurityContext = {}, groups?: string): Pod {
  const added = groups === undefined ? {} : { "sagong.dev/group-add": groups };
  return {
    metadata: { name: "p", annotations: { "sagong.dev/user": user, ...added } },
    spec: { containers: [MAIN, { name: "other" }], securityContext },
  };
}

const userOf = (...given: Parameters<typeof podWith>): ContainerUser | undefined =>
  containerUser(podWith(...given), MAIN, dockerIsolationOf(podWith(...given), MAIN));

describe("the annotation sagong.dev/user", () => {
  it.each([
    ["web", { uid: 101, gid: 102, groups: [102, 103] }],
    ["web:audio", { uid: 101, gid: 104, groups: [104] }],
    ["101:102", { uid: 101, gid: 102, groups: [102] }],
    ["5:logs", { uid: 5, gid: 103, groups: [103] }],
  ])("gives %s the same groups as Docker does", (user, expected) => {
    expect(imageUser("root:logs", userOf(user), FILES)).toEqual(expected);
  });

  it("adds groups by name and id", () => {
    expect(imageUser("", userOf("web", {}, "audio, 7"), FILES).groups).toEqual([102, 103, 7, 104]);
  });

  it("reports a user or group that is missing from the image", () => {
    expect(() => imageUser("", userOf("ada"), FILES)).toThrow("unable to find user ada");
    expect(() => imageUser("", userOf("0x0"), FILES)).toThrow("unable to find user 0x0");
    expect(() => imageUser("", userOf("web", {}, "x"), FILES)).toThrow("unable to find group x");
  });

  it("is overridden by the securityContext, and does not affect other containers", () => {
    expect(imageUser("", userOf("root", { runAsUser: 101 }), FILES).uid).toBe(101);
    expect(() => userOf("0", { runAsNonRoot: true })).toThrow("breaks non-root policy");
    expect(userOf("root", { runAsNonRoot: true })?.nonRoot).toBe(true);
    expect(dockerIsolationOf(podWith("web"), { name: "other" }).runAs).toBeUndefined();
  });

  it("refuses an invalid value", () => {
    expect(() => userOf("web:")).toThrow('annotation sagong.dev/user: "web:" is invalid, expected');
  });

  it("is refused by runtimes that cannot look up the name", async () => {
    const choose = (user: ContainerUser | undefined) =>
      chooseUser({ user } as ContainerConfig, { imageStatus: async () => undefined });
    expect(await choose(userOf("web"))).toMatchObject({ userName: "web" });
    await expect(choose(userOf("web:logs"))).rejects.toThrow('group "logs" is a name');
    await expect(choose(userOf("web", { runAsNonRoot: true }))).rejects.toThrow("cannot verify");
    expect(() => refuseUserNames(userOf("web"))).toThrow("a host process has no image");
  });
});
