/** Warnings about files of one volume that hide each other. */
import type { Volume, VolumeProjection } from "../gen/core-v1.ts";

interface VolumePath {
  readonly path: string;
  /** The source of a projected volume's file. */
  readonly source?: string | undefined;
}

/** Later files of a volume are not compared, which limits the quadratic run time. */
const MAX_COMPARED_PATHS = 200;

export function overlappingPathWarnings(volume: Volume): string[] {
  const { name, configMap, secret, downwardAPI, projected } = volume;
  const warn = (kind: string, paths: readonly VolumePath[] = []): string[] =>
    findOverlaps(paths).map((pair) => `volume "${name}" (${kind}): overlapping paths: ${pair}`);
  if (configMap) return warn(`ConfigMap "${configMap.name ?? ""}"`, configMap.items);
  if (secret) return warn(`Secret "${secret.secretName ?? ""}"`, secret.items);
  if (downwardAPI) return warn("DownwardAPI", downwardAPI.items);
  const sources = projected?.sources ?? [];
  const hasEmptySource = sources.some((source) => Object.keys(source).length === 0);
  return [
    ...(hasEmptySource ? [`volume "${name}" (Projected) has no sources provided`] : []),
    ...warn("Projected", sources.flatMap(projectedPaths)),
  ];
}

function projectedPaths(projection: VolumeProjection): readonly VolumePath[] {
  const { configMap, secret, downwardAPI, clusterTrustBundle, podCertificate } = projection;
  const from = (source: string, items: readonly VolumePath[] = []): VolumePath[] =>
    items.map(({ path }) => ({ path, source }));
  const one = (source: string, path = ""): VolumePath[] => (path ? [{ path, source }] : []);
  const bundle = clusterTrustBundle?.name ?? clusterTrustBundle?.signerName;
  return [
    ...from(`ConfigMap "${configMap?.name ?? ""}"`, configMap?.items),
    ...from(`Secret "${secret?.name ?? ""}"`, secret?.items),
    ...from("DownwardAPI", downwardAPI?.items),
    ...one("ServiceAccountToken", projection.serviceAccountToken?.path),
    ...one(`ClusterTrustBundle "${bundle}"`, clusterTrustBundle?.path),
    ...one("PodCertificate chain", podCertificate?.certificateChainPath),
    ...one("PodCertificate key", podCertificate?.keyPath),
    ...one("PodCertificate credential bundle", podCertificate?.credentialBundlePath),
  ];
}

function findOverlaps(paths: readonly VolumePath[]): string[] {
  if (paths.length < 2) return [];
  const files = paths.slice(0, MAX_COMPARED_PATHS).map(({ path, source }) => {
    let end = path.length;
    while (path[end - 1] === "/") end--;
    const bare = path.slice(0, end);
    return { prefix: `${bare}/`, text: `${JSON.stringify(bare)}${source ? ` (${source})` : ""}` };
  });
  return files.flatMap(({ prefix, text }, i) =>
    files
      .slice(0, i)
      .filter((earlier) => earlier.prefix.startsWith(prefix) || prefix.startsWith(earlier.prefix))
      .map((earlier) => `${text} with ${earlier.text}`),
  );
}
