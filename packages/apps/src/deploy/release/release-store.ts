/** Reads and writes the records of releases: one Secret each, with compressed content. */
import { gzipSync } from "node:zlib";
import { type ReleaseSummary, releaseSummaryOf } from "@sagong/addons/annotations";
import { RELEASE_CONTENT_BYTES_MAX, unpackReleaseContent } from "@sagong/addons/release-content";
import { ifFound, SECRETS } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { RELEASE } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import { errorText, isRecord } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import type { Release, ReleaseContent } from "./release.ts";

export interface StoredRelease extends Release {
  /** A write with an outdated version fails, so a command that lost its Lease completes nothing. */
  readonly resourceVersion: string | undefined;
  /** By the cluster's clock. */
  readonly createdAt: string | undefined;
}

/** A Secret holds 1 MiB. The summary needs the rest. */
const COMPRESSED_BYTES_MAX = 900 * 1024;

/** Sorted by number. */
export async function listReleases({
  calls,
  namespace,
}: ObjectSession): Promise<readonly StoredRelease[]> {
  const { items } = await calls.list(SECRETS, { namespace, labelSelector: RELEASE });
  return items.map(parseRecord).toSorted((a, b) => a.number - b.number);
}

/** Fails if the number is taken. */
export async function createRelease(
  { calls, namespace }: ObjectSession,
  release: Release,
): Promise<StoredRelease> {
  const { number, content } = release;
  const secret: Secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace, name: recordName(number), labels: { [RELEASE]: String(number) } },
    type: RELEASE,
    data: { summary: encodeSummary(release), content: compressContent(content) },
  };
  const { metadata } = await calls.create(SECRETS, secret);
  return {
    ...release,
    resourceVersion: metadata.resourceVersion,
    createdAt: metadata.creationTimestamp,
  };
}

export async function updateRelease(
  { calls, namespace }: ObjectSession,
  stored: StoredRelease,
  changes: Partial<Pick<Release, "state" | "failure" | "content">>,
): Promise<StoredRelease> {
  const release = { ...stored, ...changes };
  const { resourceVersion, number } = stored;
  const content = changes.content && compressContent(changes.content);
  const patch = {
    metadata: { resourceVersion },
    data: { summary: encodeSummary(release), ...(content && { content }) },
  };
  const key = { namespace, name: recordName(number) };
  const { metadata } = await calls.patch(SECRETS, key, { type: "merge", patch });
  return { ...release, resourceVersion: metadata.resourceVersion };
}

export async function deleteRelease(
  { calls, namespace }: ObjectSession,
  { number }: ReleaseSummary,
): Promise<void> {
  await ifFound(calls.delete(SECRETS, { namespace, name: recordName(number) }, {}));
}

/** Returns base64. Throws `CommandError` if the content is too large. */
export function compressContent(content: ReleaseContent): string {
  const bytes = Buffer.from(writeJson(content));
  const compressed = gzipSync(bytes);
  if (compressed.length <= COMPRESSED_BYTES_MAX && bytes.length <= RELEASE_CONTENT_BYTES_MAX)
    return compressed.toString("base64");
  throw new CommandError(
    `the release has ${bytes.length} bytes, and ${compressed.length} when compressed: expected at most ${RELEASE_CONTENT_BYTES_MAX} and ${COMPRESSED_BYTES_MAX}. Put large files into an image`,
  );
}

const recordName = (number: number): string => `sagong.release.${number}`;

function encodeSummary(release: Release & Partial<StoredRelease>): string {
  const { content: _content, resourceVersion: _version, createdAt: _time, ...summary } = release;
  return Buffer.from(JSON.stringify(summary)).toString("base64");
}

function parseRecord(secret: Secret): StoredRelease {
  const { name, namespace, resourceVersion, creationTimestamp: createdAt } = secret.metadata;
  try {
    const summary = releaseSummaryOf(secret);
    const content = unpackReleaseContent(secret);
    if (summary && isContent(content)) return { ...summary, content, resourceVersion, createdAt };
    throw new Error("a field is missing");
  } catch (error) {
    // The message of a syntax error would quote secrets.
    const why = error instanceof SyntaxError ? "it is not JSON" : errorText(error);
    throw new CommandError(
      `the record of a release is damaged (${why}). To go on without it: sagong delete secret/${name} -n ${namespace}`,
    );
  }
}

function isContent(value: unknown): value is ReleaseContent {
  if (!isRecord(value)) return false;
  const { objects, images, versions, services } = value;
  return Array.isArray(objects) && [images, versions, services].every(isRecord);
}
