/**
 * Makes Pebble's challenges behave like those of Boulder, the server of Let's Encrypt (see
 * `PerformValidation` in its ra/ra.go). During a check, the challenge, its authorization and its
 * order stay `pending`, and a second start gets 409 `conflict`.
 *
 * A check lasts for a number of polls, so the machine's speed does not matter.
 */

export interface AcmeAnswer {
  readonly status: number;
  readonly text: string;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Challenge {
  readonly host: string;
  readonly path: string;
  readonly authorizationPath: string;
  /** The authorization before the check. */
  readonly pendingText: string;
  /** Polls of the order until the result shows. Zero if no check runs. */
  pollsLeft: number;
}

interface Authorization {
  readonly identifier: { readonly value: string };
  readonly challenges: readonly { readonly type: string; readonly url: string }[];
}

const POLLS_PER_CHECK = 2;
const CONFLICT = { type: "urn:ietf:params:acme:error:conflict", detail: "a check is running" };

export class BoulderChallenges {
  /** Accepted and conflicting starts of challenges. */
  readonly starts: { readonly host: string; readonly status: number }[] = [];
  /** The check of this host starts, but the client gets the error of a gateway. */
  hostWithLostAnswer: string | undefined;
  readonly #challenges: Challenge[] = [];

  /** Returns undefined if the request may go to Pebble. */
  refuseSecondStart(path: string): AcmeAnswer | undefined {
    const running = this.#challenges.find((one) => one.path === path && one.pollsLeft > 0);
    if (!running) return undefined;
    this.starts.push({ host: running.host, status: 409 });
    return { status: 409, text: JSON.stringify(CONFLICT) };
  }

  /** Turns Pebble's answer into Boulder's. */
  rewrite(path: string, answer: AcmeAnswer): AcmeAnswer {
    const { status, text } = answer;
    if (status !== 200) return answer;
    if (path.startsWith("/authZ/")) return { status, text: this.#readAuthorization(path, text) };
    if (path.startsWith("/my-order/")) return { status, text: this.#pollOrder(text) };
    const started = this.#challenges.find((one) => one.path === path);
    if (!started) return answer;
    started.pollsLeft = POLLS_PER_CHECK;
    this.starts.push({ host: started.host, status });
    if (started.host === this.hostWithLostAnswer) return { status: 504, text: "" };
    return { status, text: markPending(text) };
  }

  #readAuthorization(authorizationPath: string, text: string): string {
    const known = this.#challenges.find((one) => one.authorizationPath === authorizationPath);
    if (known) return known.pollsLeft > 0 ? known.pendingText : text;
    const { identifier, challenges } = JSON.parse(text) as Authorization;
    const path = new URL(challenges.find(({ type }) => type === "http-01")!.url).pathname;
    const host = identifier.value;
    this.#challenges.push({ host, path, authorizationPath, pendingText: text, pollsLeft: 0 });
    return text;
  }

  #pollOrder(text: string): string {
    const running = this.#challenges.filter(
      (one) => one.pollsLeft > 0 && text.includes(one.authorizationPath),
    );
    for (const challenge of running) challenge.pollsLeft--;
    return running.some(({ pollsLeft }) => pollsLeft > 0) ? markPending(text) : text;
  }
}

function markPending(text: string): string {
  return JSON.stringify({ ...(JSON.parse(text) as object), status: "pending", error: undefined });
}
