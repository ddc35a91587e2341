/** Decides which nodes can get an image without a registry. Pure. */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { agentAddress } from "@sagong/client/agent";
import { CommandError } from "@sagong/client/session";

export interface Receiver {
  readonly name: string;
  /** The node's system and processor: `linux/amd64`. */
  readonly platform: string;
}

export interface ReceiverPlan {
  /** Never empty. Nodes that accept new pods come first. */
  readonly receivers: readonly [Receiver, ...Receiver[]];
  /** One sentence for each node that is left out. */
  readonly warnings: readonly string[];
}

export const USE_A_REGISTRY =
  "Push the image to a registry with `sagong image push`, and use that name instead of a build";

/** Throws `CommandError` if no node can get images. */
export function planReceivers(nodes: readonly Stored<Node>[]): ReceiverPlan {
  const own = nodes.filter((node) => agentAddress(node)?.isKubelet === false);
  if (own.length === 0) {
    throw new CommandError(
      `Cannot send images: no node of this cluster runs Sagong's node agent. ${USE_A_REGISTRY}`,
    );
  }
  const isCordoned = ({ spec }: Node): number => Number(spec?.unschedulable === true);
  const [first, ...others] = own
    .filter(isReady)
    .toSorted((one, other) => isCordoned(one) - isCordoned(other))
    .map(({ metadata: { name }, status }) => ({
      name,
      platform: `linux/${status?.nodeInfo?.architecture ?? ""}`,
    }));
  if (!first)
    throw new CommandError("Cannot send images: no node is ready. `sagong why nodes` says why");
  const warnings = nodes.flatMap((node) => {
    const { name } = node.metadata;
    if (!own.includes(node))
      return `Node ${name} does not run Sagong's node agent. Its pods need images from a registry`;
    return isReady(node) ? [] : `Node ${name} is skipped: it is not ready`;
  });
  return { receivers: [first, ...others], warnings };
}

/** Leaves out the nodes that cannot run the image. Throws `CommandError` if none can. */
export function planForPlatform(
  receivers: readonly Receiver[],
  { name, platform }: { readonly name: string; readonly platform: string },
): ReceiverPlan {
  const [first, ...others] = receivers.filter((node) => node.platform === platform);
  const unsuited = receivers.filter((node) => node.platform !== platform);
  if (!first) {
    const [needed = "", ...more] = new Set(unsuited.map((node) => node.platform));
    throw new CommandError(
      `Cannot send ${name}: it is made for ${platform}, but the servers have ${[needed, ...more].join(" and ")}. Build it for them: set \`platform: ${needed}\` on its service, or use \`sagong image build --platform ${needed}\``,
    );
  }
  const warnings = unsuited.map(
    (node) => `Node ${node.name} has ${node.platform} and cannot run ${name} (${platform})`,
  );
  return { receivers: [first, ...others], warnings };
}
