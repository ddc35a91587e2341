/** Errors in the format for registry clients (OCI distribution spec, error codes). */
import { ImageError } from "../image-error.ts";

export type RegistryErrorCode =
  | "BLOB_UNKNOWN"
  | "BLOB_UPLOAD_INVALID"
  | "BLOB_UPLOAD_UNKNOWN"
  | "DENIED"
  | "DIGEST_INVALID"
  | "MANIFEST_BLOB_UNKNOWN"
  | "MANIFEST_INVALID"
  | "MANIFEST_UNKNOWN"
  | "NAME_INVALID"
  | "NAME_UNKNOWN"
  | "TOOMANYREQUESTS"
  | "UNSUPPORTED";

export class RegistryError extends Error {
  override readonly name = "RegistryError";
  readonly status: number;
  readonly code: RegistryErrorCode;

  constructor(status: number, code: RegistryErrorCode, message: string) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

/** Runs `work` and converts an `ImageError` into status 400 with the given code. */
export async function mapImageErrors<T>(
  code: RegistryErrorCode,
  work: () => T | Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof ImageError ? new RegistryError(400, code, error.message) : error;
  }
}
