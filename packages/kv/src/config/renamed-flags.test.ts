import { describe, expect, it } from "vitest";
import { loadStoreConfig } from "./load-store-config.ts";

function load(...args: string[]) {
  const loaded = loadStoreConfig(args, {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  return loaded;
}

describe("withCurrentNames()", () => {
  it("accepts a flag under its etcd 3.5 name, and reports its current name", () => {
    const { config, warnings } = load("--experimental-watch-progress-notify-interval=7s");
    expect(config.watchProgressNotifyIntervalMs).toBe(7_000);
    expect(warnings).toEqual([
      "--experimental-watch-progress-notify-interval is deprecated since etcd 3.6: " +
        "use --watch-progress-notify-interval instead",
    ]);
  });

  it("rejects a flag given under both its old and its new name, with etcd 3.6's message", () => {
    const names = ["--experimental-snapshot-catchup-entries=7", "--snapshot-catchup-entries=7"];
    expect(loadStoreConfig(names, {})).toEqual({
      kind: "error",
      error:
        "cannot set --experimental-snapshot-catchup-entries and --snapshot-catchup-entries at the " +
        "same time, please use --snapshot-catchup-entries only",
    });
  });

  it("accepts flags that have become feature gates, unless the gate is also set", () => {
    const flag = "--experimental-stop-grpc-service-on-defrag";
    expect(load(flag).warnings).toEqual([
      `${flag} is deprecated since etcd 3.6: use --feature-gates=StopGRPCServiceOnDefrag=true`,
      expect.stringContaining("feature gate StopGRPCServiceOnDefrag has no effect: "),
    ]);
    expect(loadStoreConfig([flag, "--feature-gates=StopGRPCServiceOnDefrag=false"], {})).toEqual({
      kind: "error",
      error:
        "cannot specify both flags: --experimental-stop-grpc-service-on-defrag=true and " +
        "--feature-gates=StopGRPCServiceOnDefrag=false at the same time, please just use " +
        "--feature-gates=StopGRPCServiceOnDefrag=false",
    });
  });

  it.each([
    ["Foo=true", "unrecognized feature gate: Foo"],
    ["LeaseCheckpoint", "missing bool value for LeaseCheckpoint"],
    ["LeaseCheckpoint=maybe", "invalid value of LeaseCheckpoint=maybe"],
  ])("refuses the gate %s", (text, error) => {
    expect(loadStoreConfig([`--feature-gates=${text}`], {})).toEqual({
      kind: "error",
      error: expect.stringContaining(`invalid value "${text}" for flag -feature-gates: ${error}`),
    });
  });
});

describe("loadStoreConfig()", () => {
  it("accepts flags that have no effect here, and explains why", () => {
    const { warnings } = load("--max-wals=9", "--unsafe-no-fsync", "-vv");
    expect(warnings.toSorted()).toEqual([
      expect.stringMatching(/^--max-wals has no effect: the log is truncated/),
      "--unsafe-no-fsync has no effect: acknowledged writes are always on disk",
      expect.stringMatching(/^--vv has no effect: etcd also accepts and ignores it/),
    ]);
  });

  it("rejects unsupported flags that would change the cluster if ignored", () => {
    expect(loadStoreConfig(["--discovery=https://discovery.etcd.io/x"], {})).toEqual({
      kind: "error",
      error: expect.stringContaining("the v2 discovery service is not supported; use "),
    });
    expect(loadStoreConfig(["--proxy=on"], {}).kind).toBe("error");
  });

  it("warns and uses the default for an invalid bcrypt cost, as etcd does", () => {
    const { config, warnings } = load("--bcrypt-cost=3");
    expect(config.bcryptCost).toBe(10);
    expect(warnings).toEqual(["--bcrypt-cost=3: expected 4 to 31, so that 10 is used"]);
  });

  it("reports a variable that a flag overrides", () => {
    const loaded = loadStoreConfig(["--name=a"], { ETCD_NAME: "b" });
    expect(loaded).toMatchObject({
      config: { name: "a" },
      warnings: ["ETCD_NAME is not used: --name is given too"],
    });
  });
});
