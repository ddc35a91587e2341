/** Tries requests with the credentials of the columns of docs/operate/access.md. */
import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { type IncomingMessage, request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { isDeepStrictEqual } from "node:util";
import { decodeUtf8 } from "@sagong/base";
import {
  createChannel,
  type MethodDescriptor,
  RpcError,
  type ServiceDescriptor,
  StatusCode,
} from "@sagong/rpc";

export interface Credentials {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** "yes" or "no" as in the page. Any other text describes an unexpected answer. */
export type Verdict = string;

export async function tryHttp(
  { method, url, body }: { method: string; url: string; body?: object },
  { token, ...pair }: Credentials,
  refusals: readonly number[] = [401, 403],
): Promise<Verdict> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const options = { method, headers, agent: false, ...pair, rejectUnauthorized: false };
  const sent = url.startsWith("https:") ? secureRequest(url, options) : plainRequest(url, options);
  sent.end(method === "POST" ? JSON.stringify(body ?? {}) : undefined);
  const [response] = (await once(sent, "response")) as [IncomingMessage]; // Node emits the event with this type.
  const status = response.resume().statusCode ?? 0;
  return status < 300 ? "yes" : refusals.includes(status) ? "no" : `status ${status}`;
}

export type AnyMethod = ServiceDescriptor["methods"][string];

/** Errors of TLS handshakes, of the store and of the API server that refuse the caller. */
const REFUSAL = /permission denied|forbidden|certificate|alert|ECONNRESET|EPIPE|closed/i;

interface RefusingAnswer {
  readonly cancelReason?: string;
  readonly answers?: readonly { readonly status: Uint8Array }[];
}

/**
 * Sends those `fields` that the request type has. An error about the request itself counts as
 * "yes".
 */
export async function tryGrpc(
  options: Parameters<typeof createChannel>[0],
  method: AnyMethod,
  fields: object,
): Promise<Verdict> {
  const channel = createChannel(options);
  try {
    const answer = await firstAnswer(channel, method, fields);
    // Watches and write batches report a refusal inside the response.
    const { cancelReason = "", answers = [] } = answer as RefusingAnswer;
    const text = cancelReason + answers.map(({ status }) => decodeUtf8(status)).join();
    return /permission denied|forbidden/.test(text) ? "no" : "yes";
  } catch (error) {
    if (!(error instanceof RpcError) || error.message.includes("ECONNREFUSED")) throw error;
    return error.code === StatusCode.unimplemented || REFUSAL.test(error.message) ? "no" : "yes";
  } finally {
    await channel.close();
  }
}

async function firstAnswer(
  channel: ReturnType<typeof createChannel>,
  method: AnyMethod,
  fields: object,
): Promise<unknown> {
  // Each branch casts the descriptor only to its actual kind.
  const as = <K extends AnyMethod["kind"]>() => method as MethodDescriptor<object, unknown, K>;
  const type = method.request as unknown as { create(fields?: object): object };
  const known = Object.entries(type.create()).flatMap(([name, usual]) => {
    const value: unknown = Reflect.get(fields, name);
    return value !== undefined && (usual === undefined || typeof usual === typeof value)
      ? [[name, value]]
      : [];
  });
  const request = type.create(Object.fromEntries(known));
  if (method.kind === "unary") return channel.unary(as<"unary">(), request);
  const call = method.kind === "duplex" ? channel.duplex(as<"duplex">()) : undefined;
  await call?.send(request);
  for await (const answer of call?.responses ??
    channel.serverStream(as<"server-stream">(), request)) {
    // A watch of objects begins with an empty message, before the rights are checked.
    if (!isDeepStrictEqual(answer, { events: [] })) return answer;
  }
  return {};
}

const LISTENING: Readonly<Record<string, string>> = { tcp: "0A", udp: "07" };

/** The TCP and UDP ports on which a process listens. */
export function readListeningPorts(pid: number): readonly number[] {
  const sockets = new Set(
    readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
      try {
        return readlinkSync(`/proc/${pid}/fd/${fd}`);
      } catch {
        return []; // The file was closed in the meantime.
      }
    }),
  );
  return readdirSync(`/proc/${pid}/net`)
    .filter((table) => /^(?:tcp|udp)6?$/.test(table))
    .flatMap((table) =>
      readFileSync(`/proc/${pid}/net/${table}`, "utf8")
        .split("\n")
        .map((line) => line.trim().split(/\s+/))
        .filter(
          (row) => row[3] === LISTENING[table.slice(0, 3)] && sockets.has(`socket:[${row[9]}]`),
        )
        .map((row) => Number.parseInt(row[1]?.split(":")[1] ?? "", 16)),
    );
}
