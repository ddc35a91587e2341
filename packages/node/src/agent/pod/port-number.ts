import type { Container } from "@sagong/api/gen/core-v1";

/**
 * Resolves a probe's or hook's port, given as a number, a container port's name, or a numeric
 * string.
 */
export function portNumber(port: string | number, container: Container): number {
  const value = findPort(port, container);
  if (value === undefined) throw new Error(`couldn't find port: "${port}"`);
  return value;
}

/** Returns undefined if the container has no port with that name. */
export function findPort(port: string | number, { ports }: Container): number | undefined {
  if (typeof port === "number") return port;
  const value = ports?.find(({ name }) => name === port)?.containerPort ?? Number(port);
  return Number.isInteger(value) ? value : undefined;
}
