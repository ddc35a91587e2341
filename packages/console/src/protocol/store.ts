/**
 * Messages about the members and keys of the API server's store, or of any other etcd. Keys are
 * strings in the format of `keyText()`.
 */
import type { ObjectLocation } from "./objects.ts";

export interface StoreMember {
  /** Hexadecimal, as in etcdctl. */
  readonly id: string;
  readonly name: string;
  readonly role: "leader" | "follower" | "learner";
  /** Undefined if the member does not answer. */
  readonly status?: MemberStatus | undefined;
  /** Alarms and errors. */
  readonly problems: readonly string[];
}

export interface MemberStatus {
  readonly version: string;
  readonly term: number;
  /** Number of log entries that the leader has and this member lacks. Undefined without a leader. */
  readonly lag?: number | undefined;
  readonly sizeBytes: number;
  /** Size without the space that a defragmentation would free. */
  readonly usedBytes: number;
}

export interface KeyRange {
  /** First key of the range, or the prefix that all its keys share. */
  readonly from: string;
  /** Key after the range. Undefined: all keys that begin with `from`. */
  readonly to?: string | undefined;
}

export interface KeyQuery extends KeyRange {
  /** First key of this page. Default: the first of the range. */
  readonly next?: string | undefined;
}

export interface KeyPage {
  /** Number of keys in the whole range. */
  readonly total: number;
  readonly rows: readonly KeyRow[];
  /** First key of the next page. Undefined on the last one. */
  readonly next?: string | undefined;
}

/**
 * Keys that share a prefix up to a slash form one folder, except in a range with an explicit end.
 */
export type KeyRow =
  | { readonly kind: "folder"; readonly prefix: string; readonly count: number }
  | { readonly kind: "key"; readonly key: string; readonly revision: number };

export interface StoredValue {
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
  /** Number of writes since the key was created. */
  readonly version: number;
  /** Hexadecimal ID of the key's lease. The key is deleted when the lease ends. */
  readonly lease?: string | undefined;
  readonly sizeBytes: number;
  readonly content: ValueContent;
  /** Whether the key belongs to the API server, which enforces rules on changes to it. */
  readonly isGuarded: boolean;
}

export type ValueContent =
  | { readonly kind: "text" | "JSON"; readonly text: string }
  /** An object of the API server. `place` is undefined if the API server does not serve its type. */
  | {
      readonly kind: "object";
      readonly yaml: string;
      readonly place?: ObjectLocation | undefined;
      readonly isSecret: boolean;
    }
  /**
   * The beginning of a value that is binary or too long. `reason` says why the value is not shown
   * in full.
   */
  | { readonly kind: "part"; readonly text: string; readonly reason: string };

/** A change that somebody has made in a followed range. */
export interface KeyEvent {
  readonly revision: number;
  readonly key: string;
  readonly what: "created" | "changed" | "deleted";
  readonly sizeBytes: number;
}
