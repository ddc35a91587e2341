const FOREVER = ["sleep", "infinity"];

/** A pod's spec with one container, which runs this command as a process of the machine. */
export function podSpec(command: readonly string[] = FOREVER, more: object = {}): object {
  const containers = [{ name: "main", image: "none", command }];
  return { terminationGracePeriodSeconds: 0, containers, ...more };
}

/** Common part of the specs of workloads. */
export function workloadSpec(app: string, spec: object = podSpec()): object {
  const labels = { app };
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
}
