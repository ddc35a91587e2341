/** Opens the cluster to which a project is deployed. */
import { findKubeconfig, RestConnection } from "@sagong/client/rest";
import { CommandError } from "../../objects/session/errors.js";
import {
  type ConnectionFlags,
  openSession,
  type Session,
  withImpersonation,
} from "../../objects/session/session.js";
import type { Io } from "../../terminal.js";

export interface TargetChoice {
  /** Absolute path of the project's folder. */
  readonly folder: string;
  /** Servers from the command line: `user@host`, an alias of ssh, or `ssh://user@host:port`. */
  readonly servers: readonly string[];
  readonly flags: Partial<ConnectionFlags>;
  /** Namespace of the session. `flags.namespace` overrides it. Default: that of the kubeconfig. */
  readonly namespace?: string | undefined;
  /** Whether to install without a question. */
  readonly yes: boolean;
  /** Whether servers may be installed and joined. */
  readonly mayInstall: boolean;
  /** `--archive`: the archive for new servers. Default: this program with its Node. */
  readonly archive?: string | undefined;
}

export interface Target {
  readonly session: Session;
  /** Node names of the project's servers. Empty for the cluster of a kubeconfig. */
  readonly servers: readonly string[];
  /** Replaces a connection error by its cause, if ssh has lost the connection. Returns other errors unchanged. */
  explain(error: unknown): Promise<unknown>;
  close(): Promise<void>;
}

/** Rejects with `CommandError`, or with an error of the API client. */
export async function openTarget(choice: TargetChoice, io: Io): Promise<Target> {
  const { flags, servers } = choice;
  if (servers.length > 0)
    throw new CommandError("servers over ssh are not supported yet: expected a kubeconfig");
  const { kubeconfig, context, namespace = choice.namespace } = flags;
  const config = withImpersonation(findKubeconfig({ kubeconfig, context, env: io.env }), flags);
  const connection = new RestConnection(config);
  try {
    return {
      session: await openSession(connection, config, { io, signal: io.signal, namespace }),
      servers: [],
      explain: (error) => Promise.resolve(error),
      close: () => Promise.resolve(connection.close()),
    };
  } catch (error) {
    connection.close();
    throw error;
  }
}
