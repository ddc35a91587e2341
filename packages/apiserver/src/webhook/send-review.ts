/** Sends a review to an external server that authenticates tokens or authorizes requests. */
import { type Clock, delay, hasCode, limitJsonDepth } from "@sagong/base";
import type { Kubeconfig } from "@sagong/client/rest";
import { postToWebhook } from "./post-to-webhook.ts";

/** kube-apiserver's backoff: 0.5 s, multiplied by 1.5 for each further attempt. */
const ATTEMPTS = 5;
const RETRY_FIRST_MS = 500;
const RETRY_FACTOR = 1.5;

/**
 * `server.server` is the complete URL. Rejects with the error of the last attempt, or immediately
 * if the connection is refused.
 */
export async function sendReview<T extends object>(
  server: Kubeconfig,
  review: T,
  { clock, timeoutMs }: { readonly clock: Clock; readonly timeoutMs?: number },
): Promise<T> {
  for (let attempt = 1, waitMs = RETRY_FIRST_MS; ; attempt++, waitMs *= RETRY_FACTOR) {
    try {
      const { code, body } = await postToWebhook(server, JSON.stringify(review), timeoutMs);
      if (code >= 200 && code < 300) return JSON.parse(limitJsonDepth(body.toString("utf8"))) as T; // The type of the request.
      throw new Error(`it was answered with ${code}`);
    } catch (error) {
      if (attempt === ATTEMPTS || hasCode(error, "ECONNREFUSED")) throw error;
    }
    await delay(clock, waitMs);
  }
}
