import { parseUlimits } from "@sagong/addons/annotations";
import { describe, expect, it } from "vitest";
import type { ContainerConfig, ContainerSecurity } from "../../model/container-config.ts";
import { type SpecContext, containerSpec } from "./container-spec.ts";
import { specText } from "./runtime-spec.ts";

const config = (more: Partial<ContainerConfig> = {}): ContainerConfig => ({
  name: "c",
  attempt: 0,
  image: "i",
  command: [],
  args: [],
  workingDir: undefined,
  env: [],
  mounts: [],
  user: undefined,
  logPath: "c/0.log",
  annotations: {},
  ...more,
});
const place = (more: Partial<SpecContext> = {}): SpecContext => ({
  image: {
    config: { Entrypoint: ["/run"], Cmd: ["all"], Env: ["A=1", "PATH=/bin"], WorkingDir: "/srv" },
    rootfs: { type: "layers", diff_ids: [] },
  },
  layerCount: 2,
  sandbox: { namespace: "default", name: "p", uid: "u", logDirectory: "/logs" },
  namespaces: {},
  cgroupsPath: undefined,
  user: { uid: 0, gid: 0, groups: [] },
  home: "/root",
  devices: [],
  localSeccomp: undefined,
  machine: {
    processor: "x64",
    capabilities: 0x1ff_feff_ffffn,
    lowestOomScore: 0,
    appArmor: undefined,
    hasUnifiedGroups: false,
  },
  resolvConfPath: undefined,
  ...more,
});
const capabilities = (security: ContainerSecurity): readonly string[] =>
  containerSpec(config({ security }), place()).process.capabilities.bounding;

describe("containerSpec()", () => {
  it("sets ulimits up to the highest that the agent may give", () => {
    const ulimits = parseUlimits("nofile=10:9000,core=0:-1");
    const machine = { ...place().machine, highestUlimits: { nofile: 500 } };
    expect(specText(containerSpec(config({ ulimits }), place({ machine })))).toContain(
      '"RLIMIT_NOFILE","soft":10,"hard":500},{"type":"RLIMIT_CORE","soft":0,"hard":18446744073709551615}',
    );
  });

  it("sets network sysctls only in a pod's own network", () => {
    const own = config({ networkSysctls: { "net.core.somaxconn": "9" } });
    expect(containerSpec(own, place()).linux.sysctl).toEqual({});
    expect(containerSpec(own, place({ namespaces: { network: "/n" } })).linux.sysctl).toEqual(
      own.networkSysctls,
    );
  });

  it.each([
    [[], [], ["/run", "all"]],
    [[], ["one"], ["/run", "one"]],
    [["/own"], [], ["/own"]],
    [["/own"], ["one"], ["/own", "one"]],
  ])(
    "the command %j and args %j override the image's defaults, resulting in %j",
    (command, args, words) => {
      expect(containerSpec(config({ command, args }), place()).process.args).toEqual(words);
    },
  );

  it("joins the pod's user namespace, with its ID mappings", () => {
    const own = { hostId: 65_536, length: 65_536 };
    const { linux } = containerSpec(
      config(),
      place({ sandbox: { ...place().sandbox, userNamespace: own }, namespaces: { user: "/ns" } }),
    );
    expect(linux.namespaces).toContainEqual({ type: "user", path: "/ns" });
    const ids = [{ containerID: 0, hostID: 65_536, size: 65_536 }];
    expect(linux).toMatchObject({ uidMappings: ids, gidMappings: ids });
  });

  it("lets the pod's variables override the image's variables", () => {
    const env = [{ name: "A", value: "2=3" }];
    const { process } = containerSpec(config({ env }), place());
    expect(process.env).toEqual(["PATH=/bin", "A=2=3", "HOME=/root"]);
    expect(process.cwd).toBe("/srv");
  });

  it("grants Kubernetes' default capabilities and the requested ones", () => {
    expect(capabilities({})).toHaveLength(14);
    expect(capabilities({ capabilities: { add: ["NET_ADMIN"], drop: ["ALL"] } })).toEqual([
      "CAP_NET_ADMIN",
    ]);
    // The agent itself lacks this capability, so it cannot pass it on.
    const all = capabilities({ privileged: true });
    expect(all).toHaveLength(40);
    expect(all).not.toContain("CAP_SYS_RESOURCE");
  });

  it("masks host paths, except for privileged containers", () => {
    const plain = containerSpec(config(), place()).linux;
    expect(plain.maskedPaths).toContain("/proc/kcore");
    expect(plain.resources.devices).toEqual([{ allow: false, access: "rwm" }]);
    const { linux } = containerSpec(config({ security: { privileged: true } }), place());
    expect([linux.maskedPaths, linux.readonlyPaths, linux.seccomp]).toEqual([[], [], undefined]);
  });

  it("uses a cgroup namespace with cgroup v2, except for privileged containers", () => {
    const typesOf = (hasUnifiedGroups: boolean, privileged: boolean): readonly string[] => {
      const machine = { ...place().machine, hasUnifiedGroups };
      const spec = containerSpec(config({ security: { privileged } }), place({ machine }));
      return spec.linux.namespaces.map(({ type }) => type);
    };
    expect(typesOf(true, false)).toContain("cgroup");
    expect(typesOf(true, true)).not.toContain("cgroup");
    expect(typesOf(false, false)).not.toContain("cgroup");
  });

  it("mounts parents before their children", () => {
    const mount = (containerPath: string) => ({ containerPath, hostPath: "/x", readOnly: true });
    const mounts = ["/data/a/b", "/data", "/etc/hosts"].map(mount);
    const spec = containerSpec(config({ mounts, hostsPath: "/pod/hosts" }), place());
    const bound = spec.mounts.filter(({ type }) => type === "bind").map((one) => one.destination);
    expect(bound).toEqual(["/data", "/etc/hosts", "/data/a/b"]);
  });

  it("rejects a container without a command", () => {
    const image = { rootfs: { type: "layers", diff_ids: [] } };
    expect(() => containerSpec(config(), place({ image }))).toThrow("no command specified");
  });
});
