/**
 * The backups of one claim on this node: decides what is due, does it, and reports the result in
 * the claim's condition. The condition has the time of the last backup, so a new agent continues the
 * schedule. The caller runs one call at a time.
 *
 * B5 A volume is not saved while its dump waits to be loaded. Its backup would be empty.
 * B6 Only the volume that is bound to the claim is read. Any user can name another one in a claim.
 * B7 Only a backup that the schedule asks for starts the retention, or counts in it. People back up
 *    by hand after an accident, and the damaged data must not replace the good backup of that day.
 * B8 A volume whose files are missing gets no backup and no retention.
 * B9 The retention counts only the backups of the present folder. A folder that has taken another one's
 *    place, or a copy in a second cluster, pushes out none of the other folder's backups.
 */
import { existsSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import {
  ifFound,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES,
  SECRETS,
  type Stored,
} from "@sagong/api";
import type { PersistentVolumeClaim, Pod, Secret } from "@sagong/api/gen/core-v1";
import { isBoundTo, LOCAL_PROVISIONER, nodeOfVolume } from "@sagong/api/types";
import { backoffMs, type BackoffPolicy, errorText } from "@sagong/base";
import { syncFolder } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { type EventRecorder, referenceTo, writeStatus } from "@sagong/client/controller";
import { checkVolumeFiles, folderIdentity, ownVolumeFolder } from "@sagong/node/for-add-ons";
import {
  withBackupConditions,
  backupEntriesOf,
  BackupSettingError,
  type BackupSettings,
  type BackupState,
  backupStateOf,
  parseBackupSettings,
  RESTORE_ONLY,
} from "../annotations/index.ts";
import type { ClaimRepository } from "./claim-repository.ts";
import { pendingDumpPath } from "./pending-dump.ts";
import { runHook } from "./run-hook.ts";
import {
  BusyVolumeError,
  type ClaimUser,
  type JoinMoment,
  type SaveDependencies,
  saveVolume,
} from "./save-volume.ts";

export interface ClaimBackupsDependencies extends SaveDependencies {
  readonly nodeName: string;
  readonly dataDir: string;
  readonly client: ObjectClient;
  readonly events: EventRecorder;
  readonly openRepository: (settings: BackupSettings) => ClaimRepository;
  /** Called when the pod may become ready. */
  readonly onDumpLoaded: (pod: Pod) => void;
}

/** A step that the claims of a pod take together. */
export interface StepOptions {
  readonly isForced: boolean;
  /** The same for all claims, so that they agree on what is due. */
  readonly nowMs: number;
  readonly joinMoment: JoinMoment;
}

interface Observation {
  readonly user: ClaimUser;
  readonly claim: Stored<PersistentVolumeClaim>;
  /** Undefined if the volume is not a folder of this node. */
  readonly folder: string | undefined;
  readonly secret: Secret | undefined;
}

const SAVE_RETRY: BackoffPolicy = { firstMs: 30_000, maxMs: 1_800_000 };
const BUSY_RETRY_MS = 6 * 3_600_000;
/** Claims that have failed together are retried together, although their times differ a little. */
const EARLY_RETRY_MS = 5_000;
/** A new database needs some seconds before it accepts a dump. */
const LOAD_RETRY: BackoffPolicy = { firstMs: 1_000, maxMs: 60_000 };

export class ClaimBackups {
  readonly #key: ObjectKey;
  readonly #dependencies: ClaimBackupsDependencies;
  #state: BackupState | undefined;
  #claimUid: string | undefined;
  /** A change of the pod, the Secret or the volume ends the wait after a failure. */
  #inputs = "";
  #isRepositoryChecked = false;
  /** The state after the last backup, until the retention has succeeded. */
  #beforeRetention: BackupState | undefined;
  #failures = 0;
  #retryAtMs = 0;

  constructor(key: ObjectKey, dependencies: ClaimBackupsDependencies) {
    this.#key = key;
    this.#dependencies = dependencies;
  }

  get state(): BackupState | undefined {
    return this.#state;
  }

  /** Failed attempts since the last success. */
  get failures(): number {
    return this.#failures;
  }

  /** The next time at which `step()` has something to do. */
  get nextAtMs(): number | undefined {
    return this.#failures > 0 ? this.#retryAtMs : this.#state?.dueAtMs;
  }

  /** Does what is due. A failed backup is in `state`; only errors of the API reject. */
  async step(user: ClaimUser, options: StepOptions): Promise<void> {
    const { isForced, nowMs } = options;
    const { clock, signal, events } = this.#dependencies;
    const found = await this.#observe(user);
    if (!found && isForced) throw new Error(`the claim ${this.#key.name} has no volume`);
    if (!found) return;
    const { claim, folder } = found;
    if (folder !== undefined && !checkVolumeFiles(folder)) {
      const detail = `its files are missing in ${folder}`;
      this.#state = { ...this.#state, reason: "FilesMissing", detail };
      this.#beforeRetention = undefined;
      return this.#report();
    }
    if (this.#state?.reason === "FilesMissing")
      this.#state = { ...this.#state, reason: "Scheduled", detail: "the volume is in use again" };
    const isLoading = folder !== undefined && existsSync(pendingDumpPath(folder));
    if (isLoading && isForced) throw new Error("the restored dump is not loaded yet");
    if (!isForced && nowMs + (isLoading ? 0 : EARLY_RETRY_MS) < this.#retryAtMs)
      return this.#report();
    try {
      await (isLoading ? this.#load(user, folder) : this.#saveIfDue(found, options));
      this.#failures = 0;
      this.#retryAtMs = 0;
    } catch (error) {
      if (signal.aborted) return;
      const delayMs = backoffMs(isLoading ? LOAD_RETRY : SAVE_RETRY, ++this.#failures);
      this.#retryAtMs =
        clock.wallMs() + (error instanceof BusyVolumeError ? BUSY_RETRY_MS : delayMs);
      const reason = isLoading ? "LoadFailed" : "BackupFailed";
      const source = error instanceof BackupSettingError ? `secret ${user.secretName}: ` : "";
      const detail = source + errorText(error);
      this.#state = { ...this.#state, reason, detail };
      const about = referenceTo(CLAIMS, claim);
      events.record({ about, type: "Warning", reason, message: detail });
    }
    await this.#report();
  }

  /** Returns undefined while the claim has no volume. */
  async #observe(user: ClaimUser): Promise<Observation | undefined> {
    const { client, signal, dataDir, nodeName } = this.#dependencies;
    const claim = await ifFound(client.get(CLAIMS, this.#key, { signal }));
    const name = claim?.spec?.volumeName;
    const volume = name && (await ifFound(client.get(PERSISTENT_VOLUMES, { name }, { signal })));
    if (!claim || !volume || !isBoundTo(volume, claim)) return undefined;
    const secretKey = { ...this.#key, name: user.secretName };
    const secret = await ifFound(client.get(SECRETS, secretKey, { signal }));
    const inputs = [user.pod?.metadata.uid, secret?.metadata.resourceVersion, volume.metadata.uid];
    if (inputs.join() !== this.#inputs) {
      this.#inputs = inputs.join();
      this.#isRepositoryChecked = false;
      this.#retryAtMs = 0;
    }
    if (claim.metadata.uid !== this.#claimUid) {
      this.#claimUid = claim.metadata.uid;
      this.#state = backupStateOf(claim);
      this.#beforeRetention = undefined;
    }
    const isHere = nodeOfVolume(volume) === nodeName;
    return { user, claim, secret, folder: isHere ? ownVolumeFolder(dataDir, volume) : undefined };
  }

  async #load({ pod, restore: hook }: ClaimUser, folder: string): Promise<void> {
    if (pod && hook === undefined)
      throw new Error(`a restored dump waits, but pod ${pod.metadata.name} has no restore hook`);
    if (this.#state?.reason !== "LoadFailed") {
      this.#state = { ...this.#state, reason: "LoadingDump", detail: "the dump is being loaded" };
      await this.#report();
    }
    if (!pod || hook === undefined || !areContainersReady(pod)) return;
    const file = pendingDumpPath(folder);
    await runHook({ pod, kind: "restore", hook, file }, this.#dependencies);
    rmSync(file);
    await syncFolder(dirname(file));
    this.#state = { ...this.#state, reason: "Scheduled", detail: "the dump was loaded" };
    this.#dependencies.onDumpLoaded(pod);
  }

  async #saveIfDue(
    { user, claim, folder, secret }: Observation,
    { isForced, nowMs, joinMoment }: StepOptions,
  ): Promise<void> {
    const { clock, openRepository } = this.#dependencies;
    if (user.secretName === RESTORE_ONLY) return;
    if (folder === undefined)
      throw new Error(`only volumes of the provisioner ${LOCAL_PROVISIONER} can be backed up`);
    if (!secret && !user.pod) {
      const { savedAtMs } = this.#state ?? {};
      this.#state = { reason: "Scheduled", detail: `secret ${user.secretName} is gone`, savedAtMs };
      return;
    }
    if (!secret) throw new Error(`secret ${user.secretName} does not exist`);
    const settings = parseBackupSettings(backupEntriesOf(secret));
    const { uid: claimUid, creationTimestamp = "" } = claim.metadata;
    // A new volume waits for the schedule, so its empty state is not the last backup at once.
    const dueAtMs = settings.times.nextMs(this.#state?.savedAtMs ?? Date.parse(creationTimestamp));
    const waiting = { reason: "Scheduled", detail: "no backup yet" } as const;
    this.#state = { ...(this.#state ?? waiting), dueAtMs };
    // A later restore of the files has replaced the dump.
    if (this.#state.reason === "LoadingDump" || this.#state.reason === "LoadFailed")
      this.#state = { ...this.#state, reason: "Scheduled", detail: "no dump waits" };
    const repository = openRepository(settings);
    const warning = repository.isOnDiskOf(folder) ? ", on the same disk as the volume" : "";
    // If only the retention has failed, the backup exists and is not repeated.
    const hasFailed = this.#state.reason === "BackupFailed" && !this.#beforeRetention;
    const isScheduled = !isForced && dueAtMs !== undefined && nowMs >= dueAtMs;
    const isDue = hasFailed || isScheduled;
    const shouldSave =
      isForced || (isDue && (!user.dump || (user.pod && areContainersReady(user.pod))));
    // Wrong settings show at once, and not at the time of the next backup.
    if (shouldSave || !this.#isRepositoryChecked) await repository.createIfMissing();
    this.#isRepositoryChecked = true;
    if (shouldSave) {
      this.#beforeRetention = undefined;
      const volume = { user, claimUid, folder, isScheduled, joinMoment };
      const id = await saveVolume(repository, volume, this.#dependencies);
      const savedAtMs = clock.wallMs();
      const detail = `saved as ${id} in ${repository.address}${warning}`;
      const nextMs = settings.times.nextMs(savedAtMs);
      this.#state = { reason: "Saved", detail, savedAtMs, dueAtMs: nextMs };
      if (isScheduled) this.#beforeRetention = this.#state;
    }
    if (!this.#beforeRetention) return;
    await repository.removeOldSnapshots(folderIdentity(folder));
    this.#state = { ...this.#beforeRetention, dueAtMs: this.#state.dueAtMs };
    this.#beforeRetention = undefined;
  }

  async #report(): Promise<void> {
    const { client, signal } = this.#dependencies;
    const object = await ifFound(client.get(CLAIMS, this.#key, { signal }));
    if (!this.#state || !object || object.metadata.uid !== this.#claimUid) return;
    const conditions = withBackupConditions(this.#state, object.status?.conditions);
    const wanted = { ...object.status, conditions };
    await writeStatus(client, CLAIMS, { object, wanted });
  }
}

function areContainersReady({ status }: Pod): boolean {
  const conditions = status?.conditions ?? [];
  return conditions.some((one) => one.type === "ContainersReady" && one.status === "True");
}
