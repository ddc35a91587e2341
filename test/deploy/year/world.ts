/** The laptop and the servers of a history. One world is in memory, and the other one is real. */

/** A command ends early after `after` moments of its work: by Ctrl-C, or by `kill -9`. */
export interface Cut {
  readonly signal: "SIGINT" | "SIGKILL";
  readonly after: number;
}

export interface CommandOptions {
  readonly folder: string;
  readonly cut?: Cut | undefined;
  /** Whether another command has printed the words. The world then adds no flag. */
  readonly isPrinted?: boolean;
  /** Runs at the same time, and builds after the command has built. */
  readonly meanwhile?: (() => Promise<unknown>) | undefined;
}

export interface Answer {
  /** Null after a kill. */
  readonly code: number | null;
  readonly output: string;
}

/** A running container. It reports the fields itself. */
export interface Container {
  readonly server: string;
  readonly service: string;
  /** The version of the source in its image. */
  readonly version: string;
  /** The value from `.env`. */
  readonly key: string;
  /** Undefined for a service without a volume. */
  readonly database: Database | undefined;
}

export interface Database {
  readRows(): Promise<readonly string[]>;
  addRow(row: string): Promise<void>;
  deleteRows(): Promise<void>;
}

export interface Backup {
  readonly id: string;
  readonly volume: string;
  /** The rows in its dump, or else in its files. */
  readonly rows: readonly string[];
}

/** The parts of a project's files that differ between the worlds. */
export interface ProjectParts {
  readonly image: string;
  /** The same image with a `VOLUME` at `dataPath`. */
  readonly statefulImage: string;
  readonly baseImage: string;
  readonly dataPath: string;
  readonly healthcheck: object | undefined;
  readonly repository: string;
  readonly credentials: readonly string[];
  /** Lines for `.env`, with the credentials. */
  readonly variables: string;
  readonly changesPassword?: boolean;
  readonly timeout: string;
}

export interface World {
  readonly project: string;
  readonly parts: ProjectParts;
  /** Returns the folder of a checkout, which knows the project's servers. */
  checkout(name: string): string;
  sagong(words: readonly string[], options: CommandOptions): Promise<Answer>;
  /** Types `sagong node remove` on another server. */
  removeServer(name: string, flags: readonly string[]): Promise<Answer>;
  destroyServer(name: string): Promise<void>;
  /** Boots an empty server. Resolves with the words with which `sagong deploy` adds it. */
  renewServer(name: string, state: "lost" | "removed"): Promise<readonly string[]>;
  /**
   * Takes the files of all volumes away, or those of one server, and starts the servers again. A world
   * without nights lacks this.
   */
  loseFiles?(loss: (typeof LOSSES)[number], server: string): Promise<void>;
  /** Lets the hour of the scheduled backups pass. */
  passNight(): Promise<void>;
  /** Repeats `check` until it passes. Rejects with its error if the cluster has had enough time. */
  eventually<T>(check: () => Promise<T>): Promise<T>;
  listContainers(): Promise<readonly Container[]>;
  /** Names each container that has started on a folder that another one was using. */
  listOverlaps(): Promise<readonly string[]>;
  /** The rows in any file on the servers of the cluster. */
  listStoredRows(): Promise<readonly string[]>;
  /** The oldest comes first. */
  listBackups(): Promise<readonly Backup[]>;
}

export const LOSSES = ["restore cluster", "delete folders", "unmount folders"] as const;
export const SERVERS: readonly string[] = ["a", "b", "c"];
/** Finds rows, such as `row-shop-v1-7x`, in any text. */
export const ROW: RegExp = /row-\w+-(?:[vf]\d+|\w+--data)-\d+x/g;
/** The value from `.env` in containers that do not belong to production. */
export const STAGING_KEY = "staging";
