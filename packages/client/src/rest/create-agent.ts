/** Opens the TCP and TLS connections to an API server, directly or through the kubeconfig's proxy. */
import { Agent as HttpAgent } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import type { Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { type Clock, errorText } from "@sagong/base";
import {
  addressOf,
  failConnection,
  KEEP_ALIVE_OPTIONS,
  openProxyTunnel,
  outgoingSettings,
  realClock,
  serverNameOptions,
  startTls,
  trustOptions,
} from "@sagong/base/real";
import { usesTls } from "./choose-context.ts";
import type { Kubeconfig } from "./kubeconfig.ts";

/** The limit of client-go. The kernel accepts connections even for a server that hangs. */
const HANDSHAKE_TIMEOUT_MS = 10_000;

/** Aborting `signal` cancels the tunnels that are not open yet. */
export function createAgent(
  config: Kubeconfig,
  signal: AbortSignal,
  clock: Clock = realClock(),
): HttpAgent {
  const { server, proxyUrl, caData: ca } = config;
  const agent = usesTls(server)
    ? new HttpsAgent({ ...KEEP_ALIVE_OPTIONS, ...tlsOptionsOf(config) })
    : new HttpAgent(KEEP_ALIVE_OPTIONS);
  const limit = (socket: Socket): Socket =>
    usesTls(server) ? limitHandshake(socket, clock) : socket;
  if (proxyUrl === undefined) {
    const connect = agent.createConnection.bind(agent);
    // Node's own method always returns its socket.
    agent.createConnection = (options, callback) => limit(connect(options, callback) as Socket);
    return agent;
  }
  const proxy = new URL(proxyUrl);
  agent.createConnection = (options, callback) => {
    const tls = options as ConnectionOptions; // Node has prepared them for `tls.connect()`.
    openProxyTunnel(proxy, addressOf(new URL(server)), { settings: outgoingSettings(), ca, signal })
      .then((socket) => callback?.(null, limit(usesTls(server) ? startTls(socket, tls) : socket)))
      // The new error has no code, so that a stopped proxy is not reported as a stopped server.
      .catch((cause: unknown) =>
        failConnection(callback, new Error(`proxyconnect: ${errorText(cause)}`, { cause })),
      );
    return undefined;
  };
  return agent;
}

function limitHandshake(socket: Socket, clock: Clock): Socket {
  const startTimer = (): void => {
    const timer = clock.schedule(HANDSHAKE_TIMEOUT_MS, () =>
      socket.destroy(new Error("TLS handshake timeout")),
    );
    socket.once("secureConnect", () => timer.cancel()).once("close", () => timer.cancel());
  };
  if (socket.connecting) socket.once("connect", startTimer);
  else startTimer();
  return socket;
}

export function tlsOptionsOf(config: Kubeconfig): ConnectionOptions {
  const { caData, certData: cert, keyData: key, skipTlsVerify, tlsServerName } = config;
  return {
    // If the kubeconfig names no CAs, the system's CAs are trusted.
    ...trustOptions(
      caData === undefined && !skipTlsVerify ? [...outgoingSettings().authorities] : caData,
    ),
    cert,
    key,
    rejectUnauthorized: !skipTlsVerify,
    ...serverNameOptions(tlsServerName),
  };
}
