/** Checks of a running cluster that need a whole system: systemd-resolved and control groups of version 2. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import type { Machine } from "../../support/machines.ts";
import { pod } from "../app-objects.ts";
import { portCheckCommand, OUTSIDE_ADDRESS, startDaemon } from "../outside.ts";
import { REGISTRY, type ScenarioContext, WAIT_MS } from "../scenario.ts";
import type { Shell } from "../shell.ts";

/** A name that only the DNS server of the outside knows. */
const FOREIGN = { name: "shop.example.com", address: "203.0.113.5" } as const;
const MEMORY_BYTES = 32 * 1024 * 1024;

/** The pod for `checkPodDns()` and `checkLimits()`. */
export function limitedPod(image: string): object {
  const resources = { limits: { memory: String(MEMORY_BYTES), cpu: "500m" } };
  const container = { image, command: ["sleep", "1000"], resources };
  return pod("limited", container, { dnsPolicy: "Default", restartPolicy: "Never" });
}

/** Starts a DNS server outside, and tells systemd-resolved about it, as DHCP would. */
export async function useOutsideDns(root: Shell, outside: Machine): Promise<void> {
  const server = fileURLToPath(new URL("dns-server.ts", import.meta.url));
  const line = `${process.execPath} ${server} ${FOREIGN.name} ${FOREIGN.address}`;
  await startDaemon(outside, line, portCheckCommand(53));
  await root.runOrThrow(`resolvectl dns eth0 ${OUTSIDE_ADDRESS}`);
  assert.match(await root.runOrThrow("cat /etc/resolv.conf"), /^nameserver 127\.0\.0\.53$/m);
}

/**
 * Checks that pods resolve external names through the cluster's DNS, and bypass it with `dnsPolicy:
 * Default`.
 */
export async function checkPodDns({ user, report }: ScenarioContext): Promise<void> {
  report("names behind systemd-resolved");
  const look = `cat /etc/resolv.conf; nslookup -type=a ${FOREIGN.name}.`;
  for (const name of ["client", "limited"]) {
    const seen = await user.runOrThrow(`kubectl exec ${name} -- sh -c '${look}'`);
    assert.doesNotMatch(seen, /127\.0\.0\.53|^search(?: .*)? \.(?: |$)/m);
    assert.ok(seen.includes(FOREIGN.address), seen);
  }
}

/**
 * Checks that a container's cgroup has the container's limits, and that the kernel kills a
 * container that needs more memory.
 */
export async function checkLimits({ user, report }: ScenarioContext): Promise<void> {
  report("limits");
  const files = "/sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max";
  const limits = await user.runOrThrow(`kubectl exec limited -- cat ${files}`);
  assert.equal(limits, `${MEMORY_BYTES}\n50000 100000`);
  // The command is killed together with the container.
  await user.run(
    `kubectl exec limited -- dd if=/dev/zero of=/dev/null count=1 bs=${2 * MEMORY_BYTES}`,
  );
  const reason = "{.status.containerStatuses[0].state.terminated.reason}";
  await user.runOrThrow(
    `kubectl wait pod/limited '--for=jsonpath=${reason}=OOMKilled' --timeout=${WAIT_MS}ms`,
  );
}

/**
 * Debian's AppArmor profile blocks pasta. The doctor reports this as long as slirp4netns is
 * missing.
 */
export async function checkConfinedPasta({ root, user, report }: ScenarioContext): Promise<void> {
  report("doctor without slirp4netns");
  await root.runOrThrow("mv /usr/bin/slirp4netns /root");
  const { stdout } = await user.run(`sagong doctor --registry=${REGISTRY}`);
  assert.match(stdout, /AppArmor .* keeps pasta out.*\n.*Fix: .*install slirp4netns/);
  await root.runOrThrow("mv /root/slirp4netns /usr/bin");
}

/** The doctor finds no problem on a machine on which everything works. */
export async function checkDoctor({ user, report }: ScenarioContext): Promise<void> {
  report("doctor");
  console.log(await user.runOrThrow(`sagong doctor --registry=${REGISTRY}`));
}
