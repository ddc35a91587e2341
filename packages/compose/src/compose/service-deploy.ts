/** Converts `deploy`, and the older fields for the same settings: replicas, resources, placement and updates. */
import type { Container } from "@sagong/api/gen/core-v1";
import { type Fields, unexpected } from "../source/fields.js";
import { NodeRules } from "../source/node-rules.js";
import { cpuQuantity, sizeQuantity } from "../source/quantities.js";
import type { PodSettings, Rollout } from "../workload.js";
import { durationSeconds } from "./healthcheck.js";

type Quantities = Readonly<Record<string, string>>;

export function resourcesOf(service: Fields): Container["resources"] {
  const resources = service.fields("deploy").fields("resources");
  const [limits, reservations] = [resources.fields("limits"), resources.fields("reservations")];
  const all = {
    limits: {
      ...quantities({ cpu: cpus(service, "cpus"), memory: size(service, "mem_limit") }),
      ...quantities({ cpu: cpus(limits, "cpus"), memory: size(limits, "memory") }),
      ...gpus(service.fields("deploy"), reservations),
    },
    requests: {
      ...quantities({ memory: size(service, "mem_reservation") }),
      ...quantities({ cpu: cpus(reservations, "cpus"), memory: size(reservations, "memory") }),
    },
  };
  limits.loseRest({ pids: "is limited by the node" });
  reservations.loseRest();
  resources.loseRest();
  const said = Object.entries(all).filter(([, amounts]) => Object.keys(amounts).length > 0);
  return said.length === 0 ? undefined : Object.fromEntries(said);
}

function quantities(given: Readonly<Record<string, string | undefined>>): Quantities {
  return Object.fromEntries(
    Object.entries(given).flatMap(([name, amount]) =>
      amount === undefined ? [] : [[name, amount]],
    ),
  );
}

function cpus(fields: Fields, key: string): string | undefined {
  const value = fields.number(key);
  return value === undefined || value === 0 ? undefined : cpuQuantity(value);
}

function size(fields: Fields, key: string): string | undefined {
  const text = fields.text(key);
  if (text === undefined || text === "0") return undefined;
  const quantity = sizeQuantity(text);
  if (quantity !== undefined) return quantity;
  throw unexpected(fields.at(key), text, "a size such as 512m or 2g");
}

/** The resource name is that of NVIDIA's device plug-in. */
function gpus(deploy: Fields, reservations: Fields): Quantities {
  const devices = reservations.each("devices");
  let count = 0;
  for (const device of devices) {
    const isGpu = device.texts("capabilities").includes("gpu");
    const ids = device.texts("device_ids").length;
    const said = device.text("count");
    device.pass("driver", "options");
    device.loseRest();
    if (isGpu) count += said === undefined || said === "all" ? Math.max(1, ids) : Number(said);
    else deploy.remarks.lose(device.path, "is not a GPU: use a device plug-in");
  }
  return count > 0 ? { "nvidia.com/gpu": String(count) } : {};
}

export function rolloutOf(deploy: Fields): Rollout | undefined {
  const update = deploy.fields("update_config");
  if (update.keys.length === 0) return undefined;
  const parallel = update.integer("parallelism") ?? 1;
  const many = parallel === 0 ? "100%" : parallel;
  const delay = update.text("delay");
  const isStartFirst = update.text("order") === "start-first";
  const failure = update.text("failure_action") ?? "pause"; // Same as in Kubernetes.
  if (failure !== "pause") {
    deploy.remarks.lose(update.at("failure_action"), "is not automatic: use kubectl rollout undo");
  }
  update.pass("monitor", "max_failure_ratio");
  update.loseRest();
  const minReadySeconds =
    delay === undefined || /^0\w*$/.test(delay)
      ? undefined
      : durationSeconds(delay, update.at("delay"));
  return {
    ...(isStartFirst
      ? { maxSurge: many, maxUnavailable: 0 }
      : { maxSurge: 0, maxUnavailable: many }),
    minReadySeconds,
  };
}

const NODE_FIELDS: Readonly<Record<string, string>> = {
  "node.hostname": "kubernetes.io/hostname",
  "node.platform.os": "kubernetes.io/os",
  "node.platform.arch": "kubernetes.io/arch",
};
const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

export function placementOf(service: Fields, app: string): PodSettings {
  const placement = service.fields("deploy").fields("placement");
  const rules = new NodeRules(app);
  const [, system, machine] = /^(\w+)(?:\/(\w+))?/.exec(service.text("platform") ?? "") ?? [];
  if (system !== undefined && machine !== undefined) rules.equals("kubernetes.io/arch", machine);
  for (const [index, text] of placement.texts("constraints").entries()) {
    const path = `${placement.at("constraints")}[${index}]`;
    const [, field = "", operator = "", value = ""] =
      /^\s*([\w./-]+)\s*(==|!=)\s*(.*?)\s*$/.exec(text) ?? [];
    const label = NODE_FIELDS[field] ?? /^node\.labels\.(.+)$/.exec(field)?.[1];
    if (field === "node.role") {
      if ((value === "manager") === (operator === "==")) rules.exists(CONTROL_PLANE);
      else rules.isAbsent(CONTROL_PLANE);
    } else if (label === undefined) {
      placement.remarks.lose(path, `${text} has no equivalent: label the nodes`);
    } else if (operator === "==") rules.equals(label, value);
    else rules.isNot(label, [value]);
  }
  for (const preference of placement.each("preferences")) {
    const label = /^node\.labels\.(.+)$/.exec(preference.text("spread") ?? "")?.[1];
    if (label !== undefined) rules.spread(label);
    preference.loseRest();
  }
  const most = placement.integer("max_replicas_per_node") ?? 0;
  if (most === 1) rules.apart("kubernetes.io/hostname");
  else if (most > 1)
    placement.remarks.lose(placement.at("max_replicas_per_node"), "has an equivalent only for 1");
  placement.loseRest();
  return rules.pod;
}
