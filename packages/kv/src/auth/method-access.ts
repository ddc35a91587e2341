/**
 * Defines who may call a method and which members serve it. `rpc/methods.ts` has a row for each
 * method. The rows of replicated requests are in `apply/request-types.ts`.
 */

/**
 * The permission that a call needs while authentication is enabled.
 *
 * - `none`         the method answers everybody.
 * - `user`         it answers every authenticated user.
 * - `root`         it answers users with the role `root`.
 * - `per-request`  it depends on the request: the applier checks requests that go through the log,
 *   the handler checks all others.
 */
export type RequiredAccess = "none" | "user" | "root" | "per-request";

export interface MethodAccess {
  /** The required permission, or a function that derives it from the request. */
  readonly needs: RequiredAccess | ((request: never) => RequiredAccess);
  /** Whether the method also answers callers without access to guarded keys. */
  readonly isOpen: boolean;
  /** Members that serve the method, in addition to voting members with intact data. */
  readonly alsoOn: readonly SpecialMember[];
  /**
   * Whether the member answers the request from its own state, without asking the leader. Such a
   * request waits until the member has caught up after its start. Default: false.
   */
  readonly isLocal?: (request: never) => boolean;
}

export type SpecialMember = "learner" | "damaged member";
