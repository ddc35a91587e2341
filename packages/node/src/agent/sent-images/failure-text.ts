import { MESSAGE_PARTS } from "@sagong/api";
import { errorText, hasCode } from "@sagong/base";
import { DiskFullError } from "../../images/image-error.ts";

/** The message of an error. A full disk is named first, whichever step has met it. */
export function failureText(error: unknown): string {
  return isDiskFull(error)
    ? `The node's ${MESSAGE_PARTS.diskFull}: ${errorText(error)}`
    : errorText(error);
}

export function isDiskFull(error: unknown): boolean {
  if (error instanceof DiskFullError || hasCode(error, "ENOSPC") || hasCode(error, "EDQUOT"))
    return true;
  return error instanceof Error && isDiskFull(error.cause);
}
