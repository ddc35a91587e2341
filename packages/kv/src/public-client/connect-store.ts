/** Connects to a store over the network, with optional TLS and authentication. */
import { checkOptions, errorText, type OptionNames, seededRandom } from "@sagong/base";
import { callerGlobal, randomSeed, realClock } from "@sagong/base/real";
import { readAsciiFile } from "@sagong/base/text-file";
import { createEtcdClient, type EtcdClientOptions } from "../client/index.ts";
import { createStoreClient } from "./create-store-client.ts";
import type { StoreClient } from "./store-client.ts";

/** Options of `connectStore()`. */
export interface ConnectStoreOptions {
  /**
   * Client URLs of the members: `http://127.0.0.1:2379` or `127.0.0.1:2379`. If one cannot be
   * reached, the next is used. Default: the variable `SAGONG_ENDPOINTS`, which `sagong chaos` and
   * the `env` files of stores set, or else `http://127.0.0.1:2379`.
   */
  readonly endpoints?: string | readonly string[] | undefined;
  /**
   * Certificates for `https://` endpoints, each as PEM text or as a file path. The files of `cert`
   * and `key` are read again for each connection, so that renewed certificates are used. Default
   * for the endpoints of `SAGONG_ENDPOINTS`: `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`.
   */
  readonly tls?:
    | { readonly ca?: string; readonly cert?: string; readonly key?: string }
    | undefined;
  /** User for authentication. The client signs in by itself, and again when its token has expired. */
  readonly user?: { readonly name: string; readonly password: string } | undefined;
}

const OPTIONS: OptionNames<ConnectStoreOptions> = { endpoints: true, tls: true, user: true };
const TLS_OPTIONS: OptionNames<Certificates> = { ca: true, cert: true, key: true };

const DEFAULT_ENDPOINT = "http://127.0.0.1:2379";
/**
 * Timeouts for members that hang. They leave time to retry a read on the next member within a
 * call's 10 s limit. etcd disconnects clients that ping more often than every 5 s
 * (`--grpc-keepalive-min-time`).
 */
const PATIENCE = { connectMs: 3_000, silenceMs: 5_500, answerMs: 2_000 };

/**
 * Creates a client for a Sagong or etcd v3 store. The client connects on the first call. Throws
 * `TypeError` if an option is misspelt, an endpoint is invalid or a certificate cannot be read.
 */
export function connectStore(options: ConnectStoreOptions = {}): StoreClient {
  checkOptions("connectStore()", options, OPTIONS);
  const { env } = callerGlobal().process;
  const { endpoints = env["SAGONG_ENDPOINTS"] || DEFAULT_ENDPOINT, user } = options;
  const { tls = options.endpoints === undefined ? tlsOfEnvironment(env) : undefined } = options;
  if (tls) checkOptions("connectStore(): tls", tls, TLS_OPTIONS);
  const list = typeof endpoints === "string" ? endpoints.split(",") : endpoints;
  const clock = realClock();
  const scheme = tls ? "https" : "http";
  const client = createEtcdClient(
    {
      endpoints: list.map((text) => urlOf(text, scheme)),
      ...(tls ? { tls: certificatesOf(tls) } : {}),
      user,
      patience: PATIENCE,
    },
    { clock },
  );
  return createStoreClient(client, clock, seededRandom(randomSeed()));
}

function tlsOfEnvironment(
  env: Readonly<Record<string, string | undefined>>,
): Certificates | undefined {
  if (!env["SAGONG_ENDPOINTS"]?.startsWith("https://")) return undefined;
  const { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert, ETCDCTL_KEY: key } = env;
  return { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
}

function urlOf(text: string, scheme: string): string {
  const url = text.includes("://") ? text.trim() : `${scheme}://${text.trim()}`;
  if (URL.canParse(url)) return url;
  throw new TypeError(`Cannot use the endpoint "${text}": expected http://host:port`);
}

type Certificates = NonNullable<ConnectStoreOptions["tls"]>;

function certificatesOf(tls: Certificates): EtcdClientOptions["tls"] {
  const read = (name: keyof Certificates): string | undefined => {
    const given = tls[name];
    return given === undefined || isPem(given) ? given : readPem(name, given);
  };
  const [ca, cert, key] = [read("ca"), read("cert"), read("key")];
  const isFile = [tls.cert, tls.key].some((given) => given !== undefined && !isPem(given));
  const current = (): { cert: string; key: string } => ({
    cert: read("cert") ?? "",
    key: read("key") ?? "",
  });
  return { ca, cert, key, ...(isFile ? { current } : {}) };
}

const isPem = (given: string): boolean => given.includes("-----BEGIN");

function readPem(name: string, path: string): string {
  try {
    const text = readAsciiFile(path);
    if (isPem(text)) return text;
  } catch (error) {
    throw new TypeError(`Cannot read tls.${name} from "${path}": ${errorText(error)}`, {
      cause: error,
    });
  }
  throw new TypeError(`Cannot use tls.${name}: "${path}" holds no PEM text`);
}
