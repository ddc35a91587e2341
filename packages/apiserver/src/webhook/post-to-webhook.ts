import { serverNameOptions } from "@sagong/base/real";
import type { Kubeconfig } from "@sagong/client/rest";
import { type HttpsResponse, sendHttpsRequest } from "./https-request.ts";

/**
 * Sends JSON to a webhook, using the webhook's kubeconfig. `server.server` is the complete URL.
 * Rejects with the connection's error.
 */
export function postToWebhook(
  { server, token, caData, certData, keyData, skipTlsVerify, tlsServerName }: Kubeconfig,
  body: string,
  timeoutMs?: number,
): Promise<HttpsResponse> {
  return sendHttpsRequest(server, {
    timeoutMs,
    body,
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    ca: caData,
    cert: certData,
    key: keyData,
    rejectUnauthorized: !skipTlsVerify,
    ...serverNameOptions(tlsServerName),
  });
}
