/** The copy can never again equal its source. A retry does not help, so the member stops. */
export class LostSourceError extends Error {
  override readonly name: string = "LostSourceError";

  constructor(reason: string) {
    super(
      `the store can no longer follow its etcd: ${reason}; ` +
        `to make a new copy, delete the data directories of all members and start again`,
    );
  }
}
