/** Prints the public addresses of a release, each with the state of its certificate. */
import {
  type AcmeRequest,
  acmeRequestsOfGateway,
  acmeRequestsOfIngress,
  acmeStatusOf,
} from "@sagong/addons/annotations";
import { ifFound, type KubeObject, SECRETS } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Gateway } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { delay, escapeLine } from "@sagong/base";
import { styleOf } from "@sagong/base/terminal";
import { keyOfTarget, objectEvents } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { ingressUrl, type LocalPorts, readLocalPorts } from "@sagong/insight/status";
import { groupKind, objectName } from "../../project/object-kinds.ts";
import { targetOf } from "../../project/plan-project.ts";

/** Maximum wait for the first certificate of a new route. */
const CERTIFICATE_MS = 30_000;
const POLL_MS = 500;

interface ReportOptions {
  /** Objects of the previous release. Only new and changed routes are awaited. */
  readonly before: readonly KubeObject[];
  /** Whether ACME is on. Undefined if that is unknown. */
  readonly isEnabled: boolean | undefined;
}

export async function reportAddresses(
  session: Session,
  objects: readonly KubeObject[],
  { before, isEnabled }: ReportOptions,
): Promise<void> {
  const deadlineMs = session.clock.monotonicMs() + CERTIFICATE_MS;
  const print = (line: string): void => session.io.out(`${escapeLine(line)}\n`);
  const { command } = styleOf(session.io);
  const localPorts = await readLocalPorts(session, objects);
  for (const wanted of objects) {
    const requests = acmeRequestsOf(wanted);
    for (const url of urlsOf(wanted, requests, localPorts)) print(command(url));
    if (requests.length === 0) continue;
    const target = targetOf(session, wanted);
    const route = await session.calls.get(target.resource, keyOfTarget(target));
    const untilMs = before.some((one) => equalTrees(one, wanted)) ? 0 : deadlineMs;
    for (const request of requests) {
      for (const refusal of request.refusals)
        print(`${objectName(route)} gets no certificate: ${refusal}`);
      if (request.hosts.length === 0) continue;
      const { state, text, warnings } = await awaitCertificate(session, {
        route,
        request,
        untilMs,
        isEnabled,
      });
      for (const host of request.hosts)
        print(`${command(`https://${host}`)}  The certificate ${text}.`);
      for (const warning of warnings) print(`  ${warning}`);
      if (state !== "valid" && state !== "foreign")
        print(`  See: sagong why ${objectName(route)} -n ${target.namespace}`);
    }
  }
}

export function acmeRequestsOf(object: KubeObject): readonly AcmeRequest[] {
  // The kind determines the type.
  if (isIngress(object)) return acmeRequestsOfIngress(object as Ingress);
  return groupKind(object) === "Gateway.gateway.networking.k8s.io"
    ? acmeRequestsOfGateway(object as Gateway)
    : [];
}

const isIngress = (object: KubeObject): boolean =>
  groupKind(object) === "Ingress.networking.k8s.io";

/** The addresses of an Ingress that get no certificate by ACME. */
function urlsOf(
  object: KubeObject,
  requests: readonly AcmeRequest[],
  localPorts: LocalPorts,
): readonly string[] {
  if (!isIngress(object)) return [];
  const ingress = object as Ingress; // The kind is checked.
  const { rules = [] } = ingress.spec ?? {};
  return [...new Set(rules.map(({ host = "ADDRESS-OF-A-SERVER" }) => host))]
    .filter((host) => !requests.some(({ hosts }) => hosts.includes(host)))
    .map((host) => ingressUrl(ingress, host, localPorts));
}

async function awaitCertificate(
  session: Session,
  {
    route,
    request,
    untilMs,
    isEnabled,
  }: Pick<ReportOptions, "isEnabled"> & {
    readonly route: KubeObject;
    readonly request: AcmeRequest;
    readonly untilMs: number;
  },
): Promise<ReturnType<typeof acmeStatusOf>> {
  const { calls, clock, signal } = session;
  const key = { namespace: route.metadata.namespace, name: request.secretName };
  for (; ; await delay(clock, POLL_MS, signal)) {
    const [secret, events] = await Promise.all([
      ifFound(calls.get(SECRETS, key)),
      objectEvents(session, route),
    ]);
    const status = acmeStatusOf(request, { secret, events, nowMs: clock.wallMs(), isEnabled });
    const isOpen = status.state === "missing" && status.warnings.length === 0;
    if (!isOpen || clock.monotonicMs() >= untilMs) return status;
  }
}
