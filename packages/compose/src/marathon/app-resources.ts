import type { Fields } from "../source/fields.js";
import { bytesQuantity, cpuQuantity, MIB } from "../source/quantities.js";
import type { ContainerSettings } from "../workload.js";

/** CPU becomes a request and memory a limit, which corresponds to Mesos. */
export function resourcesOf(app: Fields): Pick<ContainerSettings, "resources"> {
  const [cpus, mem, disk, gpus] = ["cpus", "mem", "disk", "gpus"].map(
    (key) => app.number(key) ?? 0,
  );
  const memory = mem ? { memory: bytesQuantity(Math.round(mem * MIB)) } : {};
  const devices = gpus ? { "nvidia.com/gpu": String(gpus) } : {};
  const requests = {
    ...(cpus ? { cpu: cpuQuantity(cpus) } : {}),
    ...memory,
    ...(disk ? { "ephemeral-storage": bytesQuantity(Math.round(disk * MIB)) } : {}),
  };
  const most = app.fields("resourceLimits");
  const cpuLimit = most.text("cpus");
  const memoryLimit = most.text("mem");
  most.loseRest();
  const limits = {
    ...(cpuLimit === undefined || cpuLimit === "unlimited"
      ? {}
      : { cpu: cpuQuantity(Number(cpuLimit)) }),
    ...(memoryLimit === "unlimited"
      ? {}
      : memoryLimit === undefined
        ? memory
        : { memory: `${memoryLimit}Mi` }),
    ...devices,
  };
  if (Object.keys(requests).length + Object.keys(limits).length === 0) return {};
  return {
    resources: {
      ...(Object.keys(requests).length > 0 ? { requests } : {}),
      ...(Object.keys(limits).length > 0 ? { limits } : {}),
    },
  };
}
