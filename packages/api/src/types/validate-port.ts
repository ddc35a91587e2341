/** Checks for required port numbers and port names. */
import { checkPortNumber, checkPortReference } from "../types/container-port.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

export function validatePort(port: number | undefined, at: string, errors: FieldErrors): void {
  if (port === undefined) errors.required(at);
  else checkPortNumber(port, at, errors);
}

/** Checks a port number, or the name of a container's port. */
export const validateTargetPort: (port: number | string, at: string, errors: FieldErrors) => void =
  checkPortReference;
