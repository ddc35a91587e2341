/** Finds out whether a server is lost, or its disk is filling. Pure. */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { Facts } from "../why/facts.ts";
import type { NodeHeadroom } from "../why/questions.ts";
import { explainNodeReadiness } from "../why/nodes/explain-node.ts";
import { amountText } from "../why/placement/amount-text.ts";
import { nameOf, problemAnswer } from "../why/answer.ts";
import type { Problem } from "./plan-deliveries.ts";

export interface Server {
  readonly node: Stored<Node>;
  /** Undefined if the node does not answer. */
  readonly room?: NodeHeadroom;
}

/** The node controller has waited at least 10 s before this time begins. */
const NOT_READY_MS = 50_000;
/** The gap keeps a disk near the limit from being reported again and again. */
const FILLING_PERCENT = 80;
const RELIEVED_PERCENT = 75;
const DISK_HELP =
  "free space on the server, or enlarge its disk; to find the largest files, type there: du -ax / | sort -n | tail -n 20";

export function findServerProblems(facts: Facts, server: Server): readonly Problem[] {
  return [findLoss(facts, server), findFillingDisk(server)].filter((one) => one !== undefined);
}

function findLoss(facts: Facts, { node }: Server): Problem | undefined {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  if (!ready || ready.status === "True") return undefined;
  const isLost = facts.nowMs - Date.parse(ready.lastTransitionTime ?? "") >= NOT_READY_MS;
  const answer = isLost ? explainNodeReadiness(facts, node) : undefined;
  return { kind: "server-lost", name: node.metadata.name, answer };
}

function findFillingDisk({ node, room }: Server): Problem | undefined {
  const problem = { kind: "disk-filling", name: node.metadata.name } as const;
  const { "nodefs.available": space, "nodefs.inodesFree": inodes } = room?.signals ?? {};
  if (!space) return problem;
  const [ofSpace = 0, ofInodes = 0] = [space, inodes].map((one) =>
    one?.capacity ? Math.round(100 * (1 - one.available / one.capacity)) : 0,
  );
  const percent = Math.max(ofSpace, ofInodes);
  if (percent < FILLING_PERCENT) return percent < RELIEVED_PERCENT ? undefined : problem;
  const text =
    ofSpace >= ofInodes
      ? `has a disk that is ${percent} % full: ${amountText("memory", space.available)} free`
      : `has a disk with too many files: ${percent} % of its inodes are used`;
  return { ...problem, answer: problemAnswer(nameOf("node", node), text, { help: [DISK_HELP] }) };
}
