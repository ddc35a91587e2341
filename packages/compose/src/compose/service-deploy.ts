/** Converts `deploy`, and the older fields for the same settings: replicas, resources, placement and updates. */
import type { Container } from "@sagong/api/gen/core-v1";
import { toMilliUnits, qualifiedNameErrors } from "@sagong/api/meta";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { NodeRules } from "../source/node-rules.ts";
import { cpuQuantity, sizeQuantity } from "../source/quantities.ts";
import { isLabelValue } from "../source/split-labels.ts";
import type { PodSettings, Rollout } from "../workload.ts";
import type { ComposeContext, LiveSettings } from "./compose-context.ts";
import { durationSeconds } from "./healthcheck.ts";
import { platformLabels } from "./service-platform.ts";

type Quantities = Readonly<Record<string, string>>;

/** Docker's default of `cpu_period`, in microseconds. */
const CPU_PERIOD = 100_000;

export function resourcesOf(service: Fields): Container["resources"] {
  const resources = service.fields("deploy").fields("resources");
  const [limits, reservations] = [resources.fields("limits"), resources.fields("reservations")];
  const all = {
    limits: {
      ...toQuantities({ cpu: cpuQuota(service) }),
      ...toQuantities({
        cpu: readCpuQuantity(service, "cpus"),
        memory: readSizeQuantity(service, "mem_limit"),
      }),
      ...toQuantities({
        cpu: readCpuQuantity(limits, "cpus"),
        memory: readSizeQuantity(limits, "memory"),
      }),
      ...readGpuQuantities(service, reservations),
    },
    requests: {
      ...toQuantities({ memory: readSizeQuantity(service, "mem_reservation") }),
      ...toQuantities({
        cpu: readCpuQuantity(reservations, "cpus"),
        memory: readSizeQuantity(reservations, "memory"),
      }),
    },
  };
  for (const [name, amount] of Object.entries(all.requests)) {
    const limit = all.limits[name];
    if (limit === undefined || toMilliUnits(amount) <= toMilliUnits(limit)) continue;
    all.requests[name] = limit;
    service.remarks.addWarning(
      service.path,
      `reserves ${amount} ${name}: only its limit ${limit} is used`,
    );
  }
  limits.reportUnreadFields({ pids: "is ignored: only the node's limit applies" });
  reservations.reportUnreadFields({ generic_resources: "has no equivalent: use a device plug-in" });
  resources.reportUnreadFields();
  const said = Object.entries(all).filter(([, amounts]) => Object.keys(amounts).length > 0);
  return said.length === 0 ? undefined : Object.fromEntries(said);
}

function cpuQuota(service: Fields): string | undefined {
  const quota = service.number("cpu_quota") ?? 0;
  return quota > 0 ? cpuQuantity(quota / (service.integer("cpu_period") || CPU_PERIOD)) : undefined;
}

function toQuantities(given: Readonly<Record<string, string | undefined>>): Quantities {
  return Object.fromEntries(
    Object.entries(given).flatMap(([name, amount]) =>
      amount === undefined ? [] : [[name, amount]],
    ),
  );
}

function readCpuQuantity(fields: Fields, key: string): string | undefined {
  const value = fields.number(key);
  return value === undefined || value <= 0 ? undefined : cpuQuantity(value);
}

function readSizeQuantity(fields: Fields, key: string): string | undefined {
  const text = fields.text(key);
  if (text === undefined || /^(?:|0[a-z]*|-1)$/i.test(text)) return undefined;
  const quantity = sizeQuantity(text);
  if (quantity !== undefined) return quantity;
  throw unexpectedValueError(fields.at(key), text, "a size such as 512m or 2g");
}

/** Uses the resource name of NVIDIA's device plugin. */
function readGpuQuantities(service: Fields, reservations: Fields): Quantities {
  const { remarks } = service;
  const isAll = service.tree("gpus") === "all";
  if (isAll) remarks.addWarning(service.at("gpus"), ALL_GPUS);
  const devices = reservations.mapList("devices").filter((device) => {
    if (device.texts("capabilities").includes("gpu")) return true;
    remarks.addWarning(device.path, "is not a GPU: use a device plug-in");
    return false;
  });
  const counts = [...devices, ...(isAll ? [] : service.mapList("gpus"))].map(gpuCount);
  const count = counts.reduce((sum, one) => sum + one, isAll ? 1 : 0);
  return count > 0 ? { "nvidia.com/gpu": String(count) } : {};
}

const ALL_GPUS = "gets one GPU, because a pod cannot ask for all: set a count";

function gpuCount(device: Fields): number {
  const lose = (key: string, why: string): void => device.remarks.addWarning(device.at(key), why);
  const ids = device.texts("device_ids").length;
  const isAll = /^(?:|all|-1)$/.test(device.text("count") ?? "");
  if (ids > 0)
    lose("device_ids", "are ignored, except for their number: the device plug-in chooses the GPUs");
  else if (isAll) lose("count", ALL_GPUS);
  if (!/^(?:|nvidia)$/.test(device.text("driver") ?? ""))
    lose("driver", "is ignored: the pod asks for nvidia.com/gpu");
  if (device.texts("capabilities").some((name) => name !== "gpu"))
    lose("capabilities", "are ignored, except gpu: set NVIDIA_DRIVER_CAPABILITIES");
  device.reportUnreadFields({ options: "are ignored: the device plug-in sets them" });
  return isAll ? Math.max(1, ids) : (device.integer("count") ?? 0);
}

export function rolloutOf(deploy: Fields, { production }: ComposeContext): Rollout | undefined {
  const update = deploy.fields("update_config");
  if (update.keys.length === 0) return undefined;
  const parallel = update.integer("parallelism") ?? 1;
  const many = parallel === 0 ? "100%" : parallel;
  const delay = update.text("delay");
  const isStartFirst = update.text("order") === "start-first";
  reportFailureSettings(update, production !== undefined);
  const minReadySeconds =
    delay === undefined || /^0\w*$/.test(delay)
      ? undefined
      : durationSeconds(delay, update.at("delay"));
  return {
    path: update.path,
    ...(isStartFirst
      ? { maxSurge: many, maxUnavailable: 0 }
      : { maxSurge: 0, maxUnavailable: many }),
    minReadySeconds,
  };
}

/** Kubernetes pauses a failed update. `sagong deploy` takes it back. */
function reportFailureSettings(update: Fields, isRelease: boolean): void {
  const action = isRelease ? "rollback" : "pause";
  const automatic = "is ignored: a release that does not become ready is taken back";
  if ((update.text("failure_action") ?? action) !== action) {
    update.remarks.addWarning(
      update.at("failure_action"),
      isRelease ? automatic : "is ignored: use kubectl rollout undo",
    );
  }
  const why = isRelease
    ? automatic
    : "has no equivalent: a failed update is not undone automatically";
  update.reportUnreadFields({ monitor: why, max_failure_ratio: why });
}

const NODE_FIELDS: Readonly<Record<string, string>> = {
  "node.hostname": "kubernetes.io/hostname",
  "node.platform.os": "kubernetes.io/os",
  "node.platform.arch": "kubernetes.io/arch",
};
const isLabelName = (name: string): boolean => qualifiedNameErrors(name).length === 0;
const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

export function placementOf(
  service: Fields,
  app: string,
  live: LiveSettings | undefined,
): PodSettings {
  const placement = service.fields("deploy").fields("placement");
  const rules = new NodeRules(app);
  for (const [label, value] of Object.entries(platformLabels(service, live)))
    rules.requireEqual(label, value);
  for (const [index, text] of placement.texts("constraints").entries()) {
    const path = `${placement.at("constraints")}[${index}]`;
    const [, field = "", operator = "", value = ""] =
      /^\s*([\w./-]+)\s*(==|!=)\s*(.*?)\s*$/.exec(text) ?? [];
    const label = NODE_FIELDS[field] ?? /^node\.labels\.(.+)$/.exec(field)?.[1];
    if (field === "node.role") {
      if ((value === "manager") === (operator === "==")) rules.exists(CONTROL_PLANE);
      else rules.forbidLabel(CONTROL_PLANE);
    } else if (label === undefined || !isLabelName(label) || !isLabelValue(value)) {
      placement.remarks.addWarning(path, `${text} has no equivalent: label the nodes`);
    } else if (operator === "==") rules.requireEqual(label, value);
    else rules.isNot(label, [value]);
  }
  for (const preference of placement.mapList("preferences")) {
    const label = /^node\.labels\.(.+)$/.exec(preference.text("spread") ?? "")?.[1];
    if (label !== undefined && isLabelName(label)) rules.spreadOver(label);
    else
      placement.remarks.addWarning(
        preference.at("spread"),
        "is ignored: expected node.labels.NAME",
      );
    preference.reportUnreadFields();
  }
  const most = placement.integer("max_replicas_per_node") ?? 0;
  if (most === 1) rules.addAntiAffinity("kubernetes.io/hostname");
  else if (most > 1)
    placement.remarks.addWarning(
      placement.at("max_replicas_per_node"),
      "has an equivalent only for 1",
    );
  placement.reportUnreadFields();
  return rules.pod;
}
