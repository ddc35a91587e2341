/** Probes: their intervals, thresholds and handlers. */
import type { Probe } from "../gen/core-v1.ts";
import { combineChecks, type Check, checkFields, checkPositive } from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { defineDefaults, type TypeDefinition } from "../validation/type-definition.ts";
import { checkNotNegative } from "../validation/validate-amount.ts";
import { checkQuestion } from "./probe-and-lifecycle-handlers.ts";

export const PROBE: TypeDefinition<Probe> = defineDefaults<Probe>({
  timeoutSeconds: 1,
  periodSeconds: 10,
  successThreshold: 1,
  failureThreshold: 3,
});

const ANY = combineChecks(
  checkQuestion,
  checkFields<Probe>({
    initialDelaySeconds: checkNotNegative,
    timeoutSeconds: checkNotNegative,
    periodSeconds: checkNotNegative,
    successThreshold: checkNotNegative,
    failureThreshold: checkNotNegative,
    terminationGracePeriodSeconds: checkPositive,
  }),
);

/** Liveness and startup probes need only one success. */
const ONCE = combineChecks(
  ANY,
  ({ successThreshold = 1 }: Probe, at: string, errors: FieldErrors) => {
    if (successThreshold !== 1)
      errors.invalid(`${at}.successThreshold`, successThreshold, "must be 1");
  },
);

/** A failed readiness probe does not stop the container, so there is no grace period. */
const READINESS = combineChecks(
  ANY,
  ({ terminationGracePeriodSeconds: grace }: Probe, at, errors) => {
    if (grace !== undefined)
      errors.invalid(
        `${at}.terminationGracePeriodSeconds`,
        grace,
        "must not be set for readinessProbes",
      );
  },
);

export const PROBES: Readonly<
  Record<"livenessProbe" | "readinessProbe" | "startupProbe", Check<Probe>>
> = { livenessProbe: ONCE, readinessProbe: READINESS, startupProbe: ONCE };
