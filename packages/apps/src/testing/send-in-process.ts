import type { IncomingMessage } from "node:http";
import { PassThrough } from "node:stream";
import { ApiError } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { ApiServer } from "@sagong/apiserver";
import type { RestRequest } from "@sagong/client/rest";

type Handler = ReturnType<typeof ApiServer.inProcess>["handle"];

/** Sends an administrator's request to the API server's handler, without a socket. */
export function sendInProcess(handle: Handler, request: RestRequest): Promise<IncomingMessage> {
  const { method, path: url, body, signal } = request;
  const { accept = "application/json", contentType = "application/json" } = request;
  const headers: Record<string, string> = { accept, "content-type": contentType };
  const over = new AbortController();
  const answer = new PassThrough().once("close", () => over.abort("closed"));
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const response = {
      statusCode: 200,
      headersSent: false,
      writableEnded: false,
      writableNeedDrain: false,
      setHeader: () => {},
      hasHeader: () => false,
      drained: () => Promise.resolve(),
      destroy: () => void answer.destroy(),
      flushHeaders: () => {
        response.headersSent = true;
        // Callers read only the body and its encoding.
        resolve(Object.assign(answer, { headers: {} }) as unknown as IncomingMessage);
      },
      write: (part: Uint8Array) => (response.flushHeaders(), answer.write(part) || true),
      end: (part?: Uint8Array) => {
        response.writableEnded = true;
        answer.end(part);
        if (response.statusCode < 300) return response.flushHeaders();
        reject(ApiError.fromStatus(JSON.parse(String(answer.read()))));
      },
    };
    const parts = async function* (): AsyncGenerator<Uint8Array> {
      if (body !== undefined) yield Buffer.from(writeJson(body));
    };
    const peerIdentity = { commonName: "admin", organizations: ["system:masters"] };
    const peer = { isSecure: true, peer: "127.0.0.1", peerIdentity, fieldsOf: () => [] };
    handle({ ...peer, method, url, headers, body: parts(), signal: over.signal }, response);
  });
}
