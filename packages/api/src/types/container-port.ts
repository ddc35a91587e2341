/** Ports of containers, and the host ports that lead to them. */
import type { Container, ContainerPort } from "../gen/core-v1.ts";
import { portNameErrors } from "../meta/formats.ts";
import {
  combineChecks,
  checkRange,
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  oneOf,
  checkEvenIfMissing,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

export const PROTOCOLS: readonly string[] = ["SCTP", "TCP", "UDP"];
export const checkPortNumber: Check<number> = checkRange(1, 65_535);

/** Checks a port number, or the name of a container's port. A missing port counts as 0, as in Go. */
export const checkPortReference: Check<number | string | undefined> = (port = 0, at, errors) => {
  if (typeof port === "number") checkPortNumber(port, at, errors);
  else checkFormat(portNameErrors)(port, at, errors);
};

const ONE = checkFields<ContainerPort>({
  containerPort: checkEvenIfMissing((port, at, errors) => {
    if (port) checkPortNumber(port, at, errors);
    else errors.required(at);
  }),
  hostPort: (port, at, errors) => {
    if (port !== 0) checkPortNumber(port, at, errors);
  },
  protocol: oneOf(...PROTOCOLS),
});

export const checkPorts: Check<readonly ContainerPort[]> = combineChecks(
  checkNames,
  checkEach(ONE),
);

function checkNames(ports: readonly ContainerPort[], at: string, errors: FieldErrors): void {
  const names = new Set<string>();
  for (const [i, { name }] of ports.entries()) {
    if (!name) continue;
    const wrong = portNameErrors(name);
    for (const why of wrong) errors.invalid(`${at}[${i}].name`, name, why);
    if (names.has(name)) errors.duplicate(`${at}[${i}].name`, name);
    else if (wrong.length === 0) names.add(name);
  }
}

/** Containers that run at the same time cannot share a host port. */
export const checkHostPorts: Check<readonly Container[]> = (containers, at, errors) => {
  const taken = new Set<string>();
  for (const [c, { ports = [] }] of containers.entries()) {
    for (const [i, { protocol = "TCP", hostIP = "", hostPort }] of ports.entries()) {
      if (!hostPort) continue;
      const key = `${protocol}/${hostIP}/${hostPort}`;
      if (taken.has(key)) errors.duplicate(`${at}[${c}].ports[${i}].hostPort`, key);
      taken.add(key);
    }
  }
};
