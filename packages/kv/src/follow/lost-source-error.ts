/** The copy can never again equal its source. A retry does not help, so the member stops. */
export class LostSourceError extends Error {
  override readonly name: string = "LostSourceError";

  constructor(reason: string) {
    super(
      `the store can no longer follow its etcd: ${reason}; ` +
        `to make a new copy, start all members with empty data directories; ` +
        `if etcd has lost its data, keep this copy: start without --follow, and run \`sagong kv follow promote --force\``,
    );
  }
}
