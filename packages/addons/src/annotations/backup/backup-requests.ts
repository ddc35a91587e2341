/**
 * Requests to `POST /backups` of a node's agent. The agent sends spaces while it works, and then one
 * `BackupReply` as JSON.
 */
export const BACKUPS_PATH = "backups";

interface ClaimRequest {
  readonly namespace: string;
  readonly claim: string;
}

/** A node that has no pod of the claim may not read the Secret, so the caller sends its entries. */
interface RepositoryRequest extends ClaimRequest {
  readonly entries: Readonly<Record<string, string>>;
}

export type BackupRequest =
  | (ClaimRequest & { readonly action: "save" })
  | (RepositoryRequest & { readonly action: "list" })
  /** Makes the repository accept the password in `entries`, too. The first old one is in use. */
  | (RepositoryRequest & { readonly action: "add-key"; readonly oldPasswords: readonly string[] })
  /** Restores a snapshot beside the volume's folder. */
  | (RepositoryRequest & {
      readonly action: "stage";
      readonly volume: string;
      readonly snapshot: string;
      readonly part: "files" | "dump";
    })
  /**
   * Copies a folder of a pod's first container beside the volume's folder, if the container was asked
   * to stop and has ended. Without `volume` and `path`, it only checks that the node can do this.
   */
  | (ClaimRequest & {
      readonly action: "stage-container";
      readonly podUid: string;
      readonly volume?: string | undefined;
      readonly path?: string | undefined;
    })
  /** Makes the staged data the volume's folder. */
  | (ClaimRequest & { readonly action: "commit"; readonly volume: string })
  /** Gives an empty folder to a volume whose files are missing. */
  | (ClaimRequest & { readonly action: "empty"; readonly volume: string });

export interface BackupSnapshot {
  readonly id: string;
  readonly atMs: number;
  readonly node: string;
  readonly claimUid: string | undefined;
  readonly hasDump: boolean;
  /** Name of the volume's folder in the snapshot. */
  readonly folder: string;
}

export interface BackupResults {
  /** `others` has the details of the claims that were saved together with this one. */
  readonly save: { readonly detail: string; readonly others?: Readonly<Record<string, string>> };
  /** The oldest snapshot comes first. */
  readonly list: { readonly snapshots: readonly BackupSnapshot[] };
  readonly stage: { readonly path: string };
  readonly "stage-container": { readonly isStaged: boolean };
  /** `previous` is the new path of the folder that was there before. */
  readonly commit: { readonly path: string; readonly previous?: string | undefined };
  readonly empty: object;
  readonly "add-key": object;
}

export type BackupReply<T> = { readonly result: T } | { readonly error: string };
