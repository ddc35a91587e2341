/** Asks a running cluster about its components and nodes, and lets the nodes check their pods. */
import type { Stored } from "@sagong/api";
import { isSimulatedNode } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import {
  type ClusterFacts,
  type DoctorTarget,
  type Finding,
  type NodeCheck,
  warningFinding,
} from "@sagong/insight/doctor";
import {
  describeLeftFolder,
  listClusterFolders,
  type WaitDependencies,
} from "@sagong/orchestrator/parts";
import { requestPodCheck, readFromCluster } from "../cluster-api.ts";
import { firstNodeName } from "../target.ts";

const API_LIMIT_MS = 5_000;
const CHECKED_NODES_MAX = 10;

/** Nodes and component statuses have their conditions in different places. */
interface ObjectList {
  readonly items: readonly (Stored<Node> & Pick<NonNullable<Node["status"]>, "conditions">)[];
}

export async function readClusterFacts(
  target: DoctorTarget,
  waiting: WaitDependencies,
): Promise<ClusterFacts> {
  const list = async (resource: string): Promise<ObjectList["items"]> => {
    const request = { path: `/api/v1/${resource}`, limitMs: API_LIMIT_MS };
    return ((await readFromCluster(target.dataDir, request, waiting)) as ObjectList).items; // The API defines it.
  };
  try {
    const [nodes, components] = await Promise.all([list("nodes"), list("componentstatuses")]);
    const states = [
      ...components.map((one) => stateOf("component", one, one.conditions?.[0])),
      ...nodes
        .filter((one) => !isSimulatedNode(one))
        .map((one) =>
          stateOf(
            "node",
            one,
            one.status?.conditions?.find(({ type }) => type === "Ready"),
          ),
        ),
    ];
    const own = firstNodeName(target);
    // The nodes of `sagong start` share this machine, so checking one of them is enough.
    const others = states.filter(
      ({ kind, name, fault }) =>
        kind === "node" &&
        fault === undefined &&
        (name === own || target.machine !== undefined || !/^node-\d+$/.test(name)),
    );
    const names = others
      .map(({ name }) => name)
      .toSorted((a, b) => Number(b === own) - Number(a === own));
    const checks = await Promise.all(
      names
        .slice(0, CHECKED_NODES_MAX)
        .map((node) => checkNode(target, { node, isOwn: node === own }, waiting)),
    );
    return { states, checks, unchecked: names.length - checks.length };
  } catch (error) {
    return { error: errorText(error) };
  }
}

/** Warns of each claim whose files are in the data folder, although the cluster lacks its volume. */
export async function checkLeftFolders(
  { dataDir }: DoctorTarget,
  waiting: WaitDependencies,
): Promise<readonly Finding[]> {
  const folders = listClusterFolders(dataDir).filter(({ claim }) => claim !== undefined);
  if (folders.length === 0) return [];
  const request = { path: "/api/v1/persistentvolumes", limitMs: API_LIMIT_MS };
  const { items } = (await readFromCluster(dataDir, request, waiting)) as ObjectList; // Only names are read.
  return folders
    .filter(({ name }) => !items.some(({ metadata }) => metadata.name === name))
    .map((folder) => warningFinding("cluster", describeLeftFolder(folder)));
}

function stateOf(
  kind: "component" | "node",
  { metadata }: Stored<Node>,
  condition:
    | { readonly status?: string | undefined; readonly message?: string | undefined }
    | undefined,
): {
  readonly kind: "component" | "node";
  readonly name: string;
  readonly fault: string | undefined;
} {
  const fault =
    condition?.status === "True" ? undefined : (condition?.message ?? "it gives no reason");
  return { kind, name: metadata.name, fault };
}

function checkNode(
  { dataDir }: DoctorTarget,
  place: Pick<NodeCheck, "node" | "isOwn">,
  waiting: WaitDependencies,
): Promise<NodeCheck> {
  return requestPodCheck(dataDir, { node: place.node, isFresh: true }, waiting).then(
    (result) => ({ ...place, result }),
    (error: unknown) => ({ ...place, error: errorText(error) }),
  );
}
