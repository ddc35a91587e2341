/** Anonymous requests (`--anonymous-auth`), allowed everywhere or only at certain paths. */
import type { User } from "@sagong/api";
import type { Authenticator, SentRequest } from "./authenticator.ts";

/** The user of requests without a certificate or a token. */
export const ANONYMOUS: User = { name: "system:anonymous", groups: ["system:unauthenticated"] };

export class AnonymousAuthenticator implements Authenticator {
  readonly #paths: ReadonlySet<string> | undefined;

  /** `paths`: allows anonymous requests only at exactly these paths. Default: everywhere. */
  constructor(paths?: readonly string[]) {
    this.#paths = paths && new Set(paths);
  }

  authenticate({ url }: SentRequest): User | undefined {
    const [path = ""] = url.split("?");
    return !this.#paths || this.#paths.has(path) ? ANONYMOUS : undefined;
  }
}
