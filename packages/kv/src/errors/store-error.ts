/**
 * An error with etcd's name and text. The state machine throws it for rejections that are the same
 * on every member. The member throws it for local reasons (no leader, too busy, closing).
 */
import { ETCD_ERRORS, type EtcdErrorCode, type EtcdErrorStatus } from "./etcd-errors.ts";

export class StoreError extends Error {
  override readonly name: string = "StoreError";
  readonly code: EtcdErrorCode;

  constructor(code: EtcdErrorCode, options?: ErrorOptions) {
    super(`etcdserver: ${ETCD_ERRORS[code][1]}`, options);
    this.code = code;
  }

  get status(): EtcdErrorStatus {
    return ETCD_ERRORS[this.code][0];
  }
}
