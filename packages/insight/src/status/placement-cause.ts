/** Reduces the obstacles of a waiting pod to one cause, so that the pod gives one incident. Pure. */
import { type Answer, withCauses } from "../why/answer.ts";
import type { NodeFit } from "../why/placement/check-placement.ts";

/** Whether the answer repeats the obstacle of a node. */
export function isObstacle({ text }: Answer, nodes: readonly NodeFit[]): boolean {
  return nodes.some(({ obstacles }) => obstacles.some((one) => one.text === text));
}

/** Pods share a cause if they meet the same obstacle, or would all fit if the nodes had more room. */
export function placementCause(
  causes: readonly Answer[],
  nodes: readonly NodeFit[],
): Answer | undefined {
  const [main, ...rest] = causes;
  if (!main) return undefined;
  const shortage = nodes
    .flatMap(({ obstacles }) => obstacles)
    .find(({ field, lack }) => field === main.field && lack && !lack.isAboveCapacity);
  // The obstacles of other nodes would look like causes of this one.
  const others = rest.filter(({ about, alike = [] }) => [about, ...alike].includes(main.about));
  return { ...withCauses(main, others), causeKey: shortage?.key ?? `${main.field} ${main.text}` };
}
