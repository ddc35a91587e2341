/**
 * The files of a continuous backup. No file changes after it is written. The names say all that is
 * needed to continue a backup and to expire it, so both work without the secret key.
 *
 *     0000000000000302_TIME_IDS.db                        the store at revision 302, as etcd saves it
 *     0000000000000302_TIME_IDS.json                      what a restore needs beside that snapshot
 *     0000000000000303-0000000000000350_TIME_IDS.changes  the changes of revisions 303 to 350
 *
 * IDS is OWNER-PARENT-RUN-MARK. An encrypted file also ends in `.age`. The names of 0.3.0 have no
 * IDS, and those of its changes have only the first revision.
 */
import { createHash } from "node:crypto";
import { Event, EventType } from "../../gen/kv.ts";

/** One start of `sagong kv backup`. Runs never write the same name, so they need no lock. */
export interface Run {
  /** Digest of the cluster id and the public keys. */
  readonly owner: string;
  /** The run whose changes this one continues. `NONE` for the first run, and after a gap. */
  readonly parent: string;
  readonly id: string;
}

export interface BackupFile {
  readonly name: string;
  readonly kind: "db" | "json" | "changes";
  readonly run: Run;
  /** The revision before the first change. It equals `revision` if the file has no changes. */
  readonly after: number;
  readonly revision: number;
  readonly timeMs: number;
  /** Digest of the events of `revision`. For a snapshot, digest of what a watch does not report. */
  readonly mark: string;
}

export const NONE = "00000000";
/** The id of the run that has all files of 0.3.0. */
export const OLD_RUN = "ffffffff";

const NAME =
  /^(?:(\d{16})-)?(\d{16})(?:_(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z))?(?:_(\w{8})-(\w{8})-(\w{8})-(\w{8}))?\.(db|json|changes)(?:\.age)?$/;

/** Returns the name without `.age`. */
export function fileName(file: Omit<BackupFile, "name">): string {
  const { kind, run, after, revision, timeMs, mark } = file;
  const revisions = kind === "changes" ? rangeText(after, revision) : padRevision(revision);
  const time = new Date(timeMs).toISOString().replaceAll(":", "-");
  return `${revisions}_${time}_${run.owner}-${run.parent}-${run.id}-${mark}.${kind}`;
}

/** The beginning of the name of the file with the changes after `after`, up to `revision`. */
export function rangeText(after: number, revision: number): string {
  return `${padRevision(after + 1)}-${padRevision(revision)}`;
}

/** Returns undefined for the names of other files. */
export function parseFileName(name: string): BackupFile | undefined {
  const match = NAME.exec(name);
  if (!match) return undefined;
  const [, first, last, hour, minute, second, owner = NONE, parent = NONE] = match;
  const [id = OLD_RUN, mark = NONE, ending] = match.slice(8);
  const kind = ending === "db" || ending === "json" ? ending : "changes";
  const revision = Number(last) - (kind === "changes" && first === undefined ? 1 : 0);
  const after = first === undefined ? revision : Number(first) - 1;
  const timeMs = hour === undefined ? 0 : Date.parse(`${hour}:${minute}:${second}`);
  return { name, kind, run: { owner, parent, id }, after, revision, timeMs, mark };
}

/**
 * A short digest for a name. The public keys are its salt, because the files do not reveal them:
 * the bucket's owner cannot test a guess of a value without them.
 */
export function digest(
  recipients: readonly string[],
  parts: readonly (string | Uint8Array)[],
): string {
  const hash = createHash("sha256").update(recipients.toSorted().join());
  for (const part of parts) hash.update(part);
  return hash.digest("hex").slice(0, NONE.length);
}

/** The mark of `revision`, or `NONE` if `events` has none of it. */
export function markOf(
  recipients: readonly string[],
  events: readonly Event[],
  revision: number,
): string {
  const own = events.filter(({ kv }) => kv?.modRevision === revision);
  if (own.length === 0) return NONE;
  // Old etcd versions forget the deletions of the revision at which they compact.
  const puts = own.filter(({ type }) => type === EventType.PUT);
  return digest(
    recipients,
    (puts.length > 0 ? puts : own).map((event) => Event.encode(event)),
  );
}

function padRevision(revision: number): string {
  return String(revision).padStart(16, "0");
}
