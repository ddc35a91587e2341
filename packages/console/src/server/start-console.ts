/**
 * The console's server. It is a client of the API server like kubectl: all requests are made in the
 * name of the user who started it. It only listens on this machine.
 */
import { randomBytes } from "node:crypto";
import { type Clock, hasCode } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { createHttpServer } from "@sagong/rpc";
import { answerRequest } from "./answer-request.ts";
import { ClusterAccess } from "./cluster-access.ts";
import { PortForwards } from "./forward/port-forwards.ts";
import { SignIn } from "./sign-in.ts";
import { Shells } from "./terminal/shells.ts";
import { StoreAccess, type StoreChoice } from "./store/store-access.ts";

export interface ConsoleOptions {
  readonly clock: Clock;
  /** Connection to the cluster, with the rights of the user. Undefined: the console shows only the store. */
  readonly session?: ObjectSession | undefined;
  /** URL of the API server, to show it. Empty without one. */
  readonly server: string;
  /** The store to show. */
  readonly store: StoreChoice;
  /** Port on 127.0.0.1. 0: any free port. Default: `CONSOLE_PORT`, or any free port if it is in use. */
  readonly port?: number | undefined;
  /** The one-time code in a URL that the user has already seen. */
  readonly firstCode?: string | undefined;
}

export interface ConsoleServer {
  /** Returns a new address for one browser. It can be opened once, within ten minutes. */
  newAddress(): string;
  close(): Promise<void>;
}

const HOST = "127.0.0.1";
const CONSOLE_PORT = 6440;
const SECRET_BYTES = 32;

/** Rejects with the system's error if the given port is in use. */
export async function startConsole(options: ConsoleOptions): Promise<ConsoleServer> {
  const newSecret = (): string => randomBytes(SECRET_BYTES).toString("base64url");
  const signIn = new SignIn({ clock: options.clock, newSecret });
  if (options.firstCode !== undefined) signIn.registerCode(options.firstCode);
  const store = new StoreAccess(options.store, options.clock);
  const [forwards, shells] = [new PortForwards(), new Shells()];
  const cluster = new ClusterAccess(options.session, {
    server: options.server,
    clock: options.clock,
    store,
    forwards,
    shells,
  });
  const context = { signIn, cluster };
  const server = createHttpServer({
    upgrades: true,
    handler: (request, response) => void answerRequest(request, response, context),
  });
  const listen = (port: number) => server.listen({ host: HOST, port });
  const { port } = await (options.port === undefined
    ? listen(CONSOLE_PORT).catch((error: unknown) => {
        if (hasCode(error, "EADDRINUSE")) return listen(0);
        throw error;
      })
    : listen(options.port));
  return {
    newAddress: () => `http://${HOST}:${port}/#code=${signIn.newCode()}`,
    close: async () => {
      cluster.close();
      forwards.close();
      shells.close();
      await server.close();
      await store.close();
    },
  };
}
