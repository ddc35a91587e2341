/**
 * Backs up the volumes of this node's claims, and answers the requests of `sagong backup`. A node
 * without a claim that asks for backups does nothing here.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { keyText } from "@sagong/api";
import { dataFoldersOf } from "@sagong/api/extensions";
import type { Node, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, SELECTED_NODE, volumeClaimNames } from "@sagong/api/types";
import { errorText, KeyMutex, type Logger, MetricsRegistry } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { RequestLimit, WorkQueue } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { type NodeAgentOptions, volumeFolder } from "@sagong/node";
import {
  type BackupRequest,
  type BackupResults,
  type BackupSettings,
  type BackupState,
  parseBackupSettings,
  savedClaimsOf,
  savedIdleClaim,
} from "../annotations/index.ts";
import { ClaimBackups, type ClaimBackupsDependencies } from "./claim-backups.ts";
import { ClaimRepository, DUMP_SUFFIX } from "./claim-repository.ts";
import { commitRestore, stageContainer, stageRestore, startEmpty } from "./restore-volume.ts";
import { SCRATCH_PREFIX } from "./run-restic.ts";
import { type ClaimUser, type JoinMoment, withOneMoment } from "./save-volume.ts";

export interface VolumeBackupsDependencies extends Pick<
  ClaimBackupsDependencies,
  "client" | "clock" | "events" | "onDumpLoaded" | "runtime"
> {
  readonly logger: Logger;
  readonly node: () => Node | undefined;
  /** Returns the pods that are assigned to this node. */
  readonly assignedPods: () => readonly Pod[];
  readonly claims: Pick<Informer<PersistentVolumeClaim>, "get" | "onChange">;
}

type Options = Pick<NodeAgentOptions, "dataDir" | "hostEnv" | "nodeName">;
type ClaimKey = { readonly namespace: string; readonly name: string };

/** The interval at which the Secret and the claim are read again. */
const POLL_MS = 30_000;
/** A backup that is due during a release waits this long for the next pod, and for its dump. */
const NEXT_POD_MS = 300_000;
/** Each pod has its own worker, so that a hanging hook delays no other pod. */
const WORKERS = Number.POSITIVE_INFINITY;
/** The most restic processes for backups at once. Queries and restores of a user never wait for them. */
const RESTIC_RUNS_MAX = 16;

export class VolumeBackups {
  readonly #options: Options;
  readonly #dependencies: VolumeBackupsDependencies;
  readonly #claims = new Map<string, { readonly key: ClaimKey; readonly backups: ClaimBackups }>();
  readonly #queue: WorkQueue;
  readonly #mutex = new KeyMutex();
  readonly #resticRuns = new RequestLimit(RESTIC_RUNS_MAX);
  readonly #closing = new AbortController();

  constructor(options: Options, dependencies: VolumeBackupsDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#queue = new WorkQueue((text) => this.#reconcile(text), dependencies, WORKERS);
    dependencies.claims.onChange((claim) => {
      if (!claim || !this.#idleUserOf(claim)) return;
      const key = { namespace: claim.metadata.namespace ?? "", name: claim.metadata.name };
      this.#backupsOf(key);
      this.#queue.add(keyText(key));
    });
  }

  /** Removes the credentials, dumps and downloads of an agent that was killed. */
  removeLeftovers(): void {
    const folder = join(this.#options.dataDir, "volumes");
    for (const name of existsSync(folder) ? readdirSync(folder) : []) {
      const isDump = name.startsWith("pvc-") && name.endsWith(DUMP_SUFFIX);
      if (!isDump && !name.startsWith(SCRATCH_PREFIX)) continue;
      try {
        removeTreeSync(join(folder, name));
      } catch (error) {
        // The restic of the previous agent may still write there.
        const fields = { name, error: errorText(error) };
        this.#dependencies.logger.warn("cannot remove a leftover of a backup", fields);
      }
    }
  }

  onPodChange(pod: Pod): void {
    const { namespace = "" } = pod.metadata;
    for (const { claimName: name } of savedClaimsOf(pod)) {
      this.#backupsOf({ namespace, name });
      this.#queue.add(keyText({ namespace, name }));
    }
  }

  /** `signal` aborts a query, a download or a waiting swap. A backup continues without its caller. */
  async handle(
    request: BackupRequest,
    signal: AbortSignal,
  ): Promise<BackupResults[keyof BackupResults]> {
    const key = { namespace: request.namespace, name: request.claim };
    if (request.action === "save") return this.#saveNow(key);
    if (request.action === "empty") {
      const folder = this.#folderOf(request.volume);
      await this.#mutex.run(keyText(key), () => startEmpty(folder));
      return {};
    }
    if (request.action === "commit") {
      const folder = this.#folderOf(request.volume);
      const { clock } = this.#dependencies;
      return this.#mutex.run(keyText(key), async () => {
        // A caller that has given up attaches the volume again, so a pod may be using the folder.
        signal.throwIfAborted();
        return commitRestore(folder, clock.wallMs());
      });
    }
    const either = AbortSignal.any([signal, this.#closing.signal]);
    if (request.action === "stage-container") {
      const { assignedPods, runtime } = this.#dependencies;
      const { podUid, volume, path } = request;
      const pod = assignedPods().find(({ metadata }) => metadata.uid === podUid);
      if (!pod) throw new Error(`the pod ${podUid} is not on ${this.#options.nodeName}`);
      const folder = volume && this.#folderOf(volume);
      return this.#mutex.run(keyText(key), () =>
        stageContainer(pod, { folder, path }, { runtime, signal: either }),
      );
    }
    const repository = this.#openRepository(key, parseBackupSettings(request.entries), either);
    if (request.action === "list") return { snapshots: await repository.list() };
    if (request.action === "add-key") {
      await repository.addKey(request.oldPasswords);
      return {};
    }
    const choice = { ...request, folder: this.#folderOf(request.volume) };
    return this.#mutex.run(keyText(key), () => stageRestore(repository, choice));
  }

  /** The metrics of a claim disappear when this node no longer backs it up. */
  renderMetrics(): string {
    const registry = new MetricsRegistry();
    for (const { key, backups } of this.#claims.values()) {
      const labels = { namespace: key.namespace, persistentvolumeclaim: key.name };
      const set = (name: string, help: string, value: number): void =>
        registry.gauge({ name: `sagong_volume_backup_${name}`, help }, labels).set(value);
      const { savedAtMs, dueAtMs } = backups.state ?? {};
      set("failures", "Failed attempts since the last success", backups.failures);
      if (savedAtMs) set("last_timestamp_seconds", "Time of the last backup", savedAtMs / 1_000);
      if (dueAtMs) set("due_timestamp_seconds", "Time of the next backup", dueAtMs / 1_000);
    }
    return registry.render();
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("the node agent is stopping"));
    await this.#queue.close();
  }

  /** The first of the linked claims leads them. */
  async #reconcile(text: string): Promise<void> {
    const { key } = this.#claims.get(text) ?? {};
    if (!key) return;
    this.#queue.addAfter(text, POLL_MS);
    const keys = this.#linkedClaims(key);
    const [leader = key] = keys;
    this.#backupsOf(leader);
    if (leader.name !== key.name) return this.#queue.add(keyText(leader));
    for (const step of await this.#stepTogether(keys, false))
      if (step.status === "rejected") throw step.reason;
    const nowMs = this.#dependencies.clock.wallMs();
    const waitsMs = keys.map(
      (one) => (this.#claims.get(keyText(one))?.backups.nextAtMs ?? 0) - nowMs,
    );
    this.#queue.addAfter(text, Math.min(POLL_MS, ...waitsMs.filter((ms) => ms > 0)));
  }

  /** The linked claims are saved, too. Otherwise the last backups would be from different moments. */
  async #saveNow(key: ClaimKey): Promise<BackupResults["save"]> {
    if (!this.#userOf(key))
      throw new Error(`no pod on ${this.#options.nodeName} asks for its backups`);
    const keys = this.#linkedClaims(key);
    const steps = await this.#stepTogether(keys, true);
    this.#closing.signal.throwIfAborted();
    const saved: Record<string, string> = {};
    for (const [at, step] of steps.entries()) {
      const name = keys[at]?.name ?? "";
      const state = step.status === "fulfilled" ? step.value : undefined;
      if (state?.reason === "Saved") saved[name] = state.detail;
      else if (name === key.name)
        throw step.status === "rejected"
          ? step.reason
          : new Error(state?.detail ?? "its pod has ended");
    }
    const { [key.name]: detail = "", ...others } = saved;
    return { detail, others };
  }

  /** `keys` are sorted, so two callers never wait for each other's locks. */
  #stepTogether(
    keys: readonly ClaimKey[],
    isForced: boolean,
  ): Promise<readonly PromiseSettledResult<BackupState | undefined>[]> {
    const stepAll = () => {
      const nowMs = this.#dependencies.clock.wallMs();
      const tasks = keys.map((key) => async (joinMoment: JoinMoment) => {
        const user = this.#userOf(key);
        if (!user) return void this.#claims.delete(keyText(key));
        const backups = this.#backupsOf(key);
        if (isForced || user.pod || !this.#isBetweenPods(keyText(key)))
          await backups.step(user, { isForced, nowMs, joinMoment });
        return backups.state;
      });
      return withOneMoment(tasks, { ...this.#dependencies, signal: this.#closing.signal });
    };
    return keys.reduceRight((work, key) => () => this.#mutex.run(keyText(key), work), stepAll)();
  }

  /** Returns the claim, and all saved claims that pods link with it, sorted by name. */
  #linkedClaims({ namespace, name: first }: ClaimKey): readonly ClaimKey[] {
    const names = new Set([first]);
    for (const name of names)
      for (const { claimName } of this.#podsOf({ namespace, name }).flatMap(savedClaimsOf))
        names.add(claimName);
    return [...names].toSorted().map((name) => ({ namespace, name }));
  }

  /** If several pods use the claim, the one with hooks counts. */
  #userOf({ namespace, name }: ClaimKey): ClaimUser | undefined {
    const users = this.#podsOf({ namespace, name })
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .flatMap((pod) => savedClaimsOf(pod).map((claim) => ({ ...claim, pod })))
      .filter(({ claimName }) => claimName === name);
    const claim = this.#dependencies.claims.get(keyText({ namespace, name }));
    const user = users.find(({ dump }) => dump !== undefined) ?? users[0];
    return user ?? (claim && this.#idleUserOf(claim));
  }

  #isBetweenPods(text: string): boolean {
    const { claims, clock } = this.#dependencies;
    const unused = claims.get(text)?.status?.conditions?.find(({ type }) => type === "Unused");
    return clock.wallMs() - Date.parse(unused?.lastTransitionTime ?? "") < NEXT_POD_MS;
  }

  #idleUserOf(claim: PersistentVolumeClaim): ClaimUser | undefined {
    const isHere = claim.metadata.annotations?.[SELECTED_NODE] === this.#options.nodeName;
    return isHere ? savedIdleClaim(claim) : undefined;
  }

  #podsOf({ namespace, name }: ClaimKey): readonly Pod[] {
    return this.#dependencies
      .assignedPods()
      .filter((pod) => pod.metadata.namespace === namespace && !hasEnded(pod))
      .filter((pod) => volumeClaimNames(pod).includes(name));
  }

  #backupsOf(key: ClaimKey): ClaimBackups {
    const { signal } = this.#closing;
    const backups =
      this.#claims.get(keyText(key))?.backups ??
      new ClaimBackups(key, {
        ...this.#options,
        ...this.#dependencies,
        signal,
        listWriters: () => this.#podsOf(key),
        openRepository: (settings) => this.#openRepository(key, settings, signal, this.#resticRuns),
      });
    this.#claims.set(keyText(key), { key, backups });
    return backups;
  }

  #openRepository(
    key: ClaimKey,
    settings: BackupSettings,
    signal: AbortSignal,
    limit?: RequestLimit,
  ): ClaimRepository {
    const { dataDir, nodeName, hostEnv } = this.#options;
    const { clock, node } = this.#dependencies;
    return new ClaimRepository({
      settings,
      namespace: key.namespace,
      claim: key.name,
      dataDir,
      nodeName,
      allowedFolders: dataFoldersOf(node()),
      searchPath: hostEnv["PATH"],
      clock,
      signal,
      limit,
    });
  }

  #folderOf(volume: string): string {
    const folder = volumeFolder(this.#options.dataDir, volume);
    if (folder === undefined) throw new Error(`the volume ${volume} was not created by a node`);
    return folder;
  }
}
