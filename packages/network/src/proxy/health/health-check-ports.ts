/**
 * Health check ports for load balancers. With `externalTrafficPolicy: Local`, a load balancer asks
 * each node whether it has endpoints for the service. A node with endpoints answers 200, and a node
 * without answers 503, as in kube-proxy (pkg/proxy/healthcheck/service_health.go).
 */
import { errorText, hasCode } from "@sagong/base";
import type { ListeningServer } from "@sagong/client/controller";
import { type HttpResponse, startHttpServer } from "./http-responses.ts";

export interface HealthCheck {
  readonly port: number;
  readonly localEndpoints: number;
}

interface OpenPort {
  readonly port: number;
  /**
   * Hosts on which the port is open. Omits addresses that are still being configured. Those
   * addresses are retried when the service next changes.
   */
  readonly hosts: (string | undefined)[];
  localEndpoints: number;
  readonly servers: ListeningServer[];
}

export interface HealthCheckPortsOptions {
  /** Returns the addresses to listen on. Undefined stands for all addresses. */
  readonly hosts: () => readonly (string | undefined)[];
  readonly isHealthy: () => boolean;
  /**
   * Called with the service and the reason if a port cannot be opened. The port is retried when the
   * service next changes.
   */
  readonly onFault: (service: string, message: string) => void;
}

export class HealthCheckPorts {
  readonly #options: HealthCheckPortsOptions;
  /** Open ports by the `namespace/name` of the service. */
  readonly #ports = new Map<string, OpenPort>();

  constructor(options: HealthCheckPortsOptions) {
    this.#options = options;
  }

  /**
   * Opens, updates or closes the port of a service. `check` is undefined if the service needs no
   * port.
   */
  async set(service: string, check: HealthCheck | undefined): Promise<void> {
    const known = this.#ports.get(service);
    // Few services have a port, and listing the machine's addresses is slow if it has many pods.
    const hosts = check ? this.#options.hosts() : [];
    if (known && known.port === check?.port && known.hosts.join() === hosts.join()) {
      known.localEndpoints = check.localEndpoints;
      return;
    }
    this.#ports.delete(service);
    await Promise.all((known?.servers ?? []).map((server) => server.close()));
    if (!check) return;
    const open: OpenPort = { ...check, hosts: [], servers: [] };
    const answer = (): HttpResponse => this.#healthResponse(service, open.localEndpoints);
    try {
      for (const host of hosts) {
        try {
          open.servers.push(await startHttpServer({ host, port: check.port }, answer));
          open.hosts.push(host);
        } catch (error) {
          if (!hasCode(error, "EADDRNOTAVAIL")) throw error;
        }
      }
      this.#ports.set(service, open);
    } catch (error) {
      await Promise.all(open.servers.map((server) => server.close()));
      const message = `Cannot listen for health checks on port ${check.port}: ${errorText(error)}`;
      this.#options.onFault(service, message);
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#ports.keys()].map((service) => this.set(service, undefined)));
  }

  #healthResponse(service: string, localEndpoints: number): HttpResponse {
    const [namespace, name] = service.split("/");
    const isHealthy = this.#options.isHealthy();
    const body = { service: { namespace, name }, localEndpoints, serviceProxyHealthy: isHealthy };
    return {
      status: localEndpoints > 0 && isHealthy ? 200 : 503,
      type: "application/json",
      headers: { "x-load-balancing-endpoint-weight": String(localEndpoints) },
      body: JSON.stringify(body, undefined, "\t"),
    };
  }
}
