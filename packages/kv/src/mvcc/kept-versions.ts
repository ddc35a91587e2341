/**
 * Visits every version that can still be read, in the order of revisions. Used for hashes and
 * backups. It works in steps, so that the event loop can do other work in between.
 */
import type { KeyIndex } from "./keys/key-index.ts";
import { toBinaryString } from "./binary-string.ts";
import { BEFORE_ALL, compareRevisions, endOf, type Revision } from "./revision.ts";
import { END_OF_TURN, type Steps, type Wait } from "./steps.ts";
import { VersionHead } from "./version-bytes.ts";
import type { VersionSource } from "./version-block.ts";
import type { VersionLog } from "./version-log.ts";

export interface RetainedVersion {
  readonly revision: Revision;
  /** The stored bytes: a view that must not be modified. */
  readonly bytes: Uint8Array;
  readonly head: VersionHead;
}

export interface RetainedRange {
  /** The last revision to visit. */
  readonly revision: number;
  /**
   * Versions that a compaction at this revision has superseded are skipped, whether or not they
   * have already been removed.
   */
  readonly compactRevision: number;
}

/** Maximum size of the versions that one step visits. */
export const STEP_BYTES: number = 256 * 1024;

/**
 * The caller must prevent the clean-up of any compaction later than `compactRevision` during the
 * visit.
 */
export function* visitRetainedVersions(
  store: { readonly log: VersionLog; readonly index: KeyIndex },
  {
    revision: last,
    compactRevision,
    from = BEFORE_ALL,
  }: RetainedRange & { readonly from?: Revision },
  visit: (version: RetainedVersion) => void,
): Steps<void, Wait> {
  let bytes = 0;
  let next = from;
  let previous: VersionSource | undefined;
  for (;;) {
    // Search again after each pause, because a clean-up may have merged blocks.
    const source = yield* store.log.reads.read(
      () => store.log.blockFrom(next, previous),
      () => store.log.wantFrom(next, STEP_BYTES),
    );
    if (source === undefined) return;
    previous = source;
    for (let i = 0; i < source.count; i++) {
      const revision = source.revisionAt(i);
      const { main, sub } = revision;
      if (main > last) return;
      if (main < next.main || (main === next.main && sub < next.sub)) continue;
      next = { main, sub: sub + 1 };
      if (main <= compactRevision)
        yield readAheadRetained(store, { source, at: i }, compactRevision) ?? 1;
      const version = source.at(i);
      bytes += version.length;
      const head = new VersionHead(version);
      head.read(0, version.length);
      if (main > compactRevision || isRetained(store.index, { head, revision }, compactRevision)) {
        visit({ revision, bytes: version, head });
      }
    }
    if (bytes < STEP_BYTES) continue;
    bytes = 0;
    yield END_OF_TURN;
  }
}

/** Fetches what `isRetained` needs for the version at a position of a block. */
export function readAheadRetained(
  { log, index }: { readonly log: VersionLog; readonly index: KeyIndex },
  { source, at }: { readonly source: VersionSource; readonly at: number },
  compactRevision: number,
): Wait | undefined {
  return log.reads.readAheadFrom(at, source.count, (next) => {
    const head = new VersionHead(source.at(next));
    head.read(0, head.bytes.length);
    return isRetained(index, { head, revision: source.revisionAt(next) }, compactRevision);
  });
}

/** Whether a version in a block can still be read, that is, no compaction has superseded it. */
export function isRetained(
  index: KeyIndex,
  { head, revision }: Pick<RetainedVersion, "head" | "revision">,
  compactRevision: number,
): boolean {
  const isBefore = revision.main < compactRevision;
  if (isBefore && head.version === 0) return false;
  const kept = index.find(toBinaryString(head.key), isBefore ? endOf(compactRevision) : revision);
  return kept !== undefined && compareRevisions(kept, revision) === 0;
}
