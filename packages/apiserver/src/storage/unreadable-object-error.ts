import { ApiError } from "@sagong/api";
import { errorText } from "@sagong/base";
import { STORE_ROOT } from "./key-path.ts";

/** A stored value cannot be decrypted or decoded. */
export class UnreadableObjectError extends ApiError {
  readonly version: number;

  constructor(key: string, version: number, cause: unknown) {
    const place = cause instanceof ApiError ? "" : `Cannot read ${STORE_ROOT}${key}: `;
    super("StorageReadError", place + errorText(cause));
    this.version = version;
  }
}
