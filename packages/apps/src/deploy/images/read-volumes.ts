/** Reads the `VOLUME` paths of an image. Needs none of its layers. */
import { hostPlatform, ImageError, parseConfig, parseManifest } from "@sagong/node/images";

/** Reads one of an image's documents from a store or a registry. */
export type ReadDocument = (digest: string, kind: "manifest" | "config") => Promise<Uint8Array>;

const INDEX_DEPTH_MAX = 4;

/** The platforms of an image declare the same paths, and a store usually has only this machine's. */
export async function readVolumes(
  name: string,
  digest: string,
  read: ReadDocument,
): Promise<readonly string[]> {
  let next: string | undefined = digest;
  for (let depth = 0; next !== undefined && depth < INDEX_DEPTH_MAX; depth++) {
    const found = parseManifest(await read(next, "manifest"), name);
    if (found.kind === "manifest") {
      const { config } = parseConfig(await read(found.config.digest, "config"), name);
      return Object.keys(config?.Volumes ?? {});
    }
    const usable = found.manifests.filter(({ platform }) => (platform?.os ?? "linux") === "linux");
    const { architecture } = hostPlatform();
    next = (usable.find((one) => one.platform?.architecture === architecture) ?? usable[0])?.digest;
  }
  throw new ImageError("unsupported", `${name} has no image for Linux`);
}
