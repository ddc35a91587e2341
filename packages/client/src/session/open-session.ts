/** A command's connection to an API server, together with its terminal. */
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { ApiCalls } from "../objects/api-calls.ts";
import { discover } from "../objects/discovery.ts";
import type { ObjectSession } from "../objects/object-session.ts";
import type { Kubeconfig } from "../rest/kubeconfig.ts";
import type { RestConnection } from "../rest/rest-connection.ts";
import { CommandError } from "./errors.ts";

export interface ConnectionFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
  readonly requestTimeout: number;
  readonly as?: string;
  readonly asUid?: string;
  readonly asGroup?: readonly string[];
  /** Only for commands that can read past states. */
  readonly at?: string;
}

export interface Session extends ObjectSession {
  readonly io: Io;
  /** URL of the API server. */
  readonly server: string;
  /** Path of the kubeconfig that named the server. */
  readonly kubeconfig?: string | undefined;
  /** Aborted by Ctrl-C and by --request-timeout. */
  readonly signal: AbortSignal;
}

/** Reads the server's resources. The caller closes the connection. */
export async function openSession(
  connection: RestConnection,
  config: Kubeconfig,
  {
    io,
    signal,
    namespace,
  }: Pick<Session, "io" | "signal"> & { readonly namespace?: string | undefined },
): Promise<Session> {
  const calls = new ApiCalls(connection, {
    onWarning: (text) => io.err(`Warning: ${text}\n`),
    signal,
  });
  return {
    calls,
    resources: await discover(calls),
    namespace: namespace ?? config.namespace,
    isNamespaceGiven: namespace !== undefined,
    clock: realClock(),
    io,
    server: config.server,
    kubeconfig: config.path,
    signal,
  };
}

/** Applies the impersonation flags. Like in kubectl, each replaces only its own field. */
export function withImpersonation(config: Kubeconfig, flags: Partial<ConnectionFlags>): Kubeconfig {
  const { impersonated: own } = config;
  const { as: name = own?.name, asUid: uid, asGroup: groups = own?.groups ?? [] } = flags;
  if (name !== undefined)
    return { ...config, impersonated: { ...own, name, groups, ...(uid ? { uid } : {}) } };
  if (uid === undefined && groups.length === 0) return config;
  throw new CommandError("--as-group and --as-uid: expected --as with a user as well");
}

/** Tells the user where a command will write, if the kubeconfig has several contexts. */
export function printContext({ contextAmongSeveral: name }: Kubeconfig, io: Pick<Io, "err">): void {
  if (name !== undefined) io.err(`Using context ${JSON.stringify(name)}\n`);
}
