/**
 * The messages between the main thread and a write worker. Bodies are latin1 strings, because
 * cloning a small Buffer would copy its whole pool.
 */
import type { User } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import type { LogRecord } from "@sagong/base";
import type { HttpRequest } from "@sagong/rpc";
import type { StartApiServerOptions } from "../api-server-options.js";

export type WorkerSettings = Pick<
  StartApiServerOptions,
  | "admission"
  | "emulatedVersion"
  | "runtimeConfig"
  | "storageForm"
  | "storeEndpoints"
  | "storeTls"
  | "transport"
>;

/** A request that the main thread has authorized. */
export interface WriteJob extends Pick<HttpRequest, "headers" | "method" | "url"> {
  readonly user: User;
  readonly content: string;
}

export interface MessageToWorker {
  readonly jobs: readonly (readonly [id: number, job: WriteJob])[];
  /** Versions that the main thread has written since its last message, by storage folder. */
  readonly written: ReadonlyMap<string, number>;
  /** The certificate for the store, if it has changed. */
  readonly certificate: StoreCertificate | undefined;
}

export type StoreCertificate = ReturnType<
  NonNullable<NonNullable<WorkerSettings["storeTls"]>["current"]>
>;

export interface WriteReply {
  readonly id: number;
  readonly code: number;
  readonly headers: ReadonlyMap<string, readonly string[]>;
  readonly content: string;
  /** Undefined if nothing was stored. */
  readonly version: number | undefined;
  /** A refusal, or an unexpected error. */
  readonly failure: Error | Status | undefined;
  /** Whether the job met another write of its object, and stored nothing (W4). */
  readonly isContended: boolean;
}

export type MessageFromWorker =
  | { readonly type: "ready" }
  | { readonly type: "log"; readonly record: LogRecord }
  | { readonly type: "replies"; readonly replies: readonly WriteReply[] };
