import type { RegistryClient } from "../registry-client/registry-client.ts";

/** A place from which an image is pulled: a registry, or another node. */
export type ImageSource = Pick<
  RegistryClient,
  "host" | "fetchManifest" | "fetchManifestDigest" | "fetchBlob"
>;
