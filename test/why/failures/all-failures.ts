import type { Failure } from "../support/failure.ts";
import { ADMISSION_FAILURES } from "./admission.ts";
import { CONTAINER_FAILURES } from "./containers.ts";
import { DELETION_FAILURES } from "./deletion.ts";
import { IMAGE_FAILURES } from "./images.ts";
import { INGRESS_FAILURES } from "./ingresses.ts";
import { POLICY_FAILURES } from "./policies.ts";
import { PROBE_FAILURES } from "./probes.ts";
import { SCHEDULING_FAILURES } from "./scheduling.ts";
import { SERVICE_FAILURES } from "./services.ts";
import { SETTING_FAILURES } from "./settings.ts";
import { STORAGE_FAILURES } from "./storage.ts";
import { WORKLOAD_FAILURES } from "./workloads.ts";

/** Failures whose symptoms take longest come first. */
export const FAILURES: readonly Failure[] = [
  ...WORKLOAD_FAILURES,
  ...POLICY_FAILURES,
  ...PROBE_FAILURES,
  ...SERVICE_FAILURES,
  ...CONTAINER_FAILURES,
  ...STORAGE_FAILURES,
  ...SETTING_FAILURES,
  ...IMAGE_FAILURES,
  ...INGRESS_FAILURES,
  ...ADMISSION_FAILURES,
  ...SCHEDULING_FAILURES,
  ...DELETION_FAILURES,
];
