/**
 * The machine's settings for requests to other machines: trusted certificate authorities and
 * proxies. They are read when the first request needs them.
 */
import { type ConnectionOptions, createSecureContext, type SecureContext } from "node:tls";
import { trustOptions } from "../trust-options.ts";
import {
  type Environment,
  createProxySelector,
  isSocksProxy,
  type ProxyChoice,
} from "./proxy-choice.ts";
import { readAuthorities } from "./system-authorities.ts";

/** The options that decide which servers are trusted. */
type Trust = Pick<
  ConnectionOptions,
  "ca" | "cert" | "pfx" | "rejectUnauthorized" | "secureContext"
>;

export interface PlainHttpTarget {
  readonly hostname: string;
  readonly port: string | number;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

export class OutgoingSettings {
  readonly #env: Environment;
  #authorities: readonly string[] | undefined;
  #context: SecureContext | undefined;
  #proxyFor: ProxyChoice | undefined;

  constructor(env: Environment) {
    this.#env = env;
  }

  /** The certificates of all trusted authorities, as PEM. */
  get authorities(): readonly string[] {
    return (this.#authorities ??= readAuthorities(this.#env));
  }

  /** Adds the trusted authorities to the options, unless the options already name their own. */
  withTrustedCas<Options extends Trust>(options: Options): Options & Trust {
    const { ca, secureContext, cert, pfx, rejectUnauthorized } = options;
    if (secureContext || rejectUnauthorized === false) return options;
    if (ca !== undefined) return { ...options, ...trustOptions(ca) };
    // Creating a context is slow, so connections share one context. A context with a client
    // certificate cannot be shared.
    if (cert !== undefined || pfx !== undefined)
      return { ...options, ...trustOptions([...this.authorities]) };
    this.#context ??= createSecureContext(trustOptions([...this.authorities]));
    return { ...options, secureContext: this.#context };
  }

  /** The proxy for a request. Undefined if the request goes directly to its target. */
  proxyFor(url: URL): URL | undefined {
    this.#proxyFor ??= createProxySelector(this.#env);
    return this.#proxyFor(url);
  }

  /** Returns the address and path for a request to an `http://` URL. Requests with TLS need an `OutgoingAgent`. */
  plainHttpTarget(url: URL): PlainHttpTarget {
    const proxy = this.proxyFor(url);
    if (proxy && isSocksProxy(proxy))
      throw new Error(`HTTP_PROXY is the SOCKS proxy ${proxy.host}, expected an HTTP proxy`);
    const { hostname, port } = proxy ?? url;
    return {
      hostname: hostname.replace(/^\[|\]$/g, ""),
      port: port || 80,
      path: proxy ? `${url.origin}${url.pathname}${url.search}` : `${url.pathname}${url.search}`,
      headers: { host: url.host, ...(proxy && proxyCredentials(proxy)) },
    };
  }
}

export function proxyCredentials({ username, password }: URL): Readonly<Record<string, string>> {
  if (username === "") return {};
  const pair = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  return { "proxy-authorization": `Basic ${Buffer.from(pair).toString("base64")}` };
}

let own: OutgoingSettings | undefined;

/** Returns this process's settings. The environment is read only once, as in Go programs. */
export function outgoingSettings(): OutgoingSettings {
  return (own ??= new OutgoingSettings(process.env));
}
