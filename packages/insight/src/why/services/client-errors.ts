/** Searches the logs of a service's clients for failed connections to it. Pure. */
import { PODS, type Stored } from "@sagong/api";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { serviceAddressesOf } from "../../references/service-addresses.ts";
import type { Facts } from "../facts.ts";
import type { LoggedError } from "../logs/error-tally.ts";
import { lastErrors } from "../logs/recent-errors.ts";
import { onePerOwner } from "./service-pods.ts";

const MAX_CLIENTS = 4;
const NO_CONNECTION = /refused|timeout|timed ?out|unreachable|no route/i;

/** Pods that name the service come first. Clients of other services may log what those pass on. */
export function clientErrors(
  facts: Facts,
  { metadata: { namespace, name }, spec }: Stored<Service>,
  ports: readonly ServicePort[],
): readonly LoggedError[] {
  const addresses = new Set(
    ports.flatMap(({ port }) => [`${name}:${port}`, `${spec?.clusterIP}:${port}`]),
  );
  return onePerOwner((facts.list(PODS, namespace) ?? []).filter(isReady))
    .map((pod) => ({ pod, names: serviceAddressesOf(pod.spec).map((one) => one.name) }))
    .toSorted((a, b) => b.names.length - a.names.length)
    .toSorted((a, b) => Number(b.names.includes(name)) - Number(a.names.includes(name)))
    .slice(0, MAX_CLIENTS)
    .flatMap(({ pod }) => lastErrors(facts, pod))
    .filter(
      ({ line }) =>
        NO_CONNECTION.test(line) && line.match(/[\w.-]+:\d+/g)?.some((one) => addresses.has(one)),
    );
}
