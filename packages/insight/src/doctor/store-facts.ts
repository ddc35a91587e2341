/** The facts that `sagong doctor` gets from a store, and the limits that it shares with the alerts. */

export const QUOTA_USED_MAX = 0.8;
export const DISK_AVAILABLE_MIN = 0.1;
export const CERTIFICATE_DAYS_MIN = 14;
export const BACKUP_SECONDS_MAX = 300;

export interface StoreFacts {
  readonly members: readonly MemberFacts[];
  /** Given endpoints that have failed, and belong to no known member. */
  readonly strays: readonly MemberFailure[];
  /** More than one if the endpoints belong to different stores. */
  readonly clusterIds: readonly string[];
  /** The doctor's own files. */
  readonly certificates: readonly CertificateFacts[];
  /** `sagong kv` with the flags that reach this store. */
  readonly kv: string;
  readonly nowMs: number;
}

export interface MemberFacts {
  readonly id: string;
  /** Empty until the member's first start. */
  readonly name: string;
  readonly endpoint: string;
  readonly role: "leader" | "follower" | "learner";
  readonly alarms: readonly string[];
  /** A member has either a status or a failure. */
  readonly status?: MemberStatus | undefined;
  readonly failure?: MemberFailure | undefined;
}

export interface MemberFailure {
  readonly endpoint: string;
  /** With "login", the member runs, but a login needs a majority. With "refused", it refuses this user. */
  readonly cause: "silent" | "tls" | "login" | "refused" | "learner";
  readonly message: string;
}

export interface MemberStatus {
  readonly product: "Sagong" | "etcd";
  readonly version: string;
  readonly revision: number;
  /** Whether it has answered a linearizable read, which needs a leader and a majority. */
  readonly isCurrent: boolean;
  /** Entries that the leader has committed and this member has not applied. Missing without a leader. */
  readonly lag?: number | undefined;
  readonly sizeBytes: number;
  /** Missing if there is none, and before etcd 3.6. */
  readonly quotaBytes?: number | undefined;
  /** The resource that has run out, if the member has the alarm NOSPACE. */
  readonly shortage?: "quota" | "heap" | "disk" | "other-files" | undefined;
  /** False for etcd and Sagong 0.3, which tell of neither disk nor backup. */
  readonly isInspected: boolean;
  readonly disk?:
    | { readonly availableBytes: number; readonly totalBytes: number; readonly stalledMs: number }
    | undefined;
  readonly certificates: readonly CertificateFacts[];
  readonly backup?: { readonly revision: number; readonly ageMs: number } | undefined;
}

export interface CertificateFacts {
  /** The flag that names the file. */
  readonly flag: string;
  readonly expiresMs: number;
}
