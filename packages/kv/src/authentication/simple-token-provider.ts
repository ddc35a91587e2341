/**
 * Issues and checks simple tokens. A token consists of sixteen random letters and the index of the
 * log entry that holds those letters. All members learn the letters from the log. The index tells a
 * lagging member that it has not seen the token yet.
 */
import { randomInt } from "node:crypto";
import type { Clock } from "@sagong/base";
import type { AuthStore } from "../auth/auth-store.ts";
import type { AppliedWaiters } from "../consensus/applied-waiters.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import type { Requester } from "../gen/store.ts";
import type { TokenProvider } from "./token-provider.ts";

const LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const LETTER_COUNT = 16;

interface SimpleTokenProviderOptions {
  readonly auth: AuthStore;
  readonly applied: Pick<AppliedWaiters, "appliedIndex">;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly clock: Clock;
  /** Resolves with the whole token as soon as every member can learn it from the log. */
  readonly logIn: (
    login: { readonly user: string; readonly secret: string },
    authRevision: number,
  ) => PromiseLike<string>;
}

export class SimpleTokenProvider implements TokenProvider {
  readonly #options: SimpleTokenProviderOptions;

  constructor(options: SimpleTokenProviderOptions) {
    this.#options = options;
  }

  settle(token: string): Promise<void> | undefined {
    const { applied, reads } = this.#options;
    const [, index] = /^[a-zA-Z]+\.(\d{1,16})$/.exec(token) ?? [];
    if (index === undefined || Number(index) <= applied.appliedIndex) return undefined;
    // Does not wait for the index in the token: a forged token could name one that is never
    // reached.
    return reads.wait();
  }

  requesterOf(token: string): Requester | undefined {
    const { auth, clock } = this.#options;
    const user = auth.tokens.lookUpAndRenew(token, clock.monotonicMs());
    if (user === undefined) return undefined;
    return { user, authRevision: auth.revision, isMember: false };
  }

  async issue(user: string, authRevision: number): Promise<string> {
    let secret = "";
    while (secret.length < LETTER_COUNT) secret += LETTERS[randomInt(LETTERS.length)];
    return await this.#options.logIn({ user, secret }, authRevision);
  }
}
