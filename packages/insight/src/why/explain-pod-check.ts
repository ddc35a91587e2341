/** Explains a node whose pod check has failed. Pure. */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { FIX_PREFIX, POD_CHECK_CONDITION } from "@sagong/api/types";
import { type Answer, nameOf, trouble } from "./answer.js";

export function explainPodCheck(node: Stored<Node>): Answer | undefined {
  const failed = node.status?.conditions?.find(({ type }) => type === POD_CHECK_CONDITION);
  if (failed?.status !== "True") return undefined;
  const lines = (failed.message ?? "").split("\n");
  const fixes = lines.filter((line) => line.startsWith(FIX_PREFIX));
  return trouble(nameOf("node", node), "has failed its pod check, so its pods may not work", {
    field: `status.conditions[type=${POD_CHECK_CONDITION}]`,
    evidence: lines.filter((line) => !fixes.includes(line)),
    help: [
      ...fixes.map((line) => `as root on the node's machine: ${line.slice(FIX_PREFIX.length)}`),
      "check the node's machine: sagong doctor",
    ],
  });
}
