/** Converts connection flags to client options: certificates, user and timeouts. */
import { readFile } from "node:fs/promises";
import { createSecureContext } from "node:tls";
import { errorText, parseDurationMs } from "@sagong/base";
import { decodeText } from "@sagong/base/text-file";
import type { Credentials, EtcdClientOptions } from "@sagong/kv/client";
import type { GlobalFlags } from "./global-flags.ts";
import { KV_EXIT, KvError, refuseArguments } from "./kv-error.ts";

/** Flags for the queried store, or for the target store of `make-mirror`. */
export interface ConnectionFlags {
  readonly cacert?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly insecureTransport: boolean;
  readonly insecureSkipTlsVerify?: boolean | undefined;
  /** Flag name for errors about the endpoints. Default: `--endpoints`. */
  readonly endpointsName?: string | undefined;
}

/**
 * Minimum keepalive interval. etcd servers treat shorter ones as an attack, and etcd's own client
 * has the same minimum.
 */
const KEEPALIVE_MIN_MS = 10_000;

/** Throws `KvError` if flags are invalid or a file cannot be read. */
export async function connectionOptions(
  endpoints: readonly string[],
  flags: ConnectionFlags,
): Promise<Pick<EtcdClientOptions, "tls"> & { readonly endpoints: readonly string[] }> {
  const tls = await tlsOptions(flags);
  const scheme = tls || !flags.insecureTransport ? "https" : "http";
  const skipsVerification = flags.insecureSkipTlsVerify ?? false;
  return {
    endpoints: endpoints.map((endpoint) => endpointUrl(endpoint, scheme, flags.endpointsName)),
    ...(tls || skipsVerification ? { tls: { ...tls, skipsVerification } } : {}),
  };
}

/** Splits a list of endpoints. Empty entries are skipped, because loops leave a last comma. */
export function parseEndpoints(list: string, name: string = "--endpoints"): readonly string[] {
  const endpoints = list.split(",").flatMap((endpoint) => endpoint.trim() || []);
  if (endpoints.length > 0) return endpoints;
  const message = `${name} is ${JSON.stringify(list)}, expected at least one host:port or URL`;
  throw new KvError(KV_EXIT.badConnection, message);
}

export function timeoutsOf(flags: GlobalFlags): NonNullable<EtcdClientOptions["patience"]> {
  const commandMs = parseDurationFlag("command-timeout", flags.commandTimeout);
  return {
    connectMs: parseDurationFlag("dial-timeout", flags.dialTimeout) || commandMs,
    silenceMs: Math.max(KEEPALIVE_MIN_MS, parseDurationFlag("keepalive-time", flags.keepaliveTime)),
    answerMs: parseDurationFlag("keepalive-timeout", flags.keepaliveTimeout),
  };
}

export function parseDurationFlag(name: string, text: string): number {
  const durationMs = parseDurationMs(text);
  if (durationMs !== undefined) return durationMs;
  const quoted = JSON.stringify(text);
  throw new KvError(
    KV_EXIT.failure,
    `invalid argument ${quoted} for "--${name}" flag: expected a duration with its unit, such as 5s`,
  );
}

/** Parses `user`, which is `name[:password]`. Undefined if it is empty. Without a password, `ask` is called. */
export async function credentialsOf(
  { user = "", password = "" }: { readonly user?: string; readonly password?: string },
  ask: () => Promise<string>,
): Promise<Credentials | undefined> {
  if (user === "") return undefined;
  if (password !== "") return { name: user, password };
  const colon = user.indexOf(":");
  if (colon < 0) return { name: user, password: await ask() };
  return { name: user.slice(0, colon), password: user.slice(colon + 1) };
}

async function tlsOptions({
  cacert = "",
  cert = "",
  key = "",
}: ConnectionFlags): Promise<EtcdClientOptions["tls"]> {
  if (cacert === "" && cert === "" && key === "") return undefined;
  if ((cert === "") !== (key === "")) {
    refuseArguments(`--cert is "${cert}" and --key is "${key}", expected both or neither`);
  }
  const tls = {
    ...(cacert === "" ? {} : { ca: await readText("--cacert", cacert) }),
    ...(cert === "" ? {} : { cert: await readText("--cert", cert) }),
    ...(key === "" ? {} : { key: await readText("--key", key) }),
  };
  try {
    if (cert !== "") createSecureContext({ cert: tls.cert, key: tls.key });
  } catch (error) {
    const expected = "expected a certificate and its own key, in PEM";
    const message = `--cert is "${cert}" and --key is "${key}", ${expected}: ${errorText(error)}`;
    throw new KvError(KV_EXIT.failure, message);
  }
  return tls;
}

function endpointUrl(
  endpoint: string,
  scheme: "http" | "https",
  name: string = "--endpoints",
): string {
  const url = endpoint.includes("://") ? endpoint : `${scheme}://${endpoint}`;
  if (URL.canParse(url) && /^https?:$/.test(new URL(url).protocol)) return url;
  refuseArguments(
    `${name} has ${JSON.stringify(endpoint)}, expected host:port, http://… or https://…`,
  );
}

async function readText(flag: string, path: string): Promise<string> {
  try {
    return decodeText(await readFile(path), path);
  } catch (error) {
    throw new KvError(KV_EXIT.failure, `cannot read ${flag}: ${errorText(error)}`);
  }
}
