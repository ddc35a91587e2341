/**
 * An error with etcd's name and text. The state machine throws it for rejections that are the same
 * on every member. The member throws it for local reasons (no leader, too busy, closing).
 */
import { ETCD_ERRORS, type EtcdErrorCode, type EtcdErrorStatus } from "./etcd-errors.ts";

export class StoreError extends Error {
  override readonly name: string = "StoreError";
  readonly code: EtcdErrorCode;
  /** Whether the write will never be applied, although `code` leaves that open. */
  readonly isNotApplied: boolean;

  constructor(code: EtcdErrorCode, options?: ErrorOptions & { readonly isNotApplied?: boolean }) {
    super(`etcdserver: ${ETCD_ERRORS[code][1]}`, options);
    this.code = code;
    this.isNotApplied = options?.isNotApplied ?? false;
  }

  get status(): EtcdErrorStatus {
    return ETCD_ERRORS[this.code][0];
  }
}
