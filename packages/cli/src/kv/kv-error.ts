/** etcdctl's exit codes, so that its scripts can distinguish the same cases. */
export const KV_EXIT = {
  ok: 0,
  /** The store refused the call or could not be reached, or a flag is unknown. */
  failure: 1,
  /** A lease could not be renewed, or a user could not sign in. */
  badConnection: 2,
  /** Standard input has an invalid format. */
  invalidInput: 3,
  /** The value of a known flag is not supported. */
  unsupported: 4,
  /** Interrupted by a signal, a watch that the server ended, or a snapshot that cannot be written. */
  interrupted: 5,
  /** Arguments are missing, superfluous or invalid. */
  badArguments: 128,
} as const;

/** Ends a command. `message` is the sentence that is printed after `Error: `. */
export class KvError extends Error {
  override readonly name: string = "KvError";
  /** One of `KV_EXIT`, or the exit code of a program that the command ran. */
  readonly exitCode: number;
  /** False if the error was already printed. */
  readonly isPrinted: boolean;

  constructor(
    exitCode: number,
    message: string,
    { isPrinted = true }: { readonly isPrinted?: boolean } = {},
  ) {
    super(message);
    this.exitCode = exitCode;
    this.isPrinted = isPrinted;
  }
}

/** Ends the command because of its arguments. */
export function refuseArguments(message: string): never {
  throw new KvError(KV_EXIT.badArguments, message);
}

export function throwInvalidInput(message: string): never {
  throw new KvError(KV_EXIT.invalidInput, message);
}
