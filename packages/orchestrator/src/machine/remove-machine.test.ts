import { NODES, PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES, PODS } from "@sagong/api";
import { DATA_FOLDERS } from "@sagong/api/extensions";
import type { NodeSelectorTerm } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it, onTestFinished } from "vitest";
import type { ControlPlaneAdmin } from "./control-plane-admin.ts";
import { removeMachine } from "./remove-machine.ts";

const ON_B = { operator: "In", values: ["b"] };
const BY_NAME = { matchFields: [{ key: "metadata.name", ...ON_B }] };
const BY_LABEL = { matchExpressions: [{ key: "kubernetes.io/hostname", ...ON_B }] };

it.each([BY_NAME, BY_LABEL])(
  "removeMachine() names a volume with %j, and needs a yes",
  async (term) => {
    const { client, said, remove } = await openCluster(term);
    const before = await client.list(NODES);
    await expect(remove("b", false)).rejects.toThrow("add --yes");
    expect(said).toEqual([expect.stringContaining("shop/data in /data")]);
    expect((await client.list(NODES)).items).toEqual(before.items);
    await remove("b", true);
    expect((await client.list(NODES)).items).toMatchObject([{ metadata: { name: "a" } }]);
    expect((await client.list(PERSISTENT_VOLUMES)).items).toHaveLength(1);
  },
);

it("removeMachine() needs no yes for a machine without volumes", async () => {
  const { client, remove } = await openCluster(BY_NAME);
  await remove("a", false);
  expect((await client.list(NODES)).items).toMatchObject([{ metadata: { name: "b" } }]);
});

it("removeMachine() names backups and the claims of the machine's pods", async () => {
  const { client, said, remove } = await openCluster(BY_NAME);
  const annotations = { [DATA_FOLDERS]: "/backups" };
  await client.patch(NODES, { name: "a" }, { metadata: { annotations } }, { type: "merge" });
  const { metadata } = await client.create(PODS, {
    metadata: { namespace: "default", name: "web" },
    spec: { nodeName: "a", containers: [{ name: "main", image: "none" }] },
  });
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "web", uid: metadata.uid }];
  await client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { namespace: "default", name: "web-work", ownerReferences },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  await remove("a", false);
  expect(said.slice(0, 2)).toEqual([
    "The claim default/web-work is deleted with its owner pod/web.",
    expect.stringContaining("backups in /backups stay on a"),
  ]);
});

async function openCluster(term: NodeSelectorTerm) {
  const clock = realClock();
  const cluster = await openMemoryCluster({ clock });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  for (const name of ["a", "b"]) await client.create(NODES, { metadata: { name } });
  const spec = {
    local: { path: "/data" },
    nodeAffinity: { required: { nodeSelectorTerms: [term] } },
    claimRef: { namespace: "shop", name: "data" },
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
  };
  await client.create(PERSISTENT_VOLUMES, { metadata: { name: "v" }, spec });
  const said: string[] = [];
  const { signal } = new AbortController();
  const admin: unknown = { client, store: { memberList: () => ({ members: [] }) } };
  const remove = (name: string, answer: boolean): Promise<void> =>
    removeMachine(
      {
        name,
        timeoutMs: 60_000,
        confirm: (warning) => {
          said.push(warning);
          return Promise.resolve(answer);
        },
      },
      admin as ControlPlaneAdmin, // Worker nodes have no store member.
      { clock, signal, say: (sentence) => said.push(sentence) },
    );
  return { client, said, remove };
}
