/** The content of the database differs from what was written. The member must stop. */
export class DamagedDatabaseError extends Error {
  override readonly name: string = "DamagedDatabaseError";
  readonly why: string;

  constructor(why: string, options?: ErrorOptions) {
    super(`Cannot read the database: ${why}`, options);
    this.why = why;
  }
}
