/** The reason why a file cannot be imported, as one sentence that names the field. */
export class ImportError extends Error {
  override readonly name: string = "ImportError";
}
