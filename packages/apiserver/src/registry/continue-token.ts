/**
 * The continue token of a paged list. It contains the version of the list, and the last returned
 * key relative to the list's prefix. Therefore a token can never access keys outside of its list.
 */
import { badRequest, continueExpired, isApiError } from "@sagong/api";
import { limitJsonDepth } from "@sagong/base";

export interface ContinueToken {
  /**
   * If undefined, the list continues at the current version, because its original version was
   * compacted.
   */
  readonly version: number | undefined;
  /** The full key. */
  readonly after: string;
}

const FORM = "sagong/v2";

export function encodeContinue(prefix: string, { version, after }: ContinueToken): string {
  const token = { v: FORM, rv: version ?? -1, after: after.slice(prefix.length) };
  return Buffer.from(JSON.stringify(token)).toString("base64url");
}

/** Throws `ApiError` BadRequest if the token is invalid. */
export function decodeContinue(prefix: string, text: string): ContinueToken {
  try {
    const value: unknown = JSON.parse(
      limitJsonDepth(Buffer.from(text, "base64url").toString("utf8")),
    );
    if (isToken(value)) {
      const version = value.rv === -1 ? undefined : value.rv;
      return { version, after: `${prefix}${value.after}` };
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw badRequest("continue key is not valid: it is not a token of this server");
}

function isToken(value: unknown): value is { readonly rv: number; readonly after: string } {
  if (typeof value !== "object" || value === null) return false;
  const { v, rv, after } = value as Readonly<Record<string, unknown>>; // Any object can be read in this way.
  return v === FORM && Number.isSafeInteger(rv) && Number(rv) >= -1 && typeof after === "string";
}

/**
 * Builds the error for a page whose list version was compacted. The error contains a token that
 * continues the list at the current version. Other errors are returned unchanged.
 */
export function expiredPageError(error: unknown, prefix: string, after: string): unknown {
  if (!isApiError(error, "Expired")) return error;
  return continueExpired(encodeContinue(prefix, { version: undefined, after }));
}
