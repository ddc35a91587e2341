/**
 * Returns the port of localhost at which browsers reach an ingress with this HTTP port. They refuse
 * the default, 10080 (Fetch Standard, "Port blocking"), so the ingress then opens a second port.
 */
export function browserPortOf(httpPort: number): number {
  return httpPort === 10_080 ? 10_008 : httpPort;
}
