/** Recognises a user who has logged in, as configured by etcd's `--auth-token`. */
import type { Requester } from "../gen/store.js";

export interface TokenProvider {
  /**
   * Prepares a call of `requesterOf`. Usually returns undefined, because no asynchronous work is
   * needed. Never rejects because of an invalid token.
   */
  settle(token: string): Promise<void> | undefined;
  /** Returns undefined if the token is invalid. */
  requesterOf(token: string): Requester | undefined;
  /** Issues a token for a user whose password was verified with the users of `authRevision`. */
  issue(user: string, authRevision: number): Promise<string>;
}
