import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { claimDataDir } from "./claim-data-dir.ts";
import { recordedNetwork, readNodeCount } from "./cluster-record.ts";
import { recordSuccessfulStart } from "./cluster-record.ts";
import { podNetwork } from "./network.ts";

let dataDir: string;
const options = (members: number) => ({ dataDir, members });
const identityOf = (member: number): string =>
  JSON.stringify({
    version: 1,
    clusterId: "c",
    memberId: `${member}`,
    members: [1, 2, 3].map((i) => ({ id: `${i}`, name: `store-${i}`, peerUrls: [] })),
  });

beforeEach(() => {
  dataDir = mkdtempSync(`${tmpdir()}/sagong-claim-`);
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

describe("claimDataDir()", () => {
  it("claims an empty folder, and claims it again after a release", async () => {
    (await claimDataDir(options(3)))();
    (await claimDataDir(options(3)))();
  });

  it("keeps the service IP range when the ports change later", async () => {
    (await claimDataDir({ ...options(1), portOffset: 3 }))();
    mkdirSync(`${dataDir}/store-1/member/log`, { recursive: true });
    writeFileSync(`${dataDir}/store-1/member/identity.json`, identityOf(1));
    recordSuccessfulStart(dataDir, 1);
    const network = recordedNetwork(dataDir);
    expect(network?.serviceIps).toBe("127.67.128.0/17");
    (await claimDataDir({ ...options(1), portOffset: 9 }))();
    recordSuccessfulStart(dataDir, 2);
    expect(recordedNetwork(dataDir)).toEqual(network);
  });

  it("picks a new service IP range if the first start failed and the ports changed", async () => {
    (await claimDataDir({ ...options(1), networkKind: "pods" }))();
    (await claimDataDir({ ...options(1), portOffset: 1_000 }))();
    expect(recordedNetwork(dataDir)).toEqual(podNetwork(1_000));
  });

  it("makes git ignore a folder with keys, and keeps the user's own rules", async () => {
    (await claimDataDir(options(3)))();
    expect(readFileSync(`${dataDir}/.gitignore`, "utf8")).toBe("*\n");
    writeFileSync(`${dataDir}/.gitignore`, "!kubeconfig\n");
    (await claimDataDir(options(3)))();
    expect(readFileSync(`${dataDir}/.gitignore`, "utf8")).toBe("!kubeconfig\n");
  });

  it("rejects a different number of members, and says what to do", async () => {
    (await claimDataDir(options(3)))();
    await expect(claimDataDir(options(1))).rejects.toThrow(
      "it contains a cluster with --members 3; use --members 3, choose another --data-dir, or move the folder aside",
    );
  });

  it("keeps the network mode of the first start", async () => {
    (await claimDataDir({ ...options(1), networkKind: "pods" }))();
    expect(recordedNetwork(dataDir)).toMatchObject({
      kind: "pods",
      podIps: "10.244.0.0/16,fd00:244::/48",
    });
    (await claimDataDir(options(1)))();
    recordSuccessfulStart(dataDir, 1);
    await expect(claimDataDir({ ...options(1), networkKind: "host" })).rejects.toThrow(
      "it contains a cluster with --network pods; use that",
    );
  });

  describe("when a member's data was removed", () => {
    const begin = async (members: number): Promise<void> => {
      (await claimDataDir(options(members)))();
      for (let i = 1; i <= members; i++) {
        mkdirSync(`${dataDir}/store-${i}/member/log`, { recursive: true });
        writeFileSync(`${dataDir}/store-${i}/member/identity.json`, identityOf(i));
      }
    };

    it("refuses to start the only member without its data", async () => {
      await begin(1);
      recordSuccessfulStart(dataDir, 1);
      rmSync(`${dataDir}/store-1`, { recursive: true });
      const sentence =
        "Cannot start the cluster: the data of store-1 in " +
        `${dataDir} is missing: its folder was deleted or emptied; restore it, or move ${dataDir} aside to create a new cluster`;
      await expect(claimDataDir(options(1))).rejects.toThrow(sentence);
      const refilled = { ...options(1), refillMembers: true };
      await expect(claimDataDir(refilled)).rejects.toThrow(sentence);
    });

    it("refuses to start if one of three members lost its data, unless a refill from peers is requested", async () => {
      await begin(3);
      recordSuccessfulStart(dataDir, 1);
      rmSync(`${dataDir}/store-2/member`, { recursive: true });
      await expect(claimDataDir(options(3))).rejects.toThrow("start once with --refill-members");
      (await claimDataDir({ ...options(3), refillMembers: true }))();
      // A member's identity does not follow from its ports: they may have changed since the first start.
      const identity = readFileSync(`${dataDir}/store-2/member/identity.json`, "utf8");
      expect(JSON.parse(identity)).toEqual(JSON.parse(identityOf(2)));
    });

    it("uses the members' logs to detect that a version 0.1.0 cluster has run before", async () => {
      await begin(1);
      writeFileSync(`${dataDir}/cluster.json`, '{"format":1,"members":1}\n');
      rmSync(`${dataDir}/store-1`, { recursive: true });
      (await claimDataDir(options(1)))();
      mkdirSync(`${dataDir}/log`, { recursive: true });
      writeFileSync(`${dataDir}/log/store-1.log`, "data directory opened\n");
      await expect(claimDataDir(options(1))).rejects.toThrow("the data of store-1");
    });

    it("starts a cluster whose first start was interrupted", async () => {
      await begin(3);
      rmSync(`${dataDir}/store-3`, { recursive: true });
      (await claimDataDir(options(3)))();
    });
  });

  it("reuses the previous number of nodes if the cluster record has it", () => {
    writeFileSync(`${dataDir}/cluster.json`, '{"format":1,"members":1,"hasRun":true}\n');
    expect(readNodeCount(dataDir)).toBeUndefined();
    recordSuccessfulStart(dataDir, 2);
    expect(readNodeCount(dataDir)).toBe(2);
    recordSuccessfulStart(dataDir, 0);
    expect(readNodeCount(dataDir)).toBe(0);
    writeFileSync(`${dataDir}/cluster.json`, '{"format":1,"members":1,"nodes":-1}\n');
    expect(() => readNodeCount(dataDir)).toThrow("is not a valid cluster record of this version");
  });

  it("rejects a folder with unrelated files", async () => {
    mkdirSync(`${dataDir}/photos`);
    await expect(claimDataDir(options(3))).rejects.toThrow(
      "it contains photos but no Sagong cluster",
    );
  });

  it("refuses a record that it cannot read", async () => {
    writeFileSync(`${dataDir}/cluster.json`, "{");
    await expect(claimDataDir(options(3))).rejects.toThrow(
      "is not a valid cluster record of this version",
    );
  });

  it("reports a file system on which the folder cannot be created", async () => {
    await expect(claimDataDir({ ...options(3), dataDir: "/proc/sagong/x" })).rejects.toThrow(
      /^Cannot create data directory \/proc\/sagong\/x: E[A-Z]+: .*choose another with --data-dir$/,
    );
  });
});
