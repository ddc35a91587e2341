/** Arranges a topology as nested lists, for screen readers and narrow screens. Pure. */
import type { Topology, TopologyBox } from "../protocol/topology.ts";

export interface TopologyBranch {
  readonly box: TopologyBox;
  /** Whether the link that leads to the box is broken. */
  readonly isBroken: boolean;
  /** Empty if an earlier branch already has the same box. */
  readonly branches: readonly TopologyBranch[];
}

export function topologyTree({ boxes, links }: Topology): readonly TopologyBranch[] {
  const seen = new Set<string>();
  const branchOf = (box: TopologyBox, isBroken: boolean): TopologyBranch => {
    const own = seen.has(box.id) ? [] : links.filter(({ from }) => from === box.id);
    seen.add(box.id);
    const branches = own.flatMap((link) =>
      boxes.filter(({ id }) => id === link.to).map((next) => branchOf(next, link.isBroken)),
    );
    return { box, isBroken, branches };
  };
  const roots = boxes.filter(({ id }) => !links.some(({ to }) => to === id));
  // Objects that own each other have no root.
  return [...roots, ...boxes].flatMap((box) => (seen.has(box.id) ? [] : branchOf(box, false)));
}
