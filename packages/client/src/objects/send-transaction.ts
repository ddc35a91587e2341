/** Sends several writes that the server stores together or not at all. Requires Sagong's API server. */
import type { ApiError, KubeObject } from "@sagong/api";
import type { RestRequest } from "../rest/rest-connection.ts";
import type { ApiCalls } from "./api-calls.ts";
import { explainIfUnsupported } from "./past-session.ts";

export interface TransactionResponse {
  /** Store revision of all writes. 0 after a dry run. */
  readonly revision: number;
  readonly objects: readonly KubeObject[];
}

/** Matches the field of an error's cause that names the refused request. */
export const REQUEST_FIELD: RegExp = /^requests\[(\d+)\]$/;

export async function sendTransaction(
  calls: ApiCalls,
  writes: readonly RestRequest[],
  isDryRun: boolean,
): Promise<TransactionResponse> {
  const requests = writes.map(({ method, path, contentType, body }) => ({
    method,
    path,
    contentType,
    body,
  }));
  const path = `/sagong/transaction${isDryRun ? "?dryRun=All" : ""}`;
  const answer = calls.json({ method: "POST", path, body: { requests } });
  return (await explainIfUnsupported(answer)) as TransactionResponse; // The server's response format.
}

/** Index of the request that the server refused. Undefined if it refused the whole transaction. */
export function refusedRequestIndex({ details }: ApiError): number | undefined {
  const indexes = details?.causes?.map(({ field = "" }) => REQUEST_FIELD.exec(field)?.[1]);
  const at = indexes?.find((one) => one !== undefined);
  return at === undefined ? undefined : Number(at);
}
