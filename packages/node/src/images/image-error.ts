/** Image errors. Each has a message for people and a reason for programs. */
export type ImageErrorReason =
  /** A name, platform or setting is not valid. */
  | "invalid"
  | "not-found"
  /** The registry requires other credentials, or the image is not accessible. */
  | "denied"
  /** A network or server failure that may be temporary. */
  | "unreachable"
  /** Content does not match its digest, size or format. */
  | "damaged"
  /** The content is dangerous: it has paths that leave the image, or too much data. */
  | "refused"
  /** The content is valid, but its format or platform is not supported. */
  | "unsupported";

export class ImageError extends Error {
  override readonly name = "ImageError";
  readonly reason: ImageErrorReason;
  /** Delay that the registry requests before the next attempt. */
  readonly retryAfterMs: number | undefined;

  constructor(reason: ImageErrorReason, message: string, retryAfterMs?: number) {
    super(message);
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
  }
}

/** The disk has no room for the image. */
export class DiskFullError extends ImageError {
  constructor(message: string) {
    super("refused", message);
  }
}

/**
 * No connection was possible: the host is unknown or nothing listens. A wrong name is more likely
 * than a temporary failure.
 */
export class NoConnectionError extends ImageError {
  constructor(message: string) {
    super("unreachable", message);
  }
}
