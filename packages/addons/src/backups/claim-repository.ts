/**
 * The restic repository of one claim. A snapshot has the volume's folder `NAME`, and the output of
 * the dump hook as `NAME.dump`.
 */
import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { DATA_FOLDERS } from "@sagong/api/extensions";
import { errorText, quoteIfNeeded } from "@sagong/base";
import type { RequestLimit } from "@sagong/client/controller";
import type { BackupSnapshot } from "../annotations/index.ts";
import { summarizeOutput } from "./output-tail.ts";
import {
  repositoryAddress,
  type ResticCall,
  type ResticPlace,
  type ResticResult,
  runRestic,
} from "./run-restic.ts";

export interface RepositoryPlace extends ResticPlace {
  readonly nodeName: string;
  /** The folders that an administrator has allowed as repositories. */
  readonly allowedFolders: readonly string[];
  /** Limits the restic processes of several repositories. */
  readonly limit?: RequestLimit | undefined;
}

export interface NewSnapshot {
  readonly claimUid: string;
  /** The identity of the saved folder. */
  readonly folderId: string;
  readonly hasDump: boolean;
  /** False for a backup by hand and its retries, which the retention ignores. */
  readonly isScheduled: boolean;
  /** No list shows a draft. It only speeds up the next snapshot, until it is published. */
  readonly isDraft?: boolean;
}

/** An entry of `restic snapshots --json`. */
interface ResticSnapshot {
  readonly id: string;
  /** The id before a change of tags. */
  readonly original?: string;
  readonly time: string;
  readonly hostname?: string;
  readonly paths: readonly string[];
  readonly tags?: readonly string[];
}

export const DUMP_SUFFIX = ".dump";

const QUERY_TIMEOUT_MS = 120_000;
const TRANSFER_TIMEOUT_MS = 24 * 3_600_000;
const CLAIM_TAG = "claim=";
const FOLDER_TAG = "folder=";
const DRAFT_TAG = "draft";
const UNSCHEDULED_TAG = "unscheduled";
/** restic's exit code for a snapshot without some files. */
const INCOMPLETE = 3;
const MISSING = /unable to open config file.*(?:no such file|does not exist)|bucket does not exist/;
/** restic 0.18 retries for 15 minutes to open a repository, even without a bucket or with a wrong key. */
const CANNOT_OPEN = /bucket does not exist|(?:Stat\(<config\/\w*>\) returned error.*\n){3}/;

export class ClaimRepository {
  readonly #place: RepositoryPlace;

  /** Throws if the repository is a folder that this node does not allow, or whose disk is missing. */
  constructor(place: RepositoryPlace) {
    const { settings, allowedFolders, nodeName } = place;
    const { kind, text } = settings.repository;
    if (kind === "folder" && !allowedFolders.includes(text))
      throw new Error(
        `the folder ${text} is not allowed for backups: an administrator allows it with kubectl annotate node ${nodeName} --overwrite ${DATA_FOLDERS}=${quoteIfNeeded([...allowedFolders, text].join(","))}`,
      );
    if (kind === "folder" && !statSync(text, { throwIfNoEntry: false })?.isDirectory())
      throw new Error(`the folder ${text} does not exist on ${nodeName}`);
    this.#place = place;
    this.#checkDisk();
  }

  get address(): string {
    return repositoryAddress(this.#place);
  }

  /** Whether the repository would be lost together with this folder. */
  isOnDiskOf(folder: string): boolean {
    const { kind, text } = this.#place.settings.repository;
    return kind === "folder" && statSync(text).dev === statSync(folder).dev;
  }

  async createIfMissing(): Promise<void> {
    if (await this.#query(["cat", "config"])) return;
    const init = (...flags: readonly string[]): Promise<ResticResult> =>
      this.#run({ args: ["init", ...flags], timeoutMs: QUERY_TIMEOUT_MS });
    // Any server may have to restore. restic before 0.14 reads only version 1, and lacks the flag.
    const result = await init("--repository-version=1");
    this.#check("create", result.stderr.includes("unknown flag") ? await init() : result);
    this.#checkDisk();
  }

  /**
   * Makes the repository accept this password, too. The old ones stay valid, for a rollback. A missing
   * repository is created with the first of them, which is in use again if the release fails.
   */
  async addKey(oldPasswords: readonly string[]): Promise<void> {
    const { settings } = this.#place;
    const newPassword = settings.credentials.RESTIC_PASSWORD;
    for (const RESTIC_PASSWORD of oldPasswords) {
      const credentials = { ...settings.credentials, RESTIC_PASSWORD };
      const old = new ClaimRepository({ ...this.#place, settings: { ...settings, credentials } });
      if (!(await old.#acceptsPassword())) continue;
      if (await this.#acceptsPassword()) return;
      const call = { args: ["key", "add"], newPassword, timeoutMs: QUERY_TIMEOUT_MS };
      this.#check("add a key to", await old.#run(call));
      break;
    }
    await this.createIfMissing();
  }

  /** The oldest snapshot comes first. Empty if the repository does not exist. */
  async list(): Promise<readonly BackupSnapshot[]> {
    return (await this.#readSnapshots())
      .filter(({ tags }) => !tags?.includes(DRAFT_TAG))
      .map(({ id, time, hostname = "", paths, tags = [] }) => ({
        id: id.slice(0, 8),
        atMs: Date.parse(time),
        node: hostname,
        claimUid: tags.find((tag) => tag.startsWith(CLAIM_TAG))?.slice(CLAIM_TAG.length),
        hasDump: paths.some((path) => path.endsWith(DUMP_SUFFIX)),
        folder: basename(paths[0] ?? "", DUMP_SUFFIX),
      }))
      .toSorted((one, other) => one.atMs - other.atMs);
  }

  /** Saves the folder `name` of `volumes`, and returns the snapshot's id. `pause` ends with the writers' pause. */
  async save(
    name: string,
    { claimUid, folderId, hasDump, isScheduled, isDraft }: NewSnapshot,
    pause?: AbortSignal,
  ): Promise<string> {
    const flags = [
      `--host=${this.#place.nodeName}`,
      `--tag=${CLAIM_TAG}${claimUid}`,
      `--tag=${FOLDER_TAG}${folderId}`,
    ];
    if (!isScheduled) flags.push(`--tag=${UNSCHEDULED_TAG}`);
    if (isDraft) flags.push(`--tag=${DRAFT_TAG}`);
    const call: ResticCall = {
      args: ["backup", ...flags, name, ...(hasDump ? [name + DUMP_SUFFIX] : [])],
      timeoutMs: TRANSFER_TIMEOUT_MS,
      untrusted: { name, access: "ro" },
    };
    // Paused writers must not wait for the backups of other claims.
    const result = await (pause
      ? runRestic({ ...this.#place, signal: AbortSignal.any([this.#place.signal, pause]) }, call)
      : this.#run(call));
    const id = /^snapshot (\w+) saved$/m.exec(result.stdout)?.[1];
    if (result.code !== INCOMPLETE || !hasOnlyDeletedFiles(result.stderr)) {
      // A restore would take the incomplete snapshot for the last backup.
      if (result.code !== 0 && id !== undefined) {
        const forgotten = await this.#run({ args: ["forget", id], timeoutMs: QUERY_TIMEOUT_MS });
        this.#check(`remove the incomplete backup ${id} from`, forgotten);
      }
      this.#check("write to", result);
    }
    if (id === undefined) throw new Error(`restic saved no snapshot in ${this.address}`);
    return id;
  }

  /** Returns the snapshot's new id. */
  async publishDraft(id: string): Promise<string> {
    const args = ["tag", `--remove=${DRAFT_TAG}`, id];
    this.#check("write to", await this.#run({ args, timeoutMs: QUERY_TIMEOUT_MS }));
    const found = (await this.#readSnapshots()).find(({ original }) => original?.startsWith(id));
    if (!found) throw new Error(`the snapshot ${id} has vanished from ${this.address}`);
    return found.id.slice(0, 8);
  }

  /** The next retention frees their space. */
  async removeDrafts(): Promise<void> {
    const drafts = (await this.#readSnapshots()).filter(({ tags }) => tags?.includes(DRAFT_TAG));
    if (drafts.length === 0) return;
    const args = ["forget", ...drafts.map(({ id }) => id)];
    this.#check("remove drafts from", await this.#run({ args, timeoutMs: QUERY_TIMEOUT_MS }));
  }

  /**
   * Applies the retention. Snapshots of other folders stay: the empty volume of a new cluster must
   * not push out the data that it waits for.
   */
  async removeOldSnapshots(folderId: string): Promise<void> {
    const { keepFlags } = this.#place.settings;
    const args = [
      "forget",
      "--prune",
      // In one group, an unscheduled snapshot would take the place of its day's scheduled one.
      "--group-by=tags",
      `--keep-tag=${UNSCHEDULED_TAG}`,
      `--tag=${FOLDER_TAG}${folderId}`,
      ...keepFlags,
    ];
    const result = await this.#run({ args, timeoutMs: TRANSFER_TIMEOUT_MS });
    this.#check("remove old backups from", result);
  }

  /** Restores one top-level entry of a snapshot into the folder `target` of `volumes`. */
  async restore(snapshot: string, entry: string, target: string): Promise<void> {
    // A destroyed server may have left its lock, and the repository may be read-only.
    const flags = ["--no-lock", "--verify", `--include=/${entry}`, `--target=${target}`];
    const result = await this.#run({
      args: ["restore", ...flags, snapshot],
      timeoutMs: TRANSFER_TIMEOUT_MS,
      untrusted: { name: target, access: "rw" },
    });
    this.#check("restore from", result);
  }

  /** Throws if a folder that had repositories has none, like the mount point of a missing disk. */
  #checkDisk(): void {
    const { settings, dataDir, nodeName, namespace } = this.#place;
    const { kind, text } = settings.repository;
    if (kind !== "folder") return;
    const record = join(dataDir, "backup-folders", `${text}.used`);
    const entries = readdirSync(text, { withFileTypes: true });
    if (entries.some((entry) => !entry.isFile() && entry.name !== "lost+found"))
      mkdirSync(record, { recursive: true });
    else if (existsSync(record))
      throw new Error(
        `the backups in ${text} are missing on ${nodeName}: mount their disk, or start new backups there with mkdir ${quoteIfNeeded(join(text, namespace))}`,
      );
  }

  async #acceptsPassword(): Promise<boolean> {
    try {
      await this.createIfMissing();
      return true;
    } catch (error) {
      if (errorText(error).includes("wrong password")) return false;
      throw error;
    }
  }

  async #readSnapshots(): Promise<readonly ResticSnapshot[]> {
    const text = await this.#query(["snapshots", "--json"]);
    return (JSON.parse(text ?? "[]") ?? []) as readonly ResticSnapshot[]; // restic's documented format.
  }

  /** Returns the output; undefined if the repository does not exist. */
  async #query(args: readonly string[]): Promise<string | undefined> {
    const result = await this.#run({
      args: [...args, "--no-lock"],
      timeoutMs: QUERY_TIMEOUT_MS,
      stopsAt: CANNOT_OPEN,
    });
    if (result.code !== 0 && MISSING.test(result.stderr)) return undefined;
    this.#check("read", result);
    return result.stdout;
  }

  #run(call: ResticCall): Promise<ResticResult> {
    const run = (): Promise<ResticResult> => this.#runWithUnlock(call);
    return this.#place.limit?.run(run) ?? run();
  }

  /** `restic unlock` removes only the locks of ended processes, and locks older than 30 minutes. */
  async #runWithUnlock(call: ResticCall): Promise<ResticResult> {
    const result = await runRestic(this.#place, call);
    if (result.code === 0 || !result.stderr.includes("is already locked")) return result;
    const unlock = { args: ["unlock"], timeoutMs: QUERY_TIMEOUT_MS };
    this.#check("unlock", await runRestic(this.#place, unlock));
    return runRestic(this.#place, call);
  }

  #check(action: string, { code, stderr }: ResticResult): void {
    if (code === 0) return;
    const reason = summarizeOutput(
      stderr
        .replace(/\{"message_type":"exit_error".*?"message":"(.*)"\}/, "$1")
        .replaceAll(/^.* returned error, retrying after \S+ /gm, "")
        .replace(/Is there a repository at.*/s, ""),
    );
    throw new Error(`cannot ${action} ${this.address}: ${reason || `exit code ${code}`}`);
  }
}

/** A running program may delete files while restic reads their folder. */
function hasOnlyDeletedFiles(stderr: string): boolean {
  return stderr
    .split("\n")
    .every((line) => line === "" || /no such file or directory$|^Warning: /.test(line));
}
