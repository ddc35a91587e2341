import { fieldChangeText } from "@sagong/api/patch";
import { planUndo, undo, undoContents } from "@sagong/client/objects";
import type { UndoRequest } from "../../protocol/timeline.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/** Restores an object's state from before a change. Resolves with a line for each difference. */
export async function undoChange(
  { revision, isPlan, ...place }: UndoRequest,
  cluster: ClusterAccess,
): Promise<readonly string[]> {
  const { session } = cluster;
  const undoing = await planUndo(session, await cluster.locate(place), { to: revision - 1 });
  const { changes, notes, isNew, contentsAt } = undoing;
  const lines = [
    ...(isNew ? ["it is created again"] : []),
    ...changes.map((change) => fieldChangeText(change)),
    ...notes,
  ];
  if (!isPlan) await undo(session, undoing);
  if (contentsAt === undefined) return lines;
  const contents = await undoContents(session, undoing, { dryRun: isPlan });
  for await (const { resource, object, fault } of contents.objects) {
    const name = `${resource.kind} ${object.metadata.name ?? ""}`;
    lines.push(fault === undefined ? `${name} is created again` : `${name} is refused: ${fault}`);
  }
  return [...lines, ...contents.notes];
}
