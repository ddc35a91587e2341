/**
 * The service grpc.health.v1 for any server. It reports the health of the whole server, which the
 * owner provides at each check.
 */
import { type Clock, sleep } from "@sagong/base";
import { HealthCheckResponse, HealthService, ServingStatus } from "./gen/health.ts";
import { implement, type ServiceImplementation } from "./handler.ts";
import { RpcError, StatusCode } from "./status.ts";

/** Interval between health checks for a Watch call, in milliseconds. */
const WATCH_MS = 1_000;
/** The name with which the protocol addresses the whole server. */
const WHOLE_SERVER = "";

export function createHealthService(
  isServing: () => boolean,
  { clock }: { readonly clock: Clock },
): ServiceImplementation {
  const status = (): number => (isServing() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  return implement(HealthService, {
    check: ({ service }) => {
      if (service !== WHOLE_SERVER) throw new RpcError(StatusCode.notFound, "unknown service");
      return HealthCheckResponse.create({ status: status() });
    },
    watch: async function* ({ service }, call) {
      let last: number | undefined;
      while (!call.signal.aborted) {
        const now = service === WHOLE_SERVER ? status() : ServingStatus.SERVICE_UNKNOWN;
        if (now !== last) yield HealthCheckResponse.create({ status: now });
        last = now;
        await sleep(clock, WATCH_MS, call.signal);
      }
    },
  });
}
