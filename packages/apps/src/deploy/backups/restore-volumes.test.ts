/** The swap of volumes, with the real API server and controller of volumes, and simulated agents. */
import { BACKUP } from "@sagong/addons/annotations";
import {
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
} from "@sagong/api";
import { localVolume, nodeOfVolume } from "@sagong/api/types";
import type { Session } from "@sagong/client/session";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import { type AppState, chooseVolumes } from "./app-volumes.ts";
import { chooseSnapshot, placeVolumes } from "./plan-restore.ts";
import { swapVolumes } from "./restore-volumes.ts";

const WAIT = { interval: 5, timeout: 20_000 };
const SNAPSHOT = { id: "4bba301e", atMs: 0, node: "b", claimUid: "", hasDump: false, folder: "" };

let cluster: ReleaseCluster;
let count = 0;
beforeAll(async () => {
  cluster = await openReleaseCluster({ bindsVolumes: true });
});
afterAll(() => cluster.close());

/** Creates a namespace whose pod uses a volume on node b. */
async function createApp(): Promise<string> {
  const { client } = cluster;
  const namespace = `shop-${++count}`;
  const name = `pvc-${namespace}`;
  await client.create(NAMESPACES, { metadata: { name: namespace } });
  const resources = { requests: { storage: "1Gi" } };
  const claim = await client.create(CLAIMS, {
    metadata: { namespace, name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources, volumeName: name },
  });
  const place = { name, path: "/b/data", nodeName: "b", claim, reclaimPolicy: "Delete" };
  await client.create(VOLUMES, localVolume(place));
  await createPod(namespace, "db", "b");
  await createPod(namespace, "waiting", undefined); // A controller would create this pod.
  await expectVolume(namespace, "b");
  return namespace;
}

async function createPod(namespace: string, name: string, nodeName?: string): Promise<void> {
  await cluster.client.create(PODS, {
    metadata: { namespace, name, annotations: { [BACKUP]: "keys" } },
    spec: {
      nodeName,
      terminationGracePeriodSeconds: 0,
      containers: [{ name, image: "db" }],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
    },
  });
}

async function readApp(namespace: string): Promise<AppState> {
  const { client } = cluster;
  return {
    namespace,
    pods: (await client.list(PODS, { namespace })).items,
    claims: (await client.list(CLAIMS, { namespace })).items,
    volumes: (await client.list(VOLUMES)).items,
    liveNodes: ["a", "b"].map((name) => ({ metadata: { name, uid: name, resourceVersion: "1" } })),
  };
}

interface RestoreOptions {
  readonly server?: string;
  /** Answers a request to the agent of a node. */
  readonly agent?: typeof swapFolders;
}

async function restore(
  session: Session,
  said: string[],
  { server, agent = swapFolders }: RestoreOptions = {},
): Promise<void> {
  const { calls, namespace } = session;
  const send = calls.json.bind(calls);
  vi.spyOn(calls, "json").mockImplementation((request) => {
    const node = /nodes\/(\w+)\/proxy\/backups$/.exec(request.path)?.[1];
    return node === undefined ? send(request) : agent(namespace, node);
  });
  const app = await readApp(namespace);
  const placed = placeVolumes(app, chooseVolumes(app, []), server);
  const restores = placed.map((volume) => chooseSnapshot(volume, [SNAPSHOT], {}));
  const say = (sentence: string): void => void said.push(sentence);
  await swapVolumes(session, { app, restores, say, timeoutMs: WAIT.timeout });
}

/** Also checks that no pod can be using the folder. */
async function swapFolders(namespace: string, node: string): Promise<object> {
  const { pods, volumes } = await readApp(namespace);
  expect(pods.map(({ metadata }) => metadata.name)).toEqual(["waiting"]);
  expect(volumes.map(({ metadata }) => metadata.name)).not.toContain(`pvc-${namespace}`);
  return { result: { path: `/${node}/data`, previous: node === "b" ? "/b/before" : undefined } };
}

function expectVolume(namespace: string, node: string): Promise<void> {
  return vi.waitFor(async () => {
    const volume = await cluster.client.get(VOLUMES, { name: `pvc-${namespace}` });
    expect([nodeOfVolume(volume), volume.spec?.local?.path]).toEqual([node, `/${node}/data`]);
    expect(volume.metadata.deletionTimestamp).toBeUndefined();
    const claim = await cluster.client.get(CLAIMS, { namespace, name: "data" });
    expect(claim.status?.phase).toBe("Bound");
  }, WAIT);
}

it("swapVolumes() moves a volume after its pod has ended, and names the previous data", async () => {
  const [namespace, said] = [await createApp(), []];
  await restore(cluster.session(namespace), said, { server: "a" });
  await expectVolume(namespace, "a");
  expect(said).toEqual(["Stopping pod db", "The previous data of data stays in /b/data on b"]);
});

it.each([
  ["a", "data has its previous volume again"],
  ["b", "data may have the restored data, with the previous data in /b/data.before-restore-*"],
])("swapVolumes() attaches the volume again if node %s does not answer", async (server, text) => {
  const [namespace, said] = [await createApp(), []];
  const agent = () => Promise.reject(new Error("no answer"));
  await expect(restore(cluster.session(namespace), said, { server, agent })).rejects.toThrow(
    "no answer",
  );
  await expectVolume(namespace, "b");
  expect(said.at(-1)).toContain(text);
});

it.each([0, 1, 2, 3, 4, 5])(
  "a restore that dies after %i writes is finished on the same node by the next one",
  async (writes) => {
    const namespace = await createApp();
    let left = writes;
    const onWrite = (): void => {
      if (left-- <= 0) throw new Error("killed");
    };
    await expect(restore(cluster.session(namespace, { onWrite }), [])).rejects.toThrow("killed");
    const said: string[] = [];
    await restore(cluster.session(namespace), said);
    await expectVolume(namespace, "b");
    expect(said.at(-1)).toBe("The previous data of data stays in /b/before on b");
  },
);
