/**
 * Chooses the store that the console shows: either the store named by etcd's usual flags, or the
 * store of the kubeconfig's cluster. A cluster's store requires the control plane's certificates.
 * Any user who can read these certificates in the cluster's folder has access.
 */
import { dirname } from "node:path";
import { localClusterServer } from "@sagong/apps/project";
import type { Io } from "@sagong/base/terminal";
import { CommandError, type ConnectionFlags, type Session } from "@sagong/client/session";
import type { StoreChoice } from "@sagong/console";
import type { Option } from "commander";
import { connectionOptions, credentialsOf, parseEndpoints } from "../kv/connection.ts";
import { KvError } from "../kv/kv-error.ts";
import { storeAccessIn } from "../kv/local-cluster.ts";
import { askPassword } from "../kv/password-prompt.ts";
import { StandardInput } from "../kv/standard-input.ts";
import { option } from "../session/kubectl-flags.ts";

export interface StoreFlags {
  readonly endpoints?: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly user?: string;
  readonly password?: string;
  readonly insecureSkipTlsVerify?: boolean;
}

const ADVICE =
  "To show a store, start `sagong console` with --endpoints, and with --cacert, --cert and --key if it uses TLS.";

export const STORE_OPTIONS: readonly Option[] = [
  option(
    "--endpoints <list>",
    "store to show, or any etcd: host:port or URLs, comma-separated (default: that of the kubeconfig's folder)",
  ),
  option("--cacert <file>", "certificate authority of the store"),
  option("--cert <file>", "client certificate for the store"),
  option("--key <file>", "private key of the client certificate"),
  option("--user <name[:password]>", "user of the store; a missing password is asked for"),
  option("--password <password>", "password of --user"),
  option("--insecure-skip-tls-verify", "do not verify the store's certificates; only for tests"),
];

/** Throws `CommandError`. */
export function checkStoreFlags({ endpoints, ...others }: StoreFlags): void {
  const names = ["cacert", "cert", "key", "user", "password", "insecureSkipTlsVerify"] as const;
  const given = names.find((name) => others[name] !== undefined);
  if (endpoints !== undefined || given === undefined) return;
  const flag = given.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  throw new CommandError(`--${flag}: expected --endpoints with the addresses of the store as well`);
}

/** Rejects with `KvError` if a flag is invalid or its file cannot be read. */
export async function chooseStore(
  flags: StoreFlags & Pick<ConnectionFlags, "as">,
  { io, kubeconfig, server }: Pick<Session, "io" | "kubeconfig" | "server">,
): Promise<StoreChoice> {
  if (flags.endpoints !== undefined) return storeFromFlags(flags.endpoints, flags, io);
  if (kubeconfig === undefined || localClusterServer(kubeconfig) !== server) {
    return { missing: `This kubeconfig gives no access to its API server's store. ${ADVICE}` };
  }
  if (flags.as !== undefined) {
    return {
      missing: `The console acts as ${flags.as}. The certificate for the store would give all rights, so it is not used. ${ADVICE}`,
    };
  }
  const folder = dirname(kubeconfig);
  const access = storeAccessIn(folder);
  const unreadable = `The store opens only with the certificate in ${folder}/pki/etcd. Start \`sagong console\` as a user who can read it.`;
  if (!access) return { missing: unreadable };
  try {
    return await connectionOptions(access.endpoints, { ...access, insecureTransport: false });
  } catch (error) {
    if (error instanceof KvError) return { missing: `${unreadable} (${error.message})` };
    throw error;
  }
}

async function storeFromFlags(endpoints: string, flags: StoreFlags, io: Io): Promise<StoreChoice> {
  const list = parseEndpoints(endpoints);
  const connection = await connectionOptions(list, { ...flags, insecureTransport: true });
  const user = await credentialsOf(flags, () =>
    askPassword({ io, input: new StandardInput(io.stdin, io.signal) }, "Password: "),
  );
  return { ...connection, user };
}
