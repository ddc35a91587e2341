import { imageName } from "../framework/image-spread.ts";
import { MAX_SCORE, type ScorePlugin } from "../framework/plugin.ts";

const MB = 1024 * 1024;
/** Minimum size in bytes. Smaller images are downloaded quickly and do not count. */
const LEAST = 23 * MB;
/** Maximum size in bytes per image. */
const MOST = 1_000 * MB;

/**
 * Prefers nodes that already have the pod's images. Larger images count more. An image counts less
 * if fewer nodes have it; otherwise all pods would go to the first node that downloaded the image.
 */
export const imageLocality: ScorePlugin = {
  name: "ImageLocality",
  weight: 1,
  score: ({ pod }, cluster) => {
    const { containers = [], initContainers = [], volumes = [] } = pod.spec ?? {};
    const names = [
      ...[...initContainers, ...containers].map(({ image = "" }) => image),
      ...volumes.flatMap(({ image }) => image?.reference ?? []),
    ].map(imageName);
    const nodeCount = cluster.nodes().length;
    const shares = names.map((name) => cluster.images.nodesWith(name) / nodeCount);
    if (shares.every((share) => share === 0)) return undefined;
    const most = MOST * names.length;
    return {
      score: ({ images }) => {
        let bytes = 0;
        for (const [i, name] of names.entries())
          bytes += Math.floor((images.get(name) ?? 0) * (shares[i] ?? 0));
        const counted = Math.min(Math.max(bytes, LEAST), most);
        return Math.floor((MAX_SCORE * (counted - LEAST)) / (most - LEAST));
      },
    };
  },
};
