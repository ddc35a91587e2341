/** Rehearsals with the real API server and a simulated agent. */
import { BACKUP, BACKUP_RESTORE, RESTORE_ONLY } from "@sagong/addons/annotations";
import { NAMESPACES, NETWORK_POLICIES, PERSISTENT_VOLUMES, PODS, SECRETS } from "@sagong/api";
import { JOIN_NETWORK } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import { chooseVolumes } from "./app-volumes.ts";
import { chooseSnapshot } from "./plan-restore.ts";
import { rehearseRestore } from "./rehearse-restore.ts";

const SNAPSHOT = { id: "4bba301e", atMs: 0, node: "a", claimUid: "", hasDump: true, folder: "" };
const DIGEST = `sha256:${"0".repeat(64)}`;

let cluster: ReleaseCluster;
beforeAll(async () => void (cluster = await openReleaseCluster()));
afterAll(() => cluster.close());

function podOf(name: string, hooks: object, status: Pod["status"]): Pod {
  const volumes = [
    { name: "data", persistentVolumeClaim: { claimName: name } },
    { name: "socket", hostPath: { path: "/run/db" } },
    { name: "shared", nfs: { server: "files.test", path: "/" } },
  ];
  const main = {
    name,
    image: `sagong.alt/shop/db@${DIGEST}`,
    ports: [{ containerPort: 5432, hostPort: 5432 }],
    envFrom: [{ secretRef: { name: "variables" } }],
    volumeMounts: volumes.map((one) => ({ name: one.name, mountPath: `/${one.name}` })),
  };
  return {
    metadata: { name, annotations: { [BACKUP]: "keys", [JOIN_NETWORK]: "vpn", ...hooks } },
    spec: { containers: [main, { name: "sidecar", image: "mailer" }], volumes },
    status,
  };
}

interface Scene {
  readonly status?: Pod["status"];
  /** The agent's error. The namespace is then not kept. */
  readonly error?: string;
}

/** Rehearses a database and a worker's files. Returns the requests about backups. */
async function rehearse(
  namespace: string,
  { status = { podIP: "10.244.0.2" }, error }: Scene = {},
): Promise<readonly unknown[]> {
  await cluster.client.create(NAMESPACES, { metadata: { name: namespace } });
  for (const name of ["keys", "variables"])
    await cluster.client.create(SECRETS, { metadata: { namespace, name } });
  const session = cluster.session(namespace);
  const send = session.calls.json.bind(session.calls);
  const requests: unknown[] = [];
  vi.spyOn(session.calls, "withSignal").mockReturnValue(session.calls);
  vi.spyOn(session.calls, "json").mockImplementation((request) => {
    if (!request.path.includes("/proxy/")) return send(request);
    if (request.body) requests.push(request.body);
    return Promise.resolve(error ? { error } : { result: { path: "/copy" } });
  });
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claims = ["db", "worker"].map((name) => asStored({ metadata: { name }, spec }));
  const pods = [podOf("db", { [BACKUP_RESTORE]: "psql" }, status), podOf("worker", {}, status)];
  const app = {
    namespace,
    pods: pods.map((pod) => asStored(pod)),
    claims,
    volumes: [],
    liveNodes: [],
  };
  const restores = chooseVolumes(app, []).map((one) =>
    chooseSnapshot({ ...one, target: "a" }, [SNAPSHOT], {}),
  );
  // No controller finishes the deletion of a namespace here.
  const timeoutMs = error ? 0 : 20_000;
  await rehearseRestore(session, { app, restores, say: () => {}, timeoutMs, keep: !error });
  return requests;
}

it("a rehearsal starts only the hook's container, without ways to the app or its backups", async () => {
  const requests = await rehearse("shop");
  const { client } = cluster;
  const scratch = { namespace: "shop-rehearsal" };
  const pair = [
    { action: "stage", namespace: "shop" },
    { action: "commit", ...scratch },
  ];
  expect(requests).toMatchObject([...pair, ...pair]);
  const [pod, ...others] = (await client.list(PODS, scratch)).items;
  expect(others).toEqual([]);
  expect(pod?.metadata.annotations).toEqual({ [BACKUP]: RESTORE_ONLY, [BACKUP_RESTORE]: "psql" });
  expect(pod?.spec?.containers).toMatchObject([
    { image: `sagong.alt/shop-rehearsal/db@${DIGEST}` },
  ]);
  expect(JSON.stringify(pod?.spec)).not.toMatch(/hostP|nfs|socket/);
  expect((await client.list(SECRETS, scratch)).items).toMatchObject([
    { metadata: { name: "variables" } },
  ]);
  expect((await client.list(NETWORK_POLICIES, scratch)).items).toHaveLength(1);
  const volume = { spec: { claimRef: scratch, persistentVolumeReclaimPolicy: "Delete" } };
  expect((await client.list(PERSISTENT_VOLUMES)).items).toMatchObject([volume, volume]);
});

it("a failed rehearsal deletes its namespace", async () => {
  await expect(rehearse("failed", { error: "wrong password" })).rejects.toThrow("wrong password");
  const { metadata } = await cluster.client.get(NAMESPACES, { name: "failed-rehearsal" });
  expect(metadata.deletionTimestamp).toBeDefined();
});

it("a rehearsal refuses a namespace that it has not created", async () => {
  await cluster.client.create(NAMESPACES, { metadata: { name: "band-rehearsal" } });
  await expect(rehearse("band")).rejects.toThrow("band-rehearsal is in use");
});

it("a rehearsal refuses a hook that would reach the app's database on 127.0.0.1", async () => {
  await expect(rehearse("local", { status: { podIP: "127.1.0.2" } })).rejects.toThrow("--files");
});
