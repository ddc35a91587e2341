/**
 * Sends an HTTPS request to an external authentication server, with limits for time and size.
 * Redirects are not followed.
 */
import { request as httpsRequest, type RequestOptions } from "node:https";
import { omitUndefined } from "@sagong/base";
import { OutgoingAgent } from "@sagong/base/real";

export interface HttpsRequest extends Pick<
  RequestOptions,
  "ca" | "cert" | "key" | "rejectUnauthorized" | "servername" | "checkServerIdentity"
> {
  readonly headers?: Readonly<Record<string, string>>;
  /** JSON body. With a body, the method is POST. */
  readonly body?: string;
  readonly timeoutMs?: number | undefined;
}

export interface HttpsResponse {
  readonly code: number;
  readonly body: Buffer;
}

const ANSWER_LIMIT_MS = 30_000;
const MAX_ANSWER_BYTES = 1024 * 1024;
/** Opens a new connection for each request. */
const agent = new OutgoingAgent();

/** Rejects with the connection's error. A redirect is returned like any other response. */
export function sendHttpsRequest(
  url: string,
  { body, headers, timeoutMs = ANSWER_LIMIT_MS, ...tls }: HttpsRequest = {},
): Promise<HttpsResponse> {
  return new Promise((resolve, reject) => {
    const json = "application/json";
    const request = httpsRequest(
      url,
      {
        ...omitUndefined(tls),
        agent,
        signal: AbortSignal.timeout(timeoutMs),
        method: body === undefined ? "GET" : "POST",
        headers: {
          accept: json,
          ...(body === undefined ? {} : { "content-type": json }),
          ...headers,
        },
      },
      (response) => {
        const parts: Buffer[] = [];
        let length = 0;
        response.on("error", reject);
        response.on("data", (part: Buffer) => {
          length += part.length;
          parts.push(part);
          if (length > MAX_ANSWER_BYTES)
            request.destroy(new Error(`the answer has more than ${MAX_ANSWER_BYTES} bytes`));
        });
        response.on("end", () =>
          resolve({ code: response.statusCode ?? 0, body: Buffer.concat(parts, length) }),
        );
      },
    );
    request.on("error", reject);
    request.end(body);
  });
}
