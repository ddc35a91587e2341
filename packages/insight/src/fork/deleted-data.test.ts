import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  keyOf,
  type KubeObject,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  type Resource,
  STATEFUL_SETS,
  STORAGE_CLASSES,
} from "@sagong/api";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { assertDefined, seededRandom } from "@sagong/base";
import { judgeDataLoss } from "@sagong/client/objects";
import { describe, expect, it } from "vitest";
import { chainChanges, put, remove, scale } from "./changes.ts";
import { ClusterFork } from "./cluster-fork.ts";
import { type ClusterCopy, copiedItems, findCopied } from "./copy-cluster.ts";
import { drain } from "./drain.ts";
import { type Change, predictChange } from "./predict-change.ts";
import { closeAndCopy, clusterWith, CONTAINERS } from "./testing/small-cluster.ts";

const SEEDS = Number(process.env["SAGONG_FUZZ_SEEDS"] ?? 2);
const namespace = "shop";
const DB = { namespace, name: "db" };
const STORAGE: readonly Resource[] = [PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES];

type Choose = <T>(items: readonly T[]) => T;

describe("predictChange() with data", () => {
  it("names the claim and the volume of a replica that whenScaled deletes", async () => {
    const cluster = await drawCluster((items) => assertDefined(items[0], "a choice"));
    const { breaks } = await predictChange(cluster, scale(STATEFUL_SETS, DB, 1));
    expect(breaks.map(({ about, text }) => `${about} ${text}`)).toEqual([
      "persistentvolumeclaim/data-db-1 would be deleted with its replica, because statefulset/db has whenScaled: Delete. Its data would be lost",
      expect.stringMatching(/with persistentvolumeclaim\/data-db-1, because its reclaim policy/),
    ]);
  });

  it.each(Array.from({ length: SEEDS }, (_, at) => at + 1))(
    "names exactly the claims and volumes that the controllers delete, with seed %i",
    async (seed) => {
      const random = seededRandom(seed);
      const pick: Choose = (items) =>
        assertDefined(items[random.nextUint32() % items.length], "a choice");
      const cluster = await drawCluster(pick);
      const drawn = drawChanges(cluster, pick);
      const [first, second] = [pick(drawn), pick(drawn)];
      const pair = { title: "pair", change: chainChanges([first.change, second.change]) };
      const isPair = !first.change.targets.some(({ deletes }) => deletes);
      let count = 0;
      for (const { title, change, isPlain } of isPair ? [...drawn, pair as Drawn] : drawn) {
        const gone = await carryOut(cluster, change);
        const { breaks } = await predictChange(cluster, change);
        const named = breaks.filter(({ isLoss }) => isLoss).map(({ subject }) => subject?.name);
        expect({ title, planned: new Set(named) }).toEqual({ title, planned: gone });
        // An undo has no fork, and relies on the judge alone.
        const judged = isPlain ? await judge(cluster, change) : gone;
        expect({ title, judged }).toEqual({ title, judged: gone });
        count += gone.size;
      }
      expect(count).toBeGreaterThan(0);
    },
    120_000,
  );
});

interface Drawn {
  readonly title: string;
  readonly change: Change;
  /** Whether the targets say everything, and no controller chooses a pod. */
  readonly isPlain: boolean;
}

function drawChanges(cluster: ClusterCopy, pick: Choose): readonly Drawn[] {
  const one = (resource: Resource): KubeObject => pick(copiedItems(cluster, resource));
  const edit = (resource: Resource, spec: object, object = one(resource)): Change =>
    put(resource, {
      ...object,
      spec: { ...(object as { spec?: object }).spec, ...spec },
    } as KubeObject);
  const deletion = (resource: Resource): Change => remove(resource, keyOf(one(resource)));
  const plain = {
    "fewer replicas": edit(STATEFUL_SETS, { replicas: pick([0, 1]) }),
    "other ordinals": edit(STATEFUL_SETS, { ordinals: { start: 1 } }),
    "a policy with fewer replicas": edit(STATEFUL_SETS, {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: drawRetention(pick),
    }),
    "no set": deletion(STATEFUL_SETS),
    "no deployment": deletion(DEPLOYMENTS),
    "no pod": deletion(PODS),
    "no owner": remove(CONFIG_MAPS, { namespace, name: pick(["root", "middle", "other"]) }),
    "no claim": remove(PERSISTENT_VOLUME_CLAIMS, { namespace, name: "orders" }),
    "no namespace": remove(NAMESPACES, { name: namespace }),
    "a reclaim policy": edit(
      PERSISTENT_VOLUMES,
      { persistentVolumeReclaimPolicy: "Delete" },
      copiedItems(cluster, PERSISTENT_VOLUMES).find(({ status }) => status?.phase === "Released"),
    ),
  };
  const others = {
    "a scale": scale(pick([STATEFUL_SETS, DEPLOYMENTS]), DB, 0),
    "a rollout": edit(DEPLOYMENTS, workload("web", "none:2", ephemeral("Delete"))),
    "a drain": drain(pick(["a", "b"])),
  };
  return [
    ...Object.entries(plain).map(([title, change]) => ({ title, change, isPlain: true })),
    ...Object.entries(others).map(([title, change]) => ({ title, change, isPlain: false })),
  ];
}

async function drawCluster(pick: Choose): Promise<ClusterCopy> {
  const classes = ["Delete", "Retain"].map((reclaimPolicy) => {
    const metadata = { name: reclaimPolicy.toLowerCase() };
    const object = { metadata, provisioner: LOCAL_PROVISIONER, reclaimPolicy };
    return [STORAGE_CLASSES, object] as const;
  });
  const fork = await open(
    await clusterWith([NAMESPACES, { metadata: { name: namespace } }], ...classes),
  );
  const policy = (): string => pick(["Delete", "Retain"]);
  const create = (resource: Resource, name: string, fields: object, owners: KubeObject[] = []) => {
    const ownerReferences = owners.map(({ metadata: { name = "", uid = "" } }) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      name,
      uid,
    }));
    return fork.client.create(resource, {
      metadata: { namespace, name, ownerReferences },
      ...fields,
    });
  };
  const root = await create(CONFIG_MAPS, "root", {});
  const other = await create(CONFIG_MAPS, "other", {});
  const middle = await create(CONFIG_MAPS, "middle", {}, [root]);
  const owners = (): KubeObject[] => pick([[middle], [root], [middle, other], [root, middle], []]);
  const set = {
    ...workload("db", "none:1", pick([[], ephemeral(policy())])),
    persistentVolumeClaimRetentionPolicy: drawRetention(pick),
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec(policy()) }],
  };
  await create(STATEFUL_SETS, "db", { spec: set }, owners());
  await create(
    DEPLOYMENTS,
    "db",
    { spec: workload("web", "none:1", ephemeral(policy())) },
    owners(),
  );
  await create(PERSISTENT_VOLUME_CLAIMS, "orders", { spec: claimSpec(policy()) }, owners());
  await create(PERSISTENT_VOLUME_CLAIMS, "old", { spec: claimSpec("Retain") });
  await fork.runUntilStable();
  await fork.client.delete(PERSISTENT_VOLUME_CLAIMS, { namespace, name: "old" });
  return closeAndCopy(fork);
}

function drawRetention(pick: Choose): object {
  return { whenScaled: pick(["Delete", "Retain"]), whenDeleted: pick(["Delete", "Retain"]) };
}

function workload(app: string, image: string, volumes: readonly object[]): object {
  const spec = { containers: CONTAINERS.map((one) => ({ ...one, image })), volumes };
  const template = { metadata: { labels: { app } }, spec };
  return { replicas: 2, selector: { matchLabels: { app } }, template };
}

function ephemeral(policy: string): readonly object[] {
  return [{ name: "work", ephemeral: { volumeClaimTemplate: { spec: claimSpec(policy) } } }];
}

function claimSpec(policy: string): object {
  const resources = { requests: { storage: "1Gi" } };
  return { accessModes: ["ReadWriteOnce"], storageClassName: policy.toLowerCase(), resources };
}

function open(cluster: ClusterCopy): Promise<ClusterFork> {
  return ClusterFork.open({ ...cluster, canStart: async () => true });
}

/** The names of the claims and volumes that disappear from the whole cluster. */
async function carryOut(cluster: ClusterCopy, change: Change): Promise<ReadonlySet<string>> {
  const fork = await open(cluster);
  await change(fork);
  const after = await closeAndCopy(fork);
  const gone = STORAGE.flatMap((resource) =>
    copiedItems(cluster, resource).filter(
      (one) => findCopied(after, resource, keyOf(one))?.metadata.uid !== one.metadata.uid,
    ),
  );
  return new Set(gone.map(({ metadata }) => metadata.name));
}

async function judge(cluster: ClusterCopy, { targets }: Change): Promise<ReadonlySet<unknown>> {
  const losses = await judgeDataLoss({
    writes: targets.map(({ resource, key, object }) => ({ resource, key, after: object })),
    holders: STORAGE.flatMap((resource) =>
      copiedItems(cluster, resource).map((object) => ({ resource, object })),
    ),
    read: async ({ kind }, key) => {
      const found = cluster.objects.find(({ resource }) => resource.kind === kind);
      return found && findCopied(cluster, found.resource, key);
    },
  });
  return new Set(losses.map(({ object }) => object.metadata.name));
}
