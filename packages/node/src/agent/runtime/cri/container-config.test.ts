import { describe, expect, it } from "vitest";
import { criContainerConfig } from "./container-config.ts";

describe("criContainerConfig()", () => {
  it("adds ID mappings to the mounts of a pod with a user namespace", () => {
    const config = {
      name: "c",
      attempt: 0,
      image: "i",
      command: [],
      args: [],
      workingDir: undefined,
      env: [],
      mounts: [{ containerPath: "/data", hostPath: "/host", readOnly: false }],
      user: undefined,
      logPath: "c/0.log",
      annotations: {},
    };
    const sandbox = { namespace: "n", name: "p", uid: "u", logDirectory: "/logs" };
    const userNamespace = { hostId: 65_536, length: 65_536 };
    const ids = [{ hostId: 65_536, containerId: 0, length: 65_536 }];
    const own = criContainerConfig(config, { agent: "a", sandbox: { ...sandbox, userNamespace } });
    expect(own.mounts).toMatchObject([{ uidMappings: ids, gidMappings: ids }]);
    const shared = criContainerConfig(config, { agent: "a", sandbox });
    expect(shared.mounts).toMatchObject([{ uidMappings: [], gidMappings: [] }]);
  });
});
