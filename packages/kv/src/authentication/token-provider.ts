/** Recognises a user who has logged in, as configured by etcd's `--auth-token`. */
import type { Requester } from "../gen/store.ts";

export interface TokenProvider {
  /**
   * Does any asynchronous work that `requesterOf` needs. Usually there is none, and it returns
   * undefined. Never rejects because of an invalid token.
   */
  settle(token: string): Promise<void> | undefined;
  /** Returns undefined if the token is invalid. */
  requesterOf(token: string): Requester | undefined;
  /** Issues a token for a user whose password was verified at `authRevision`. */
  issue(user: string, authRevision: number): Promise<string>;
}
