/**
 * The promises of `sagong deploy`, checked after each step. The ledger has what the user may expect.
 * The checks compare it with containers, disks and repositories, and never with the cluster's objects.
 */
import { KEPT_DAYS, type Project } from "./project.ts";
import { type Backup, type Container, type Database, STAGING_KEY, type World } from "./world.ts";

export type PromiseName =
  | "one-writer"
  | "last-copy"
  | "good-backup"
  | "runs-what-was-built"
  | "advice-works"
  /** No promise to users: a command without an obstacle must succeed, or the history checks nothing. */
  | "command-succeeds";

export class BrokenPromise extends Error {
  readonly promise: PromiseName;

  constructor(promise: PromiseName, text: string) {
    super(text);
    this.promise = promise;
  }
}

export function ensure(isKept: boolean, promise: PromiseName, text: string): asserts isKept {
  if (!isKept) throw new BrokenPromise(promise, text);
}

export class Ledger {
  /** The project that must run. Undefined after a kill, until a command has cleaned up. */
  live: Project | undefined;
  /** The confirmed rows of each volume. */
  readonly rows: Map<string, readonly string[]> = new Map();
  backups: readonly Backup[] = [];
  /** The running databases by their volumes, as of the last check. */
  databases: ReadonlyMap<string, Container> = new Map();
  readonly #world: World;
  #rowCount = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Checks all promises that concern the state. Then each database confirms a new row. */
  async check(): Promise<void> {
    const [overlap] = await this.#world.listOverlaps();
    ensure(overlap === undefined, "one-writer", `${overlap}`);
    await this.checkBackups();
    await this.checkCopies();
    await this.#checkContainers();
    for (const [volume, { database }] of this.databases) {
      const rows = this.rows.get(volume) ?? [];
      await this.#checkRows(volume, database);
      const row = `row-${this.#world.project}-${volume}-${++this.#rowCount}x`;
      await database?.addRow(row);
      this.rows.set(volume, [...rows, row]);
    }
  }

  /** A database may be down, but none serves other rows than it has confirmed. */
  async checkServed(): Promise<void> {
    for (const { service, database } of await this.#world.listContainers()) {
      const { volume } = this.live?.services.find(({ name }) => name === service) ?? {};
      if (volume !== undefined && database) await this.#checkRows(volume, database);
    }
  }

  async checkCopies(): Promise<void> {
    const stored = await this.#world.listStoredRows();
    const copies = new Set([...stored, ...this.backups.flatMap(({ rows }) => rows)]);
    const lost = [...this.rows.values()].flat().filter((row) => !copies.has(row));
    ensure(lost.length === 0, "last-copy", `no server and no backup has ${lost.join()}`);
  }

  /** A new backup must be whole. Only the schedule removes one, and only after enough newer ones. */
  async checkBackups({ isNight }: { readonly isNight?: boolean } = {}): Promise<void> {
    const [before, now] = [this.backups, await this.#world.listBackups()];
    const isIn = (list: readonly Backup[], { id }: Backup) => list.some((one) => one.id === id);
    for (const { id, volume, rows } of now.filter((one) => !isIn(before, one))) {
      const wanted = this.rows.get(volume) ?? [];
      const known = new Set([...rows, ...before.flatMap((one) => one.rows)]);
      // A node retries a failed backup at any time, so the newest row may be missing.
      const isWhole = wanted.slice(0, -1).every((row) => known.has(row));
      ensure(
        isWhole && !rows.includes(NO_DUMP),
        "good-backup",
        `backup ${id} of ${volume} has [${rows.join()}], expected [${wanted.join()}]`,
      );
    }
    const all = [...before, ...now.filter((one) => !isIn(before, one))];
    for (const gone of before.filter((one) => !isIn(now, one))) {
      const newer = all.slice(all.indexOf(gone) + 1).filter(({ volume }) => volume === gone.volume);
      const mayGo = isNight === true && newer.filter((one) => isIn(now, one)).length >= KEPT_DAYS;
      ensure(mayGo, "good-backup", `backup ${gone.id} of ${gone.volume} was removed`);
    }
    this.backups = now;
  }

  async #checkRows(volume: string, database: Database | undefined): Promise<void> {
    const rows = this.rows.get(volume) ?? [];
    const served = (await database?.readRows()) ?? [];
    const text = `${volume} serves [${served.join()}], expected [${rows.join()}]`;
    ensure(served.toSorted().join() === rows.toSorted().join(), "last-copy", text);
  }

  async #checkContainers(): Promise<void> {
    const { live } = this;
    this.databases = new Map();
    if (!live) return;
    const wanted = live.services.map(({ name, isBuilt, volume }) =>
      [name, isBuilt ? live.version : "", live.key, volume !== undefined].join(":"),
    );
    const containers = await this.#world.eventually(async () => {
      const found = (await this.#world.listContainers()).filter(({ key }) => key !== STAGING_KEY);
      const running = found.map(({ service, version, key, database }) =>
        [service, version, key, database !== undefined].join(":"),
      );
      const [is, should] = [running, wanted].map((list) => list.toSorted().join(" "));
      ensure(is === should, "runs-what-was-built", `[${is}] runs, expected [${should}]`);
      // A new database needs a moment before it answers.
      for (const { database } of found) await database?.readRows();
      return found;
    });
    this.databases = new Map(
      containers.flatMap((container) => {
        const { volume } = live.services.find(({ name }) => name === container.service) ?? {};
        return volume === undefined ? [] : [[volume, container] as const];
      }),
    );
  }
}

/** Stands for the rows of a backup whose dump cannot be loaded. */
export const NO_DUMP = "no dump";
