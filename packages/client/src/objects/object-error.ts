import { ApiError } from "@sagong/api";

/** An operation on objects that is not possible. The message is one sentence without a prefix. */
export class ObjectError extends Error {
  override readonly name: string = "ObjectError";
}

/** There is no resource with this name. */
export class UnknownTypeError extends ObjectError {
  override readonly name: string = "UnknownTypeError";
  readonly word: string;
  /** Names of all resources. */
  readonly known: readonly string[];

  constructor(word: string, known: readonly string[]) {
    const named = word.replace(/\.(?=.)/, '" in group "');
    super(`the server doesn't have a resource type "${named}"`);
    this.word = word;
    this.known = known;
  }
}

/** A document has neither apiVersion nor kind. A tool may know its format. */
export class ForeignDocumentError extends ObjectError {
  readonly document: Readonly<Record<string, unknown>>;

  constructor(message: string, document: Readonly<Record<string, unknown>>) {
    super(message);
    this.document = document;
  }
}

/** Adds the attempted action to an error: `error when creating "web.yaml": …`. */
export function withContext(error: unknown, context: string): unknown {
  if (!(error instanceof ApiError) || error.reason === "Invalid") return error;
  const { reason, details, code } = error;
  return ApiError.fromStatus({
    metadata: {},
    reason,
    message: `${context}: ${error.message}`,
    details,
    code,
  });
}
