/**
 * haproxy's configuration. Pure. Requests for plain routes go to the backend of their service, all
 * others to our own engine. The configuration has no addresses of endpoints: they change often, and
 * haproxy learns them over its socket (`backends.ts`).
 *
 * HC1 Hosts and paths of routes are only in maps, whose lines cannot become settings.
 * HC2 All file names are relative to haproxy's working directory.
 */
import { HEADERS_MS, IDLE_MS } from "../http/client-connection.js";
import { ANSWER_MS, CONNECT_MS, STREAM_MS } from "../http/endpoint-response.js";
import type { Entry } from "../routes/route.js";
import { type Backend, onceName, serviceText } from "./backends.js";
import type { PlainMap, PlainRoutes } from "./plain-routes.js";

export const CONFIGURATION = "haproxy.cfg";
/** Socket on which our own engine listens. It is above the folder of each haproxy process. */
export const ENGINE_SOCKET = "engine.sock";
/** Environment variable with the path of the socket on which haproxy takes commands. */
export const COMMAND_SOCKET = "COMMAND_SOCKET";

export interface HaproxySettings {
  readonly threads: number;
  readonly ports: readonly EntryPort[];
  readonly routes: Readonly<Record<Entry, PlainRoutes>>;
  readonly backends: readonly Backend[];
}

export interface EntryPort {
  readonly entry: Entry;
  readonly host: string;
  readonly port: number;
}

const FIELDS_MAX = 256;
const ENGINE = "engine";
const EVENTS = "events";

/**
 * Header fields that our own engine does not forward either: claims about the client, and fields
 * for one connection. Servers such as CGI programs take an underscore for a hyphen.
 */
const DROPPED =
  "forwarded|x[_-]forwarded[_-](for|host|port|prefix|proto|scheme)|x[_-]real[_-]ip|" +
  "proxy([_-](authenticate|authorization|connection))?|http2[_-]settings|keep[_-]alive|te|trailer|" +
  "content_length|transfer_encoding";
/**
 * The fields about the client. haproxy needs less time for one value with several lines than for
 * several fields. It escapes line ends in variables, but not in this text.
 */
const FORWARDED = String.raw`  http-request add-header x-forwarded-for "%[var(sess.client)]\r\nx-real-ip: %[var(sess.client)]\r\nx-forwarded-host: %[req.hdr(host)]\r\nx-forwarded-proto: %[var(sess.entry)]\r\nx-forwarded-port: %[var(sess.port)]"
`;

/** Texts by file name. */
export function configurationFiles(settings: HaproxySettings): ReadonlyMap<string, string> {
  const { routes, backends } = settings;
  const names = new Map(backends.map(({ service, name }) => [serviceText(service), name]));
  const files = new Map([[CONFIGURATION, configurationText(settings)]]);
  for (const entry of ENTRIES) {
    files.set(`${entry}-exact.map`, mapText(routes[entry].exact, names));
    files.set(`${entry}-prefixes.map`, mapText(routes[entry].prefixes, names));
  }
  return files;
}

/** Names and texts of the maps. `files`: from `configurationFiles`. */
export function mapFiles(files: ReadonlyMap<string, string>): readonly (readonly string[])[] {
  return [...files].filter(([name]) => name.endsWith(".map"));
}

/** Commands after which haproxy finds no route, so that our own engine gets all requests. */
export function forgetRoutes(files: ReadonlyMap<string, string>): readonly string[] {
  const settings = files.get(CONFIGURATION) ?? "";
  const names = mapFiles(files).flatMap(([name = ""]) => (settings.includes(name) ? [name] : []));
  return names.map((name) => `clear map ${name}`);
}

const ENTRIES = ["http", "https"] as const;
const USUAL_PORTS = { http: 80, https: 443 } as const;

function mapText(map: PlainMap, names: ReadonlyMap<string, string>): string {
  const lines = [...map].map(([key, service]) => {
    const name = service && names.get(serviceText(service));
    return `${key} ${name ?? ENGINE}\n`;
  });
  return lines.join("");
}

function configurationText({ threads, ports, routes, backends }: HaproxySettings): string {
  const frontends = ENTRIES.map((entry) => {
    const own = ports.filter((one) => one.entry === entry);
    return own.length === 0 ? "" : frontend(entry, own, routes[entry]);
  });
  return `global
  nbthread ${threads}
  stats socket "unix@\${${COMMAND_SOCKET}}" mode 600 level admin expose-fd listeners
  hard-stop-after ${STREAM_MS}ms
  h2-workaround-bogus-websocket-clients
  tune.http.maxhdr ${FIELDS_MAX}
defaults
  mode http
  timeout http-request ${HEADERS_MS}ms
  timeout http-keep-alive ${IDLE_MS}ms
  timeout client ${ANSWER_MS}ms
  timeout connect ${CONNECT_MS}ms
  timeout server ${STREAM_MS}ms
  timeout tunnel ${STREAM_MS}ms
  option idle-close-on-response
  option redispatch 1
  retries 3
  http-error status 502 content-type "text/plain; charset=utf-8" string "502: the service's pod sent no valid HTTP response\\n"
  http-error status 503 content-type "text/plain; charset=utf-8" string "503: no pod of the service accepts connections on the target port\\n"
  http-error status 504 content-type "text/plain; charset=utf-8" string "504: the service's pod did not answer in time\\n"
${frontends.join("")}${engineText(ENGINE)}${engineText(onceName(ENGINE))}${engineText(EVENTS)}  option abortonclose
${backends.map(backendText).join("")}`;
}

/**
 * Most requests take the short way: their host is that of the request before on the same connection,
 * and no field needs attention. `allow` skips the other rules for them.
 */
function frontend(
  entry: Entry,
  ports: readonly EntryPort[],
  { exact, prefixes }: PlainRoutes,
): string {
  return `frontend ${entry}
${ports.map(bindLine).join("")}${lookups(entry, { exact, prefixes })}
  acl known req.hdr(host),strcmp(sess.host) eq 0
  acl special req.hdr_names(:) -m reg (^|:)(${DROPPED}|connection|upgrade)(:|$)
  http-request allow if known !special
  http-request del-header ^(${DROPPED})$ -m reg
  http-request set-var(sess.host) req.hdr(host)
  http-request set-var(sess.client) src,concat()
  http-request set-var(sess.entry) str(${entry})
  http-request set-var(sess.port) str(${USUAL_PORTS[entry]})
  http-request set-var(sess.port) req.hdr(host),field(2,:) if { req.hdr(host) -m sub : }
  acl host req.hdr(host) -m reg ^[A-Za-z0-9_.-]*[A-Za-z0-9_-](:[0-9]{1,5})?$
  acl options req.fhdr(connection) -m found
  acl options req.fhdr(upgrade) -m found
  acl upgrade req.fhdr(connection) -m str -i upgrade
  acl websocket req.fhdr(upgrade) -m str -i websocket
  http-request unset-var(sess.host) unless host
  http-request set-var(txn.backend) str(${ENGINE}) unless host
  http-request set-var(txn.backend) str(${ENGINE}) if options !upgrade or options !websocket or options !METH_GET
  http-request set-var(txn.backend) var(txn.backend),concat(${onceName("")}) if options METH_GET
  http-response del-header keep-alive

  # A retired process does not know the current routes.
  acl odd stopping
  acl odd path -m sub % /. // ; \\\\
  acl origin url -m beg /
  acl origin fc_http_major 2
  use_backend ${EVENTS} if { req.hdr(accept) -m sub text/event-stream }
  use_backend %[var(txn.backend)] if origin !odd { method GET HEAD OPTIONS DELETE }
  use_backend ${onceName("%[var(txn.backend)]")} if origin !odd
  default_backend ${ENGINE}
`;
}

/** Finds the backend of a request: at its host, then at the wildcard, then for any host. */
function lookups(entry: Entry, { exact, prefixes }: PlainRoutes): string {
  const hosts = [...prefixes.keys()].filter((key) => !key.startsWith("/"));
  const lines: string[] = [];
  const set = (name: string, value: string): void =>
    void lines.push(
      `  http-request set-var(txn.${name}) ${value} unless { var(txn.backend) -m found }\n`,
    );
  const lookUp = (place: string, last = ""): void => {
    if (exact.size > 0) set("backend", `${place},map(${entry}-exact.map)`);
    set("backend", `${place},concat(/),map_beg(${entry}-prefixes.map${last})`);
  };
  const place = "var(txn.host),concat(,txn.path)";
  if (hosts.length > 0) {
    set("path", "path");
    set("host", "req.hdr(host),host_only");
    lookUp(place);
  }
  if (hosts.some((key) => key.startsWith("*"))) {
    set("host", "var(txn.host),regsub(^[^.]*,*)");
    lookUp(place);
  }
  lookUp("path", `,${ENGINE}`);
  return lines.join("");
}

function bindLine({ entry, host, port }: EntryPort): string {
  const tls = entry === "https" ? " ssl crt-list certificates.list alpn h2,http/1.1" : "";
  const only = host.includes(":") ? " v6only" : "";
  return `  bind ${host}:${port}${only}${tls}\n`;
}

/**
 * Our own engine. Its timeouts for responses are shorter. It also gets streams of events, which may
 * be silent for long. If a client leaves one, the endpoint must hear this at once.
 */
function engineText(name: string): string {
  return `backend ${name}
${FORWARDED}  http-reuse always
  server ${ENGINE} unix@../${ENGINE_SOCKET}
`;
}

/**
 * An endpoint that refuses a connection is avoided until a check succeeds. Without a usable endpoint
 * our own engine gets all requests. It knows the reason, and endpoints that are new. With endpoints
 * it gets less than one of a hundred.
 *
 * Our own engine counts as two servers: haproxy waits for a second after a refused connection if
 * only one server is left.
 */
function backendText({ name, size }: Backend): string {
  const servers = `  server-template s 1-${size} 127.0.0.1:1 weight 256 disabled check inter 1h downinter 5s rise 1 observe layer4 error-limit 1 on-error mark-down
  server-template ${ENGINE} 1-2 unix@../${ENGINE_SOCKET} weight 1
`;
  return `backend ${name}
${FORWARDED}  timeout server ${ANSWER_MS}ms
  http-reuse always
  retry-on conn-failure empty-response
${servers}backend ${onceName(name)}
${FORWARDED}  timeout server ${ANSWER_MS}ms
  http-reuse never
  option http-server-close
${servers}`;
}
