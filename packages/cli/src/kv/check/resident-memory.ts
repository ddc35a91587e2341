/** Reads a member's memory usage from its `/metrics`. */
import { request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { errorText } from "@sagong/base";
import { trustOptions } from "@sagong/base/real";
import type { EtcdClientOptions } from "@sagong/kv/client";
import { KV_EXIT, KvError } from "../kv-error.ts";

const METRIC = /^process_resident_memory_bytes (\S+)$/m;
const TIMEOUT_MS = 5_000;

/** Resident memory of the first endpoint in bytes. Throws `KvError` if the member does not report it. */
export async function residentMemory({
  endpoints = [],
  tls = {},
}: Pick<EtcdClientOptions, "endpoints" | "tls">): Promise<number> {
  const url = `${endpoints[0] ?? ""}/metrics`;
  const { ca, cert, key, skipsVerification = false } = tls;
  const options = { ...trustOptions(ca), cert, key, rejectUnauthorized: !skipsVerification };
  try {
    const bytes = Number(METRIC.exec(await fetchText(url, options))?.[1]);
    if (bytes > 0) return bytes;
  } catch (error) {
    throw unreadableMemoryError(url, errorText(error));
  }
  throw unreadableMemoryError(url, "there is no process_resident_memory_bytes");
}

function fetchText(url: string, options: Parameters<typeof requestHttps>[1]): Promise<string> {
  return new Promise((resolve, reject) => {
    const send = url.startsWith("https:") ? requestHttps : requestHttp;
    const request = send(url, { ...options, timeout: TIMEOUT_MS }, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (chunk: string) => (text += chunk));
      response.once("end", () => resolve(text));
      response.once("error", reject);
    });
    request.once("timeout", () => request.destroy(new Error("no answer")));
    request.once("error", reject);
    request.end();
  });
}

function unreadableMemoryError(url: string, why: string): KvError {
  return new KvError(KV_EXIT.failure, `cannot read the member's memory from ${url}: ${why}`);
}
