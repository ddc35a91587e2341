/**
 * ServiceCIDRs and services with addresses in them, which are deleted and created again. Verified:
 *
 * - `range-outlives-services`: a ServiceCIDR with its finalizer stays while a service uses it. The
 *   controller may have missed a service that is younger than `LATE_MS`.
 * - At the end, each ServiceCIDR is ready, or its deletion waits for a service.
 *
 * Each ServiceCIDR has at most one service, which has the same name.
 */
import { type KubeObject, SERVICES } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { ServiceCIDR } from "@sagong/api/gen/networking-v1";
import { SERVICE_CIDRS } from "@sagong/api/kinds";
import { randomBelow } from "@sagong/base";
import { EPOCH_MS } from "../simulated-process.ts";
import type { CheckerContext, UserAction, Workload, WorkloadChecker } from "../workload.ts";
import { NAMESPACE } from "./pod-template.ts";
import { create, scheduleActions } from "./user-actions.ts";

const RANGES: readonly number[] = [0, 1];
const FOLDER = "/servicecidrs/";
const LATE_MS = 20_000;

export const SERVICE_CIDR: Workload = {
  name: "service-cidr",
  resources: ["servicecidrs", "services"],
  plan: (random, { safetyMs }) => ({
    begin: [...RANGES.map(createRange), ...RANGES.map(createService)],
    steps: scheduleActions(random, safetyMs, () => {
      const actions = [createRange, createService, deleteRange, deleteService];
      const action = actions[randomBelow(random, actions.length)] ?? createRange;
      return action(randomBelow(random, RANGES.length));
    }),
    settle: [deleteRange(0), deleteService(0), createRange(1)],
  }),
  check: checkRanges,
};

function createRange(index: number): UserAction {
  const spec = { cidrs: [`10.200.${index}.0/24`] };
  const range: ServiceCIDR = { metadata: { name: `range-${index}` }, spec };
  return create(SERVICE_CIDRS, range);
}

/** The API server refuses the service if its range is deleted, or if its address is taken. */
function createService(index: number): UserAction {
  const object: Service = {
    metadata: { namespace: NAMESPACE, name: `range-${index}` },
    spec: { clusterIP: `10.200.${index}.10`, ports: [{ port: 80 }] },
  };
  const request = { verb: "create", resource: SERVICES, object, mayBeInvalid: true } as const;
  return { kind: "create", request };
}

function deleteRange(index: number): UserAction {
  const request = { verb: "delete", resource: SERVICE_CIDRS, name: `range-${index}` } as const;
  return { kind: "delete-range", request };
}

function deleteService(index: number): UserAction {
  const request = { verb: "delete", resource: SERVICES, name: `range-${index}` } as const;
  return { kind: "delete-service", request };
}

function checkRanges({ store, world, violationLog }: CheckerContext): WorkloadChecker {
  const findService = (range: KubeObject): KubeObject | undefined =>
    store.list("/services/").find(({ metadata }) => metadata.name === range.metadata.name);
  return {
    onChange: ({ key, before, after }) => {
      if (!key.startsWith(FOLDER) || after || !before?.metadata.finalizers?.length) return;
      const created = findService(before)?.metadata.creationTimestamp;
      if (!created || EPOCH_MS + world.nowMs - Date.parse(created) <= LATE_MS) return;
      const text = `${before.metadata.name} is gone, and a service has an address in it`;
      violationLog.recordViolation("range-outlives-services", text);
    },
    describeMissing: () => {
      const ranges = store.list(FOLDER) as ServiceCIDR[]; // The key prefix determines the type.
      for (const range of ranges) {
        const { name, deletionTimestamp } = range.metadata;
        if (deletionTimestamp && !findService(range)) return `${name} is not gone`;
        const expected = deletionTimestamp ? "False" : "True";
        const ready = range.status?.conditions?.find(({ type }) => type === "Ready");
        if (ready?.status !== expected) return `${name} lacks the condition Ready=${expected}`;
      }
      return undefined;
    },
  };
}
