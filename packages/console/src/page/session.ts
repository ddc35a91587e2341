/**
 * This browser's token. It is kept in the tab's session storage. Other console tabs can request it,
 * so that links can be opened in a new tab.
 */
import {
  type CallError,
  type CallInput,
  type CallName,
  type CallOutput,
  STATUS_HEADER,
} from "../protocol/calls.ts";
import { route } from "./route.ts";

const TOKEN_KEY = "token";
/** Timeout for a reply from another tab. */
const OTHER_TABS_MS = 300;

type TabMessage = { readonly kind: "ask" } | { readonly kind: "token"; readonly token: string };

/** An error response of the server. */
export class CallFailure extends Error {
  override readonly name: string = "CallFailure";
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/**
 * Signs in with the code in the URL, or with a token from an earlier visit or another tab. Rejects
 * with `CallFailure` if the code is invalid. Resolves with false if there is neither a code nor a
 * token.
 */
export async function signIn(): Promise<boolean> {
  const [, code] = /^#code=([\w-]+)$/.exec(location.hash) ?? [];
  if (code !== undefined) {
    location.replace("#/"); // The code must not get into bookmarks.
    try {
      const { token } = (await post("/sign-in", { code })) as { readonly token: string };
      sessionStorage.setItem(TOKEN_KEY, token);
    } catch (error) {
      // A used code does not end the session of a tab that is signed in already.
      if (currentToken() === undefined) throw error;
    }
  }
  const tabs = new BroadcastChannel("session");
  tabs.addEventListener("message", ({ data }: MessageEvent<TabMessage>) => {
    const token = currentToken();
    if (data.kind === "ask" && token !== undefined) tabs.postMessage({ kind: "token", token });
  });
  return currentToken() !== undefined || (await askOtherTabs(tabs));
}

export interface CallOptions {
  readonly signal?: AbortSignal;
}

/** For the user's actions, which the server refuses in the past. Pages read with `useCall()`. */
export async function call<N extends CallName>(
  name: N,
  input: CallInput<N>,
  { signal }: CallOptions = {},
): Promise<CallOutput<N>> {
  const at = name === "ping" || name === "moment" ? undefined : route.peek().moment?.revision;
  const query = at === undefined ? "" : `?at=${at}`;
  return (await post(`/call/${name}${query}`, input, signal)) as CallOutput<N>; // The server's format.
}

export function currentToken(): string | undefined {
  return sessionStorage.getItem(TOKEN_KEY) ?? undefined;
}

async function post(path: string, input: unknown, signal?: AbortSignal): Promise<unknown> {
  const response = await fetch(path, {
    method: "POST",
    headers: { authorization: `Bearer ${currentToken() ?? ""}`, [STATUS_HEADER]: "in-header" },
    body: JSON.stringify(input),
    ...(signal ? { signal } : {}),
  });
  const output: unknown = await response.json();
  const status = Number(response.headers.get(STATUS_HEADER) ?? response.status);
  if (status === 200) return output;
  throw new CallFailure(status, (output as CallError).message);
}

/** Resolves with false if no tab answers in time. A late answer reloads the page. */
function askOtherTabs(tabs: BroadcastChannel): Promise<boolean> {
  return new Promise((resolve) => {
    let isLate = false;
    AbortSignal.timeout(OTHER_TABS_MS).addEventListener("abort", () => {
      isLate = true;
      resolve(false);
    });
    tabs.addEventListener("message", ({ data }: MessageEvent<TabMessage>) => {
      if (data.kind !== "token" || currentToken() !== undefined) return;
      sessionStorage.setItem(TOKEN_KEY, data.token);
      if (isLate) location.reload();
      else resolve(true);
    });
    tabs.postMessage({ kind: "ask" } satisfies TabMessage);
  });
}
