/**
 * The ServiceCIDR object `kubernetes`, which publishes the server's range of service IPs. An
 * existing object is kept even if it has another range. If it lacks the range for the second IP
 * family, that range is added (pkg/controlplane/controller/defaultservicecidr).
 */
import { ifFound, type ServiceRanges, serviceRangeTexts } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ServiceCIDR } from "@sagong/api/gen/networking-v1";
import { DEFAULT_SERVICE_CIDR, SERVICE_CIDRS } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import type { Clock, Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";

/** Rejects with `ApiError`. */
export async function ensureServiceCidr({
  client,
  clock,
  logger,
  ranges,
}: {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly ranges: ServiceRanges;
}): Promise<void> {
  const cidrs = [...serviceRangeTexts(ranges)];
  let known = await find(client);
  const there = known?.spec?.cidrs ?? [];
  if (!known)
    known = await client.create(SERVICE_CIDRS, {
      metadata: { name: DEFAULT_SERVICE_CIDR },
      spec: { cidrs },
    });
  else if (cidrs.length === 2 && equalTrees(there, cidrs.slice(0, 1)))
    known = await client.update(SERVICE_CIDRS, { ...known, spec: { cidrs } });
  else if (!equalTrees(there, cidrs)) {
    const fields = { object: there.join(","), server: cidrs.join(",") };
    return logger.debug("the ServiceCIDR kubernetes has another range than this server", fields);
  }
  if (known.status?.conditions?.some(({ type }) => type === "Ready")) return;
  const condition = {
    type: "Ready",
    status: "True",
    reason: "",
    message: "Kubernetes default Service CIDR is ready",
    lastTransitionTime: timeText(clock.wallMs()),
  };
  const ready = { ...known, status: { conditions: [condition] } };
  await client.update(SERVICE_CIDRS, ready, { subresource: "status" });
}

function find(client: ObjectClient): Promise<ServiceCIDR | undefined> {
  return ifFound(client.get(SERVICE_CIDRS, { name: DEFAULT_SERVICE_CIDR }));
}
