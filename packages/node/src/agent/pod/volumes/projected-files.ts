/** Builds the files of configMap, secret, downwardAPI and projected volumes, including tokens. */
import { isAbsolute, normalize } from "node:path";
import { isApiError } from "@sagong/api";
import type {
  DownwardAPIVolumeFile,
  KeyToPath,
  Pod,
  ServiceAccountTokenProjection,
  Volume,
  VolumeProjection,
} from "@sagong/api/gen/core-v1";
import { RuntimeError } from "../../runtime/runtime.ts";
import { downwardField, resourceField } from "../downward-api.ts";
import type { DataFiles } from "./atomic-writer.ts";
import { type VolumeContext, VolumeError } from "./volume-context.ts";
import { tokenOwner } from "./volume-owner.ts";

const DEFAULT_MODE = 0o644;

/** Returns undefined for other types of volumes. Rejects with `VolumeError`. */
export async function dataFiles(
  context: VolumeContext,
  { name, configMap, secret, downwardAPI, projected }: Volume,
): Promise<DataFiles | undefined> {
  if (configMap) return configMapFiles(context, configMap, configMap.defaultMode);
  if (secret)
    return secretFiles(context, { ...secret, name: secret.secretName }, secret.defaultMode);
  if (downwardAPI) return downwardFiles(context, downwardAPI, downwardAPI.defaultMode);
  if (!projected) return undefined;
  const { sources = [], defaultMode } = projected;
  const parts = await Promise.all(
    sources.map((source, index) =>
      projectionFiles(context, source, { volume: name, index, mode: defaultMode }),
    ),
  );
  return new Map(parts.flatMap((part) => [...part]));
}

interface SourcePlace {
  readonly volume: string;
  readonly index: number;
  readonly mode: number | undefined;
}

async function projectionFiles(
  context: VolumeContext,
  source: VolumeProjection,
  { volume, index, mode }: SourcePlace,
): Promise<DataFiles> {
  if (source.configMap) return configMapFiles(context, source.configMap, mode);
  if (source.secret) return secretFiles(context, source.secret, mode);
  if (source.downwardAPI) return downwardFiles(context, source.downwardAPI, mode);
  const { pod, sources } = context;
  const { serviceAccountToken: token, clusterTrustBundle: bundle, podCertificate } = source;
  if (token) return credentialFiles(pod, [[token.path, await fetchToken(context, token)]], mode);
  if (bundle)
    return credentialFiles(pod, [[bundle.path, await sources.trustAnchors(bundle)]], mode);
  if (podCertificate) {
    const { key, cert } = await sources.podCertificate(pod, podCertificate, `${volume}/${index}`);
    const texts = [
      [podCertificate.credentialBundlePath, key + cert],
      [podCertificate.keyPath, key],
      [podCertificate.certificateChainPath, cert],
    ] as const;
    return credentialFiles(pod, texts, mode);
  }
  throw new VolumeError(
    `volume "${volume}" projects ${Object.keys(source)[0] ?? "nothing"}: this node projects configMap, secret, downwardAPI, serviceAccountToken, clusterTrustBundle and podCertificate`,
  );
}

/** Skips texts without a path. If the pod has a single user or an fsGroup, nobody else can read the files. */
function credentialFiles(
  pod: Pod,
  texts: readonly (readonly [path: string | undefined, text: string])[],
  defaultMode = DEFAULT_MODE,
): DataFiles {
  const uid = tokenOwner(pod);
  const isPrivate = uid !== undefined || pod.spec?.securityContext?.fsGroup !== undefined;
  const mode = isPrivate ? 0o600 : defaultMode;
  return new Map(
    texts.flatMap(([path, text]) =>
      path ? [[normalizeVolumePath(path), { data: Buffer.from(text), mode, uid }]] : [],
    ),
  );
}

async function fetchToken(
  { sources, pod }: VolumeContext,
  projection: ServiceAccountTokenProjection,
): Promise<string> {
  try {
    return await sources.accountToken(pod, projection);
  } catch (error) {
    if (!isApiError(error)) throw error;
    throw new VolumeError(`failed to fetch token: ${error.message}`);
  }
}

interface NamedSource {
  readonly name?: string | undefined;
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

async function configMapFiles(
  { sources }: VolumeContext,
  source: NamedSource,
  mode: number | undefined,
): Promise<DataFiles> {
  const { name = "" } = source;
  const map = await sources.configMap(name);
  if (!map && !source.optional) throw new VolumeError(`configmap "${name}" not found`);
  const texts = Object.entries(map?.data ?? {});
  const binary = Object.entries(map?.binaryData ?? {});
  const data = new Map([
    ...texts.map(([key, text]) => [key, Buffer.from(text)] as const),
    ...binary.map(([key, text]) => [key, Buffer.from(text, "base64")] as const),
  ]);
  return selectKeys(data, { ...source, kind: "configmap" }, mode);
}

async function secretFiles(
  { sources }: VolumeContext,
  source: NamedSource,
  mode: number | undefined,
): Promise<DataFiles> {
  const { name = "" } = source;
  const secret = await sources.secret(name);
  if (!secret && !source.optional) throw new VolumeError(`secret "${name}" not found`);
  const entries = Object.entries(secret?.data ?? {});
  const data = new Map(entries.map(([key, text]) => [key, Buffer.from(text, "base64")]));
  return selectKeys(data, { ...source, kind: "secret" }, mode);
}

/** Returns the keys that the source lists, at their paths. Default: all keys. */
function selectKeys(
  data: ReadonlyMap<string, Buffer>,
  source: NamedSource & { readonly kind: string },
  defaultMode = DEFAULT_MODE,
): DataFiles {
  const items: readonly KeyToPath[] =
    source.items ?? [...data.keys()].map((key) => ({ key, path: key }));
  const files = new Map<string, { data: Buffer; mode: number }>();
  for (const { key, path, mode = defaultMode } of items) {
    const bytes = data.get(key);
    if (bytes) files.set(normalizeVolumePath(path), { data: bytes, mode });
    else if (!source.optional) {
      throw new VolumeError(
        `references non-existent key "${key}" in ${source.kind} "${source.name}"`,
      );
    }
  }
  return files;
}

function downwardFiles(
  context: VolumeContext,
  { items = [] }: { readonly items?: readonly DownwardAPIVolumeFile[] | undefined },
  defaultMode = DEFAULT_MODE,
): DataFiles {
  return new Map(
    items.map((item) => {
      const data = Buffer.from(downwardValue(context, item));
      return [normalizeVolumePath(item.path), { data, mode: item.mode ?? defaultMode }];
    }),
  );
}

function downwardValue(
  { pod, podIp, podIps, node }: VolumeContext,
  { fieldRef, resourceFieldRef }: DownwardAPIVolumeFile,
): string {
  if (!resourceFieldRef) {
    const path = fieldRef?.fieldPath ?? "";
    const value = downwardField(pod, path, { ...node, podIp, podIps });
    if (value === undefined) throw new VolumeError(`unsupported downward API field "${path}"`);
    return value;
  }
  try {
    return resourceField({ pod, allocatable: node.allocatable }, resourceFieldRef);
  } catch (error) {
    if (error instanceof RuntimeError) throw new VolumeError(error.message);
    throw error;
  }
}

/** Returns the normalized path. Throws if it is absolute or leaves the volume. */
export function normalizeVolumePath(path: string): string {
  const clean = normalize(path);
  if (isAbsolute(clean) || clean === ".." || clean.startsWith("..")) {
    throw new VolumeError(`path "${path}" leaves its volume`);
  }
  return clean;
}
