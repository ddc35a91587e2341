/** This version opens the data folders of every release with their complete content. */
import { globSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { MaintenanceService } from "@sagong/kv/testing";
import { createChannel } from "@sagong/rpc";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findReleasedData } from "./support/released-data.ts";
import {
  fromOldestFormat,
  type ObjectRecord,
  type OldestKeys,
  readRecord,
  readRecordedKeys,
  readRecordedObjects,
  parseEtcdctlKeys,
} from "./support/released-records.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findTool, isSince, RELEASES, run } from "../support/tools.ts";

const OLDEST = "e44a8b7";
const ETCDCTL = findTool("etcdctl");
const hasTools = findTool("kubectl") !== undefined && ETCDCTL !== undefined;
const FOLDERS = [OLDEST, ...RELEASES].map((commit) => ({
  commit,
  folder: findReleasedData(commit) ?? "",
}));
const isMissing = !hasTools || FOLDERS.some(({ folder }) => folder === "");
/** The history in the folders would end after a day. */
const TEN_YEARS = "87600h";
const ALL_KEYS = ["get", "--prefix", "", "-w", "json"];

async function unpack(archive: string, into: string): Promise<void> {
  const { code, stderr } = await run("tar", ["-xzf", archive, "-C", into]);
  if (code !== 0) throw new Error(stderr);
}

describe.skipIf(isMissing).each(FOLDERS)(
  "a store folder written by $commit",
  ({ commit, folder }) => {
    let root = "";
    let member: StoreProcess | undefined;

    async function etcdctl(args: readonly string[], user = commit === OLDEST ? "" : "root:r") {
      const flags = [`--endpoints=${member?.endpoint}`, `--user=${user}`, "--command-timeout=30s"];
      const { stdout, stderr } = await run(ETCDCTL ?? "", [
        ...flags,
        "--dial-timeout=30s",
        ...args,
      ]);
      return stdout + stderr;
    }

    beforeAll(async () => {
      root = mkdtempSync(`${tmpdir()}/sagong-upgrade-`);
      await unpack(`${folder}/store.tgz`, root);
      const dataDir = commit === OLDEST ? `${root}/member-1` : root;
      type Identity = { members: [{ name: string; peerUrls: [string] }] };
      const [{ name, peerUrls }] = readRecord<Identity>(dataDir, "member/identity.json").members;
      const flags = {
        name,
        "data-dir": dataDir,
        "initial-advertise-peer-urls": peerUrls[0],
        "initial-cluster": `${name}=${peerUrls[0]}`,
      };
      [member] = await storeCluster(root, { count: 1, flags });
      await member?.start();
    });
    afterAll(async () => {
      await member?.end("SIGKILL");
      rmSync(root, { recursive: true, force: true });
    });

    async function hashForClients(): Promise<number> {
      return Number(/"hash":(\d+)/.exec(await etcdctl(["endpoint", "hashkv", "-w", "json"]))?.[1]);
    }

    /** Releases before ade8ad53 also returned the members' hash to clients. */
    async function hashForMembers(): Promise<number> {
      const channel = createChannel({ endpoint: String(member?.flags["listen-peer-urls"]) });
      const method = { ...MaintenanceService.methods.hashKv, path: "/sagong.store.PeerState/Hash" };
      return (await channel.unary(method, { revision: 0 }).finally(() => channel.close())).hash;
    }

    it("has the same history hash as when it was recorded", async () => {
      type Hashed = { hash?: number; hashkv?: { hash: number } };
      const record = readRecord<Hashed>(folder, "store-keys.json");
      await etcdctl(ALL_KEYS); // Waits until the log is applied.
      const hash = await (isSince("ade8ad53", commit) ? hashForClients() : hashForMembers());
      expect(hash).toBe(record.hash ?? record.hashkv?.hash);
    });

    it.runIf(commit === OLDEST)("has all keys, with their revisions and values", async () => {
      const { keys } = readRecord<{ keys: OldestKeys }>(folder, "store-keys.json");
      expect([...parseEtcdctlKeys(await etcdctl(ALL_KEYS)).values()]).toMatchObject(
        fromOldestFormat(keys),
      );
    });

    it.runIf(commit !== OLDEST)("has its keys, lease, users and roles", async () => {
      const record = readRecord<Record<string, number>>(folder, "store-keys.json");
      expect(parseEtcdctlKeys(await etcdctl(ALL_KEYS)).size).toBe(record["keys"]);
      expect(await etcdctl(["lease", "list"])).toContain(`found ${record["leases"]} leases`);
      expect(await etcdctl(["user", "list"])).toBe("ann\nroot\n");
      expect(await etcdctl(["get", "k000", "k001", "--keys-only"], "ann:a")).toMatch(/^k000/);
      expect(await etcdctl(["get", "k001"], "ann:a")).toContain("permission denied");
    });
  },
);

describe.skipIf(isMissing).each(FOLDERS)(
  "a cluster folder written by $commit",
  ({ commit, folder }) => {
    const cluster = new LocalCluster(7_000, [`--history=${TEN_YEARS}`]).withDefaultNetwork();
    const nameOf = ({ kind, metadata }: ObjectRecord): string => `${kind}/${metadata.name}`;
    const volumeFiles = (): string[] => globSync(`${cluster.dataDir}/node-1/volumes/pvc-*/f`);
    const createdAt = (path: string): number => statSync(path).birthtimeMs;
    let createdBefore: readonly number[] = [];

    beforeAll(async () => {
      await unpack(`${folder}/cluster.tgz`, cluster.dataDir);
      createdBefore = volumeFiles().map(createdAt);
      await cluster.start();
    });
    afterAll(() => cluster.stop());

    it("has all keys of its clients on each member, with their revisions and values", async () => {
      const expected = readRecordedKeys(folder);
      for (const endpoint of cluster.endpoints) {
        const { stdout } = await cluster.etcdctl(ALL_KEYS, {
          env: { ETCDCTL_ENDPOINTS: endpoint },
        });
        const found = parseEtcdctlKeys(stdout);
        expect(expected.map(({ key }) => found.get(key))).toMatchObject(expected);
      }
    });

    it("has all objects with their content, and hides their keys from clients without a certificate", async () => {
      const objects = readRecordedObjects(folder);
      const kinds = [...new Set(objects.map(({ kind }) => kind))];
      const { stdout } = await cluster.kubectl([
        "get",
        kinds.join(","),
        "-n",
        "shop",
        "-o",
        "json",
      ]);
      const { items } = JSON.parse(stdout) as { items: ObjectRecord[] };
      const found = new Map(items.map((object) => [nameOf(object), object]));
      for (const object of objects) {
        const { kind, metadata, data, binaryData, spec } = object;
        const content = JSON.parse(JSON.stringify({ data, binaryData, spec })) as object;
        expect(found.get(nameOf(object))).toMatchObject({
          kind,
          metadata: { name: metadata.name, uid: metadata.uid },
          ...content,
        });
      }
      const { stderr } = await cluster.etcdctl(["get", "--prefix", "/registry/secrets"]);
      expect(stderr).toContain("permission denied");
    });

    it.runIf(commit !== OLDEST)("still has the file that was written to its volume", async () => {
      // The volume's pod writes the same line at each start, so only the time shows a new file.
      expect(volumeFiles().map(createdAt)).toEqual(createdBefore);
      await expect
        .poll(() => volumeFiles().map((path) => readFileSync(path, "utf8")))
        .toEqual([expect.stringMatching(/^(?:kept\n)+$/)]);
    });

    it.runIf(isSince("ade8ad53", commit))(
      "keeps its history, and keeps large integers exact",
      async () => {
        const { stdout } = await cluster.kubectl([
          "get",
          "site",
          "docs",
          "-n",
          "shop",
          "-o",
          "json",
        ]);
        expect(stdout).toContain("9007199254740993");
        const history = await cluster.sagong(["history", "configmap/settings", "-n", "shop"]);
        expect(history.stdout).toMatch(/red → green.*green → blue/s);
      },
    );

    it.runIf(isSince("5074c7942", commit))(
      "rolls a project back to its first release",
      async () => {
        const version = ["get", "configmap/page", "-n", "blog", "-o", "jsonpath={.data.version}"];
        expect((await cluster.kubectl(version)).stdout).toBe("2");
        const { code, stdout, stderr } = await cluster.sagong(["rollback", "-p", "blog", "--yes"]);
        expect(code, `${stdout}${stderr}`).toBe(0);
        expect((await cluster.kubectl(version)).stdout).toBe("1");
      },
    );

    it("allows updates of all objects, despite validation rules that were added later", async () => {
      const names = readRecordedObjects(folder)
        .filter(({ metadata }) => metadata.namespace === "shop")
        .map(nameOf);
      const { code, stderr } = await cluster.kubectl(["label", ...names, "-n", "shop", "seen=yes"]);
      expect([code, stderr]).toEqual([0, ""]);
    });

    it.runIf(commit === OLDEST)(
      "allows server-side apply to objects without managedFields",
      async () => {
        const metadata = { name: "settings", namespace: "shop" };
        const input = JSON.stringify({
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata,
          data: { a: "2" },
        });
        const apply = ["apply", "--server-side", "-f", "-"];
        const other = await cluster.kubectl([...apply, "--field-manager=other"], { input });
        expect(other.stderr).toContain('conflict with "before-first-apply" using v1: .data.a');
        // kubectl may change fields that its own annotation lists.
        const own = await cluster.kubectl(apply, { input });
        expect(own.stdout).toBe("configmap/settings serverside-applied\n");
      },
    );
  },
);
