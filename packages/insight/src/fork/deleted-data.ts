/**
 * Names the claims, volumes and snapshots that a change deletes. `judgeDataLoss` gets the change
 * itself, and what the fork's controllers have done about it.
 */
import {
  apiVersionOf,
  keyOf,
  type KubeObject,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  type Resource,
  STATEFUL_SETS,
} from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import {
  type DataHolder,
  dataKindOf,
  type DataLoss,
  type DataWrite,
  judgeDataLoss,
} from "@sagong/client/objects";
import { problemAnswer } from "../why/answer.ts";
import { subjectOf } from "../why/subjects.ts";
import { type ClusterCopy, copiedItems, findCopied, readObject } from "./copy-cluster.ts";
import type { Break } from "./outcome/problem-changes.ts";
import type { ChangeTarget } from "./predict-change.ts";

/** The objects of a fork whose fate decides about data, by UID. */
export type DataState = ReadonlyMap<string, DataHolder>;

export async function readDataState(client: ObjectClient): Promise<DataState> {
  const state = new Map<string, DataHolder>();
  const resources: readonly Resource[] = [...STORAGE, STATEFUL_SETS, PODS];
  for (const resource of resources) {
    for (const object of (await client.list(resource)).items)
      if (!object.metadata.deletionTimestamp) state.set(object.metadata.uid, { resource, object });
  }
  return state;
}

/** `whole` is the copy from which nothing is set aside. */
export async function explainDeletedData(
  whole: ClusterCopy,
  targets: readonly ChangeTarget[],
  { before, after }: { readonly before: DataState; readonly after: DataState },
): Promise<readonly Break[]> {
  const asked = targets.flatMap(({ resource, key, object, deletes }): readonly DataWrite[] => [
    ...(deletes ? [{ resource, key }] : []),
    ...(object ? [{ resource, key, after: object }] : []),
  ]);
  const observed = [...before].flatMap(([uid, { resource, object }]): readonly DataWrite[] => {
    const now = after.get(uid)?.object;
    const isChanged = !now || now.metadata.generation !== object.metadata.generation;
    return isChanged ? [{ resource, key: keyOf(object), after: now }] : [];
  });
  const read = new Map<string, Promise<KubeObject | undefined>>();
  const resources = [...whole.objects.map(({ resource }) => resource), ...(whole.served ?? [])];
  const losses = await judgeDataLoss({
    writes: [...asked, ...observed],
    holders: [
      ...STORAGE.flatMap((resource) =>
        copiedItems(whole, resource).map((object) => ({ resource, object })),
      ),
      ...(await readSnapshots(whole, targets)),
    ],
    read: async ({ apiVersion, kind }, { namespace, name }) => {
      const resource = resources.find(
        (one) => one.kind === kind && groupOf(apiVersionOf(one)) === groupOf(apiVersion),
      );
      if (!resource) return undefined;
      const key = resource.namespaced ? { namespace, name } : { name };
      const id = [apiVersion, kind, key.namespace, name].join(" ");
      if (!read.has(id)) read.set(id, readObject(whole, resource, key));
      return read.get(id);
    },
  });
  return losses.map((loss) => answerOf(loss, whole, losses));
}

const STORAGE: readonly Resource[] = [PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES];

function groupOf(apiVersion: string): string {
  return apiVersion.slice(0, apiVersion.indexOf("/") + 1);
}

/** A copy has no snapshots, so they are read if the change deletes anything. */
async function readSnapshots(
  { served = [], read }: ClusterCopy,
  targets: readonly ChangeTarget[],
): Promise<readonly DataHolder[]> {
  if (!targets.some(({ deletes }) => deletes)) return [];
  const found: DataHolder[] = [];
  for (const resource of served.filter((one) => dataKindOf(one) === "snapshot")) {
    const reply = await read({ kind: "list", resource });
    const named = targets.filter((one) => one.resource.kind === resource.kind);
    const items =
      reply.kind === "objects" ? reply.items : named.map(({ key }) => ({ metadata: key }));
    for (const object of items) found.push({ resource, object });
  }
  return found;
}

function answerOf(
  { resource, object, cause, isEphemeral, isStranded }: DataLoss,
  whole: ClusterCopy,
  all: readonly DataLoss[],
): Break {
  const key = keyOf(object);
  const name = (object as PersistentVolumeClaim).spec?.volumeName; // Only claims have the field.
  const volume = name ? findCopied(whole, PERSISTENT_VOLUMES, { name }) : undefined;
  const isKept = volume && !all.some((one) => one.object === volume && !one.isStranded);
  const data = isKept ? `Its data stays in persistentvolume/${name}` : "Its data would be lost";
  const left =
    resource.kind === NODES.kind
      ? `would leave the cluster with any backups ${cause}`
      : `would be out of reach, because its files stay ${cause}`;
  const text = isStranded ? left : `would be deleted${cause && ` ${cause}`}. ${data}`;
  const about = `${resource.kind.toLowerCase()}/${key.name}`;
  const answer = problemAnswer(about, text, { subject: subjectOf(resource, key) });
  return { ...answer, isLoss: true, ...(isEphemeral && { isIntended: true }) };
}
