/**
 * A worker of an ingress: a process that accepts connections from the sockets of the first process.
 * A worker reads the routes itself, and publishes nothing.
 */
import { Server } from "node:net";
import { errorText, type Timer } from "@sagong/base";
import type { ParentChannel } from "@sagong/base/real";
import type { ComponentDependencies, RunningComponent } from "@sagong/client/controller";
import type { KeyPair } from "@sagong/client/pki";
import type { IngressServer } from "../http/ingress-server.js";
import { openIngress } from "../open-ingress.js";
import { INGRESS_DEFAULTS } from "../start-ingress.js";
import { loadMeter, loadOf } from "./load-meter.js";
import {
  LOAD_INTERVAL_MS,
  type MessageFromWorker,
  type MessageToWorker,
} from "./worker-messages.js";

export interface IngressWorkerOptions {
  /** The addresses that the first process listens on. */
  readonly hosts: readonly string[];
  readonly graceMs?: number;
}

export async function startIngressWorker(
  parent: ParentChannel,
  { hosts, graceMs = INGRESS_DEFAULTS.graceMs }: IngressWorkerOptions,
  dependencies: ComponentDependencies,
): Promise<RunningComponent> {
  const { clock, logger } = dependencies;
  let server: IngressServer | undefined;
  let defaultPair: KeyPair;
  await new Promise<void>((resolve) => {
    parent.on("message", (received, socket) => {
      const message = received as MessageToWorker; // The parent runs the same program.
      if (message.type === "begin") {
        defaultPair = message.defaultPair;
        resolve();
      } else if (server) handleParentMessage(server, message, socket);
    });
  });
  const ports = { http: 0, https: 0 }; // Not used: the parent has opened the ports.
  const parts = openIngress(
    { hosts, ports, defaultPair: () => defaultPair, writesStatus: false, onListening: () => {} },
    dependencies,
  );
  server = parts.server;
  let timer: Timer | undefined;
  const report = (utilization: number): void => {
    const load = loadOf(parts.server, utilization);
    const accepts = parts.server.openPorts.size > 0;
    const message: MessageFromWorker = { type: "load", load, accepts };
    // A parent that has ended also closes the standard input, which stops this process.
    parent.send(message, undefined, {}, () => {});
  };
  const closing = new AbortController();
  const begin = async (): Promise<void> => {
    await parts.synced(closing.signal);
    report(0); // Leaves out the start of this process.
    const utilization = loadMeter();
    const reportLater = (): void => {
      timer = clock.schedule(LOAD_INTERVAL_MS, () => {
        report(utilization());
        reportLater();
      });
    };
    reportLater();
  };
  begin().catch((error: unknown) => {
    if (!closing.signal.aborted)
      logger.error("ingress worker did not start", { error: errorText(error) });
  });
  return {
    close: async () => {
      closing.abort(new Error("closed"));
      timer?.cancel();
      await parts.server.close(graceMs);
      await parts.close();
      if (parent.connected) parent.disconnect();
    },
  };
}

function handleParentMessage(
  server: IngressServer,
  message: Exclude<MessageToWorker, { readonly type: "begin" }>,
  socket: unknown,
): void {
  switch (message.type) {
    case "accept": {
      const { entry, host, isExtra } = message;
      // The socket is undefined if the parent closed it before it was sent.
      if (socket instanceof Server) server.acceptFromPort({ entry, host, isExtra, server: socket });
      return;
    }
    case "move":
      return server.shedConnections(message.share);
    case "retire":
      return server.startDraining();
  }
}
