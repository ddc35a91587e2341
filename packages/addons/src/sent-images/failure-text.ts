import { errorText, hasCode } from "@sagong/base";
import { DiskFullError, type ImageErrorReason } from "@sagong/node/for-add-ons";
import { ImageError } from "@sagong/node/images";
import type { SentImageCause } from "../annotations/index.ts";

/** An error whose cause `sagong why` explains. */
export class SentImageError extends ImageError {
  readonly code: SentImageCause;

  constructor(reason: ImageErrorReason, code: SentImageCause, message: string) {
    super(reason, message);
    this.code = code;
  }
}

export function failureCause(error: unknown): SentImageCause | undefined {
  if (isDiskFull(error)) return "DiskFull";
  return error instanceof SentImageError ? error.code : undefined;
}

/** The message of an error. A full disk is named first, whichever step has met it. */
export function failureText(error: unknown): string {
  return isDiskFull(error) ? `The node's disk is full: ${errorText(error)}` : errorText(error);
}

export function isDiskFull(error: unknown): boolean {
  if (error instanceof DiskFullError || hasCode(error, "ENOSPC") || hasCode(error, "EDQUOT"))
    return true;
  return error instanceof Error && isDiskFull(error.cause);
}
