/**
 * Finds out which services call which. A Compose file does not say so, but the addresses in its
 * settings and in the configuration of proxies do. Pure except for the files that it reads.
 */
import { NAMES, parseNames } from "@sagong/addons/annotations";
import { decodeUtf8 } from "@sagong/base";
import { textsOf } from "../addresses.ts";
import { isRemoteContext } from "../build.ts";
import { parseRoutePort } from "../compose/route-parts.ts";
import type { SourceFiles } from "../source/source-files.ts";
import type { Workload } from "../workload.ts";

export interface ServiceCall {
  /** Names of the two workloads. */
  readonly from: string;
  readonly to: string;
  readonly port: number | undefined;
  /** Whether a proxy passes its requests on. Otherwise a program is the client. */
  readonly isProxied: boolean;
  /** Whether the address is an HTTP URL. */
  readonly isHttp: boolean;
}

/** Directives of nginx, Caddy, Apache and HAProxy that name a backend. */
const PROXY_LINE =
  /(?:^|[\s{;])(?:(?:proxy|fastcgi|uwsgi|grpc)_pass|reverse_proxy|php_fastcgi|ProxyPass|server)\s[^;\n]*/g;
const COMMENT = /(?:^|[ \t])#.*/gm;
/** A host after `//` or `@`, or a host with a port. */
const ADDRESS =
  /(?<=\/\/|@)([\w.-]+)(?::(\d{1,5}))?(?![\w.:@-])|(?<![\w.:/@-])([\w.-]+):(\d{1,5})(?![\w.:@])/g;
const HOST_VARIABLE = /HOST(?:NAME)?$/i;

const PROXY_FILE = /\.conf(?:\.template)?$|^Caddyfile$|^haproxy\.cfg$/;
/** Limits of the search for such files in a build context. */
const FOLDER_DEPTH_MAX = 2;
const FOLDER_ENTRIES_MAX = 200;
const SKIPPED_FOLDER = /^(?:\.|node_modules$|vendor$)/;

export function findServiceCalls(
  workloads: readonly Workload[],
  files: SourceFiles,
): readonly ServiceCall[] {
  const owners = new Map(workloads.flatMap((one) => namesOf(one).map((name) => [name, one.name])));
  return workloads.flatMap((workload) => {
    const texts = textsOf(workload).map(withoutComments);
    const proxyLines = [...texts, ...builtProxyFiles(workload, files).map(withoutComments)].flatMap(
      (text) => text.match(PROXY_LINE) ?? [],
    );
    const hosts = workload.variables.filter(({ name }) => HOST_VARIABLE.test(name));
    const callsIn = (text: string, isProxied: boolean): readonly ServiceCall[] =>
      [...text.matchAll(ADDRESS)].flatMap((match) => {
        const [, urlHost, urlPort, host = urlHost, port = urlPort] = match;
        const isHttp = text.endsWith("http://", match.index);
        const to = owners.get(host?.toLowerCase() ?? "");
        if (to === undefined || to === workload.name) return [];
        return [{ from: workload.name, to, port: parseRoutePort(port ?? ""), isProxied, isHttp }];
      });
    return [
      ...proxyLines.flatMap((line) => callsIn(line, true)),
      ...texts.flatMap((text) => callsIn(text, false)),
      ...hosts.flatMap(({ value = "" }) => callsIn(`//${value}`, false)),
    ];
  });
}

function withoutComments(text: string): string {
  return text.replaceAll(COMMENT, "");
}

function namesOf({ name, network }: Workload): readonly string[] {
  return [name, ...[...parseNames(network?.annotations[NAMES] ?? "").values()].flat()];
}

/** The configuration of a proxy that gets requests from outside may be part of its image. */
function builtProxyFiles({ build, routes }: Workload, files: SourceFiles): readonly string[] {
  if (!build || routes.length === 0 || isRemoteContext(build.context)) return [];
  const read = (folder: string, depth: number): readonly string[] =>
    files
      .namesIn(folder)
      .slice(0, FOLDER_ENTRIES_MAX)
      .flatMap((name) => {
        const path = files.resolve(folder, name);
        const kind = files.kindOf(path);
        if (kind === "folder" && depth < FOLDER_DEPTH_MAX && !SKIPPED_FOLDER.test(name))
          return read(path, depth + 1);
        const bytes = kind === "file" && PROXY_FILE.test(name) ? files.bytes(path) : undefined;
        return bytes ? [decodeUtf8(bytes)] : [];
      });
  return files.kindOf(build.context) === "folder" ? read(build.context, 0) : [];
}
