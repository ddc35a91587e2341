/** Moves of volumes, with the real API server and the real scripts. Two folders stand for servers. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import {
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
} from "@sagong/api";
import { localVolume, nodeOfVolume } from "@sagong/api/types";
import { CommandError } from "@sagong/client/session";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import type { AppState } from "../backups/app-volumes.ts";
import { moveVolumes } from "./move-volumes.ts";
import { planMoves, type RemovalServer } from "./plan-removal.ts";
import { parseServerFacts } from "../servers/server-facts.ts";
import type { SshConnection } from "../servers/ssh-connection.ts";

const WAIT = { interval: 5, timeout: 20_000 };
const FILL = `echo rows >table && chmod 640 table && ln -s table link && ln table twin
mkdir -m 700 'odd -name' && truncate -s 1M sparse && echo dump >"$PWD.pending-dump"`;

describe.skipIf(process.platform !== "linux")("moveVolumes()", () => {
  let cluster: ReleaseCluster;
  let root = "";
  let count = 0;
  beforeAll(async () => {
    cluster = await openReleaseCluster({ bindsVolumes: true });
    root = mkdtempSync(`${tmpdir()}/sagong-move-`);
  });
  afterAll(async () => {
    await cluster.close();
    rmSync(root, { recursive: true });
  });

  const folderOf = (node: string, namespace: string): string =>
    `${root}/${node}/node/volumes/pvc-${namespace}`;

  async function createApp(): Promise<string> {
    const { client } = cluster;
    const namespace = `shop-${++count}`;
    const name = `pvc-${namespace}`;
    const path = folderOf("b", namespace);
    mkdirSync(path, { recursive: true });
    execFileSync("sh", ["-ec", FILL], { cwd: path });
    await client.create(NAMESPACES, { metadata: { name: namespace } });
    const resources = { requests: { storage: "1Gi" } };
    const claim = await client.create(CLAIMS, {
      metadata: { namespace, name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources, volumeName: name },
    });
    const place = { name, path, nodeName: "b", claim, reclaimPolicy: "Delete" };
    await client.create(VOLUMES, localVolume(place));
    await expectVolume(namespace, "b");
    return namespace;
  }

  function serverOf(name: string): RemovalServer {
    const reached = { destination: name, facts: parseServerFacts(`data=${root}/${name}`) };
    return { name, node: undefined, reached };
  }

  /** `before` runs ahead of each script and of each write to the API, and may fail. */
  async function move(namespace: string, before: (step: string) => void): Promise<void> {
    const { client } = cluster;
    const app: AppState = {
      namespace,
      pods: (await client.list(PODS, { namespace })).items,
      claims: (await client.list(CLAIMS, { namespace })).items,
      volumes: (await client.list(VOLUMES)).items,
      liveNodes: ["a", "b"].map((name) => ({ metadata: { name, uid: "", resourceVersion: "1" } })),
    };
    const run = (node: string, action: string, script: string, input?: Buffer): Buffer => {
      before(`${node}: ${action}`);
      const own = script.replace(/^data=\$\(.*/m, `data=${root}/${node}`);
      expect(own).not.toBe(script);
      return execFileSync("sh", ["-euc", own], { input });
    };
    const connect = (node: string): Promise<SshConnection> => {
      const connection: Pick<SshConnection, "pipeScript" | "runScript"> = {
        runScript: async (action, script) => String(run(node, action, script)),
        pipeScript: async (action, script, _receiver, other) =>
          void run("a", action, other, run(node, action, `echo Welcome; ${script}`)),
      };
      return Promise.resolve(connection as SshConnection); // A move uses only these methods.
    };
    const session = cluster.session(namespace);
    const send = session.calls.json.bind(session.calls);
    vi.spyOn(session.calls, "json").mockImplementation(async (request) => {
      if (request.method !== "GET" && !request.path.includes("/leases")) before(request.path);
      return send(request);
    });
    const moves = planMoves(app, { leaving: [serverOf("b")], staying: [serverOf("a")] });
    const interrupt = new AbortController().signal;
    const context = { pool: { connect }, say: () => {}, interrupt, timeoutMs: WAIT.timeout };
    await moveVolumes(session, { app, moves }, context);
  }

  async function expectVolume(namespace: string, node: string): Promise<void> {
    const path = folderOf(node, namespace);
    await vi.waitFor(async () => {
      const volume = await cluster.client.get(VOLUMES, { name: `pvc-${namespace}` });
      expect([nodeOfVolume(volume), volume.spec?.local?.path]).toEqual([node, path]);
      const claim = await cluster.client.get(CLAIMS, { namespace, name: "data" });
      expect(claim.status?.phase).toBe("Bound");
    }, WAIT);
    expect(readdirSync(path).toSorted()).toEqual(["link", "odd -name", "sparse", "table", "twin"]);
    expect(readFileSync(`${path}/link`, "utf8")).toBe("rows\n");
    expect(statSync(`${path}/twin`)).toMatchObject({ mode: 0o100_640, nlink: 2 });
    expect(readFileSync(`${path}.pending-dump`, "utf8")).toBe("dump\n");
  }

  it("loses nothing and continues, wherever the command has died", async () => {
    let steps = 0;
    for (let hasDied = true; hasDied; steps++) {
      const namespace = await createApp();
      let left = steps;
      const die = (): void => {
        if (left-- <= 0) throw new CommandError("died");
      };
      hasDied = await move(namespace, die).then(
        () => false,
        (error: unknown) => (expect(error).toMatchObject({ message: "died" }), true),
      );
      await move(namespace, () => {});
      await expectVolume(namespace, "a");
      expect(readFileSync(`${folderOf("b", namespace)}/table`, "utf8")).toBe("rows\n");
    }
    expect(steps).toBeGreaterThan(9);
  }, 120_000);

  it.each(["echo other >sparse", "chmod 600 table", "rm link", "rmdir 'odd -name'"])(
    "keeps the original attached when the copy differs by: %s",
    async (damage) => {
      const namespace = await createApp();
      const cwd = `${root}/a/node/volumes/.moving-pvc-${namespace}/pvc-${namespace}`;
      const moved = move(namespace, (step) => {
        if (step === "a: check data") execFileSync("sh", ["-ec", damage], { cwd });
      });
      await expect(moved).rejects.toThrow(/the copy of data on a has the checksum \w+, expected/);
      await expectVolume(namespace, "b");
      expect(readdirSync(`${root}/a/node/volumes`).join()).not.toContain(`pvc-${namespace}`);
    },
  );
});
