/** The public types of `startStores()`. */
import type { StoreClient } from "@sagong/kv/public-client";

/** Options of `startStores()`. */
export interface StoresSettings {
  /** Number of members, from 1 to 7. Default: 3. */
  readonly members?: number | undefined;
  /** Time without a leader after which a member starts an election, from 50 to 50,000. Default: 1,000. */
  readonly electionTimeoutMs?: number | undefined;
  /** Time that data takes from one member to another, from 0 to 60,000. Default: 0. */
  readonly delayMs?: number | undefined;
  /** A program that takes etcd's flags, such as `"etcd"`, or its words. Default: `sagong store`. */
  readonly program?: string | readonly string[] | undefined;
  /** More flags for each member: `{ "snapshot-count": 100 }`. A list has those of m1, m2 and so on. */
  readonly flags?:
    | Readonly<Record<string, string | number | boolean>>
    | readonly Readonly<Record<string, string | number | boolean>>[]
    | undefined;
  /** Called when a member ends by itself. Default: prints a warning with the last log lines. */
  readonly onCrash?: ((member: StoreMember, error: Error) => void) | undefined;
}

/** The members of a store, each in its own process, and the network between them. */
export interface StoreFaults {
  readonly members: readonly StoreMember[];
  /**
   * Waits until a majority follows one leader, and returns it. A paused or isolated member is never
   * the result. Default timeout: 10 s and five election timeouts.
   */
  leader(options?: { readonly timeoutMs?: number | undefined }): Promise<StoreMember>;
  /**
   * Reconnects, resumes and restarts all members that need it. Resolves when all follow one leader.
   * The delay stays.
   */
  heal(): Promise<void>;
  /** Sets the time that data takes from one member to another. Clients are not delayed. */
  setDelay(delayMs: number): Promise<void>;
}

/** A running store of `startStores()`. */
export interface Stores extends StoreFaults, AsyncDisposable {
  /** Client URLs of all members: `http://127.0.0.1:…`. */
  readonly endpoints: readonly string[];
  /** Returns a new client of all members. It is closed when the store stops. */
  client(): StoreClient;
  /** Closes the clients, kills the members and deletes their data. */
  stop(): Promise<void>;
}

/** One member. Each fault is in effect when its promise resolves. Calls run in their order. */
export interface StoreMember {
  /** `m1`, `m2` … */
  readonly name: string;
  /** Client URL. It stays the same after a restart. */
  readonly endpoint: string;
  /** `crashed` means that the process has ended by itself. */
  readonly state: "running" | "paused" | "killed" | "crashed";
  readonly isIsolated: boolean;
  /** Undefined while the member has no process. */
  readonly pid: number | undefined;
  /** The last 100,000 characters of output since the last start. */
  readonly log: string;
  /** Returns a new client of this member alone. It is closed when the store stops. */
  client(): StoreClient;
  /** Ends the process with SIGKILL. Its data stays. */
  kill(): Promise<void>;
  /** Starts the member again with its data, and kills it first if it runs. Resolves when it listens. */
  restart(): Promise<void>;
  /** Freezes the process with SIGSTOP. Its connections stay open. Not on Windows. */
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** Cuts the member off from the others in both directions, also after a restart. Clients still reach it. */
  isolate(): Promise<void>;
  /** Ends the isolation. */
  reconnect(): Promise<void>;
}

/** A wrong setting or call, a member that does not start, or a store without a leader. */
export class StoresError extends Error {
  override readonly name: string = "StoresError";
}
