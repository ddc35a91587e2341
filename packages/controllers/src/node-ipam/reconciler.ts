/**
 * Assigns a pod address range to each node, and releases it when the node is deleted
 * (kube-controller-manager's node-ipam-controller, --allocate-node-cidrs). A node that already has
 * a range keeps it.
 */
import { ignoreApiError, NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import {
  type ControllerContext,
  type EventRecorder,
  QueueController,
} from "@sagong/client/controller";
import { NodeRanges, type NodeRangeSettings } from "./node-ranges.ts";

/** Time until the next attempt if no range was available. */
const RETRY_MS = 10_000;

export class NodeIpamController extends QueueController {
  readonly name: string = "node-ipam-controller";
  readonly #events: EventRecorder;
  readonly #ranges: NodeRanges;
  readonly #nodes;
  /**
   * Ranges that were written without a confirmed result, by node name. The write may have
   * succeeded, so a retry uses the same ranges.
   */
  readonly #promised = new Map<string, readonly string[]>();

  /** Throws `RangeError` if the settings are invalid. */
  constructor(shared: ControllerContext, events: EventRecorder, settings: NodeRangeSettings) {
    const context = shared.as("node-controller");
    // One worker only, so that nodes get their ranges in the order in which they joined.
    super(context, "node_ipam", 1);
    this.#events = events;
    this.#ranges = new NodeRanges(settings);
    this.#nodes = context.informer(NODES);
  }

  start(): void {
    this.#nodes.onChange((now, before, latest) => {
      // Existing nodes are registered with their ranges before the first node without one is
      // processed.
      if (now) this.#ranges.occupy(rangesOf(now));
      else if (before) this.#ranges.release(rangesOf(before));
      const { name } = latest.metadata;
      if (!now || rangesOf(now).length === 0 || this.#promised.has(name)) this.queue.add(name);
    });
  }

  protected async reconcile(name: string): Promise<void> {
    const node = this.#nodes.get(name);
    if (!node || rangesOf(node).length > 0)
      return this.#replacePlannedRanges(name, node ? rangesOf(node) : []);
    const podCIDRs = this.#promised.get(name) ?? this.#ranges.allocate();
    const { uid } = node.metadata;
    if (!podCIDRs) {
      this.#events.record({
        about: { kind: "Node", name, uid },
        type: "Normal",
        reason: "CIDRNotAvailable",
        message: `Node ${name} status is now: CIDRNotAvailable`,
      });
      return this.queue.addAfter(name, RETRY_MS);
    }
    this.#promised.set(name, podCIDRs);
    const change = { metadata: { uid }, spec: { podCIDR: podCIDRs[0], podCIDRs } };
    // The node may be gone or replaced, or have a range from another component. The informer
    // reports each of these changes.
    const write = this.context.client.patch(NODES, { name }, change, { type: "merge" });
    await ignoreApiError(write, "NotFound", "Conflict", "Invalid");
  }

  /**
   * Releases the ranges that were planned for the node, and marks the node's actual ranges as
   * taken.
   */
  #replacePlannedRanges(name: string, ranges: readonly string[]): void {
    this.#ranges.release(this.#promised.get(name) ?? []);
    this.#promised.delete(name);
    this.#ranges.occupy(ranges);
  }
}

function rangesOf({ spec = {} }: Node): readonly string[] {
  return spec.podCIDRs ?? (spec.podCIDR ? [spec.podCIDR] : []);
}
