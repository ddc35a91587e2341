/**
 * The state of one command run: flags, connections and output. Creates and closes clients, but does
 * not build requests.
 */
import { resolve } from "node:path";
import { type Clock, concatBytes, decodeUtf8, encodeUtf8, escapeText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type EscapeExemption, EXEMPT, type Io } from "@sagong/base/terminal";
import {
  type ClientCallOptions,
  createEtcdClient,
  type Credentials,
  type ResponseHeader,
  type EtcdClient,
  type EtcdClientOptions,
} from "@sagong/kv/client";
import { type MethodDescriptor, RpcError, StatusCode } from "@sagong/rpc";
import {
  type ConnectionFlags,
  connectionOptions,
  credentialsOf,
  parseDurationFlag,
  parseEndpoints,
  timeoutsOf,
} from "./connection.ts";
import { discoverEndpoints } from "./endpoint-discovery.ts";
import { errorMessage } from "./error-message.ts";
import type { GlobalFlags } from "./global-flags.ts";
import { KV_EXIT, KvError, refuseArguments } from "./kv-error.ts";
import { WHOLE_STORE_HINT, type WholeStoreAccess, wholeStoreAccess } from "./local-cluster.ts";
import { askPassword } from "./password-prompt.ts";
import { parseOutputFormat, type OutputFormat, choosePrinter } from "./printers/choose-printer.ts";
import type { Pieces, Results } from "./printers/results.ts";
import { StandardInput } from "./standard-input.ts";
import { parseIntegerFlag } from "./text/integer.ts";

/** Creates a session, runs `action` with it, and closes it. */
export type WithSession = (action: (session: Session) => Promise<void>) => Promise<void>;

/** A long output is written in parts of about this size, so that it needs no second copy. */
const WRITE_BYTES = 64 * 1024;

export class Session {
  readonly io: Io;
  readonly clock: Clock = realClock();
  readonly format: OutputFormat;
  /** Default options of every call. */
  readonly callOptions: ClientCallOptions & { readonly timeoutMs: number };
  readonly input: StandardInput;
  readonly #flags: GlobalFlags;
  readonly #options: Pick<EtcdClientOptions, "patience" | "maxResponseBytes">;
  readonly #clients: EtcdClient[] = [];
  #client: Promise<EtcdClient> | undefined;
  #user: Promise<Credentials | undefined> | undefined;
  #endpoints: Promise<readonly string[]> | undefined;

  /** Throws `KvError` if global flags are invalid. */
  constructor(flags: GlobalFlags, io: Io) {
    this.io = io;
    this.#flags = flags;
    this.format = parseOutputFormat(flags.writeOut);
    const timeoutMs = parseDurationFlag("command-timeout", flags.commandTimeout);
    parseIntegerFlag("max-request-bytes", flags.maxRequestBytes);
    const maxResponseBytes = parseIntegerFlag("max-recv-bytes", flags.maxRecvBytes);
    if (maxResponseBytes < 0) {
      refuseArguments(`--max-recv-bytes is ${maxResponseBytes}, expected 0 or more`);
    }
    // An unset variable of a script must not turn TLS off.
    for (const name of ["cacert", "cert", "key"] as const)
      if (flags[name] === "") refuseArguments(`empty string is passed to --${name} option`);
    this.#options = {
      patience: timeoutsOf(flags),
      ...(maxResponseBytes > 0 ? { maxResponseBytes } : {}),
    };
    this.callOptions = { timeoutMs, signal: io.signal };
    this.input = new StandardInput(io.stdin, io.signal);
    if (flags.debug) io.err(settingsText(flags));
  }

  /** The given endpoints, or those from the domain of `--discovery-srv`. */
  endpoints(): Promise<readonly string[]> {
    this.#endpoints ??= this.#findEndpoints();
    return this.#endpoints;
  }

  /** Returns a function that prints results of `kind`. Throws `KvError` if the format does not support them. */
  printer<Kind extends keyof Results>(kind: Kind): (result: Results[Kind]) => void {
    const print = choosePrinter(kind, this.format, { isHex: this.#flags.hex ?? false });
    return (result) => this.write(print(result));
  }

  /** Text is escaped. Bytes hold keys and values, and are written unchanged to a pipe. */
  write(pieces: Pieces, exemption: EscapeExemption = EXEMPT.data): void {
    if (pieces.length === 0) return;
    const { out, outBytes } = this.io;
    if (pieces.every((piece) => typeof piece === "string")) return out(pieces.join(""));
    // Most texts of a long list are the same line end.
    const encoded = new Map<string, Uint8Array>();
    const encode = (text: string): Uint8Array => encodeUtf8(escapeText(text));
    const parts = pieces.map((piece) =>
      typeof piece === "string" ? encoded.getOrInsertComputed(piece, encode) : piece,
    );
    if (!outBytes) return out(decodeUtf8(concatBytes(parts)), exemption);
    for (let start = 0, end = 0; start < parts.length; start = end) {
      for (let bytes = 0; end < parts.length && bytes < WRITE_BYTES; end++)
        bytes += parts[end]?.length ?? 0;
      outBytes(concatBytes(parts.slice(start, end)), exemption);
    }
  }

  /** A client that uses all endpoints. */
  client(): Promise<EtcdClient> {
    this.#client ??= this.endpoints().then((endpoints) => this.clientOf(endpoints));
    return this.#client;
  }

  /**
   * Runs `read` with a client that may read the whole store. If the store belongs to a cluster on
   * this machine, the certificate for the control plane's keys is taken from its folder. Rejects
   * with `KvError` if other credentials are needed.
   */
  async withWholeStoreClient<T>(read: (client: EtcdClient) => Promise<T>): Promise<T> {
    const access = await this.#findWholeStoreAccess();
    try {
      return await read(await (access ? this.clientOf(access.endpoints, access) : this.client()));
    } catch (error) {
      if (!(error instanceof RpcError) || error.code !== StatusCode.permissionDenied) throw error;
      throw new KvError(KV_EXIT.failure, `${errorMessage(error)}${WHOLE_STORE_HINT}`);
    }
  }

  /** The data folder whose certificates `withWholeStoreClient()` uses, if they lie as in a cluster's. */
  async clusterFolder(): Promise<string | undefined> {
    const { cert = "" } = (await this.#findWholeStoreAccess()) ?? this.#flags;
    return /^(.*)\/pki\/etcd\/[^/]+$/.exec(resolve(cert))?.[1];
  }

  /**
   * A client for one member. Control-plane machines accept TLS connections only from each other, so
   * the certificates are taken from the cluster's folder if that folder is on this machine.
   */
  async memberClient(endpoint: string): Promise<EtcdClient> {
    const access = endpoint.startsWith("https:") ? await this.#findWholeStoreAccess() : undefined;
    return this.clientOf([endpoint], access);
  }

  /** A client for one member that does not log in. Undefined if no client does. */
  async anonymousClient(endpoint: string): Promise<EtcdClient | undefined> {
    const { user, authJwtToken } = this.#flags;
    return user || authJwtToken
      ? await this.connect([endpoint], this.#flags, undefined)
      : undefined;
  }

  /**
   * A client for one member. Use it for requests that a cluster's store accepts only with a
   * certificate.
   */
  async administratorClient(endpoint: string): Promise<EtcdClient> {
    const hasCertificate = (this.#flags.cert ?? "") !== "";
    const access = hasCertificate ? undefined : wholeStoreAccess([endpoint], this.io.env);
    return access ? this.clientOf(access.endpoints, access) : this.memberClient(endpoint);
  }

  /** Sends any unary request of etcd's services. */
  async call<Request, Response extends HeaderOnlyResponse>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: NoInfer<Partial<Request>>,
  ): Promise<Response> {
    const client = await this.client();
    return await client.call(method, request, this.callOptions);
  }

  /** Sends a request whose response contains only a header, and prints `sentence`. */
  async do<Request>(
    sentence: string,
    method: MethodDescriptor<Request, HeaderOnlyResponse, "unary">,
    request: NoInfer<Partial<Request>>,
  ): Promise<void> {
    const print = this.printer("done");
    print({ sentence, response: await this.call(method, request) });
  }

  /** A separate client for `endpoints`. */
  async clientOf(
    endpoints: readonly string[],
    certificates: Partial<WholeStoreAccess> = {},
  ): Promise<EtcdClient> {
    const flags = { ...this.#flags, ...certificates };
    if (flags.authJwtToken) return this.connect(endpoints, flags, { token: flags.authJwtToken });
    this.#user ??= credentialsOf(flags, () => askPassword(this, "Password: "));
    return this.connect(endpoints, flags, await this.#user);
  }

  /** Endpoints and certificates for connections outside of the client. */
  async connectionSettings(): ReturnType<typeof connectionOptions> {
    return await connectionOptions(await this.endpoints(), this.#flags);
  }

  /** A client for another store, which may have other users. */
  async connect(
    endpoints: readonly string[],
    flags: ConnectionFlags,
    user: EtcdClientOptions["user"],
  ): Promise<EtcdClient> {
    const options = { ...this.#options, ...(await connectionOptions(endpoints, flags)), user };
    const client = createEtcdClient(options, { clock: this.clock });
    this.#clients.push(client);
    return client;
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  /** Undefined if the user gives a certificate, or if the cluster's folder is not known. */
  async #findWholeStoreAccess(): Promise<WholeStoreAccess | undefined> {
    if ((this.#flags.cert ?? "") !== "") return undefined;
    return wholeStoreAccess(await this.endpoints(), this.io.env);
  }

  async #findEndpoints(): Promise<readonly string[]> {
    const { endpoints, discoverySrv: domain = "", discoverySrvName = "" } = this.#flags;
    if (domain === "") return parseEndpoints(endpoints);
    const found = await discoverEndpoints({ domain, serviceName: discoverySrvName });
    if (this.#flags.insecureDiscovery) return found;
    return found.filter((endpoint) => {
      const isSecure = endpoint.startsWith("https:");
      if (!isSecure) this.io.err(`ignoring discovered insecure endpoint "${endpoint}"\n`);
      return isSecure;
    });
  }
}

interface HeaderOnlyResponse {
  readonly header: ResponseHeader | undefined;
}

/** The flags as environment variables, without secrets. */
function settingsText(flags: GlobalFlags): string {
  return Object.entries(flags)
    .filter(([name]) => !["password", "user", "authJwtToken"].includes(name))
    .map(([name, value]) => {
      const variable = name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase();
      return `ETCDCTL_${variable}=${String(value)}\n`;
    })
    .toSorted()
    .join("");
}
