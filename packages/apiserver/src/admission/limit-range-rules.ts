/** Checks a pod or claim against a limit range, with the error texts of Kubernetes' LimitRanger. Pure. */
import type {
  LimitRange,
  LimitRangeItem,
  PersistentVolumeClaim,
  Pod,
} from "@sagong/api/gen/core-v1";
import { amountOf, podTotals, type ResourceList } from "@sagong/api/types";

interface PodResources {
  readonly requests: ResourceList;
  readonly limits: ResourceList;
}

export function validatePodLimits({ spec }: Pod, { spec: range }: LimitRange): string[] {
  if (!spec) return [];
  return (range?.limits ?? []).flatMap((limit) => {
    if (limit.type === "Pod") {
      const resources = {
        requests: podTotals(spec, "requests"),
        limits: podTotals(spec, "limits"),
      };
      return errorsOf(limit, resources);
    }
    if (limit.type !== "Container") return [];
    return [...spec.containers, ...(spec.initContainers ?? [])].flatMap(
      ({ resources: { requests = {}, limits = {} } = {} }) => errorsOf(limit, { requests, limits }),
    );
  });
}

/** Checks a claim, which has only requests. */
export function validateClaimLimits(
  { spec }: PersistentVolumeClaim,
  { spec: range }: LimitRange,
): string[] {
  const resources = { requests: spec?.resources?.requests ?? {}, limits: {} };
  return (range?.limits ?? []).flatMap((limit) => {
    if (limit.type !== "PersistentVolumeClaim") return [];
    return [
      ...collectResourceErrors(limit.min, (name, min) =>
        minError({ type: limit.type, name, bound: min }, resources),
      ),
      ...collectResourceErrors(limit.max, (name, max) => {
        const at = { type: limit.type, name, bound: max };
        return resources.requests[name] === undefined
          ? `${maximumUsageText(at)}.  No request is specified`
          : aboveMaximumError(at, "request", resources.requests[name]);
      }),
    ];
  });
}

function errorsOf(limit: LimitRangeItem, resources: PodResources): string[] {
  const { type, min, max, maxLimitRequestRatio } = limit;
  return [
    ...collectResourceErrors(min, (name, bound) => minError({ type, name, bound }, resources)),
    ...collectResourceErrors(max, (name, bound) => maxError({ type, name, bound }, resources)),
    ...collectResourceErrors(maxLimitRequestRatio, (name, bound) =>
      ratioError({ type, name, bound }, resources),
    ),
  ];
}

/** Checks each resource, sorted by name so that error texts are stable. */
function collectResourceErrors(
  list: ResourceList | undefined,
  errorOf: (name: string, bound: string) => string | undefined,
): string[] {
  const entries = Object.entries(list ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return entries.flatMap(([name, bound]) => errorOf(name, bound) ?? []);
}

interface ResourceBound {
  readonly type: string;
  readonly name: string;
  readonly bound: string;
}

function minError(at: ResourceBound, { requests, limits }: PodResources): string | undefined {
  const { type, name, bound } = at;
  const [request, limit] = [requests[name], limits[name]];
  const minimum = `minimum ${name} usage per ${type} is ${bound}`;
  if (request === undefined) return `${minimum}.  No request is specified`;
  if (amountOf(request) < amountOf(bound)) return `${minimum}, but request is ${request}`;
  if (limit !== undefined && amountOf(limit) < amountOf(bound))
    return `${minimum}, but limit is ${limit}`;
  return undefined;
}

function maxError(at: ResourceBound, { requests, limits }: PodResources): string | undefined {
  const limit = limits[at.name];
  if (limit === undefined) return `${maximumUsageText(at)}.  No limit is specified`;
  return (
    aboveMaximumError(at, "limit", limit) ?? aboveMaximumError(at, "request", requests[at.name])
  );
}

function maximumUsageText({ type, name, bound }: ResourceBound): string {
  return `maximum ${name} usage per ${type} is ${bound}`;
}

function aboveMaximumError(
  at: ResourceBound,
  what: string,
  text: string | undefined,
): string | undefined {
  if (text === undefined || amountOf(text) <= amountOf(at.bound)) return undefined;
  return `${maximumUsageText(at)}, but ${what} is ${text}`;
}

function ratioError(
  { type, name, bound }: ResourceBound,
  { requests, limits }: PodResources,
): string | undefined {
  const [request, limit] = [amountOf(requests[name]), amountOf(limits[name])];
  const most = `${name} max limit to request ratio per ${type} is ${bound}`;
  if (request === 0n) return `${most}, but no request is specified or request is 0`;
  if (limit === 0n) return `${most}, but no limit is specified or limit is 0`;
  const isMore = limit * amountOf("1") > amountOf(bound) * request;
  const ratio = (Number(limit) / Number(request)).toFixed(6);
  return isMore ? `${most}, but provided ratio is ${ratio}` : undefined;
}
