/** Checks of a running cluster that need a whole system: systemd-resolved and control groups of version 2. */
import assert from "node:assert/strict";
import type { Machine } from "../../support/machines.js";
import { listensAt, OUTSIDE_ADDRESS, startDaemon } from "../outside.js";
import { eventually, type Stage, WAIT_MS } from "../scenario.js";
import type { Shell } from "../shell.js";

/** A name that only the DNS server of the outside knows. */
const FOREIGN = { name: "shop.example.com", address: "203.0.113.5" } as const;
const MEMORY_BYTES = 32 * 1024 * 1024;

/** Starts a DNS server outside, and tells systemd-resolved about it, as DHCP would. */
export async function useOutsideDns(root: Shell, outside: Machine): Promise<void> {
  await outside.must(`echo ${FOREIGN.name} ${FOREIGN.address} >/tmp/names`);
  await startDaemon(outside, `busybox dnsd -c /tmp/names -i ${OUTSIDE_ADDRESS}`, listensAt(53));
  await root.must(`resolvectl dns eth0 ${OUTSIDE_ADDRESS}`);
  assert.match(await root.must("cat /etc/resolv.conf"), /^nameserver 127\.0\.0\.53$/m);
}

/** Pods resolve foreign names through the cluster's DNS, and with `dnsPolicy: Default` without it. */
export async function checkResolved(stage: Stage): Promise<void> {
  const { user, report } = stage;
  report("names behind systemd-resolved");
  await runPod(stage, "direct", { dnsPolicy: "Default" });
  for (const pod of ["client", "direct"]) {
    const settings = await user.must(`kubectl exec ${pod} -- cat /etc/resolv.conf`);
    assert.doesNotMatch(settings, /127\.0\.0\.53|^search(?: .*)? \.(?: |$)/m);
    await eventually(`${pod} resolves ${FOREIGN.name}`, async () => {
      const answer = await user.must(`kubectl exec ${pod} -- nslookup -type=a ${FOREIGN.name}.`);
      assert.ok(answer.includes(FOREIGN.address), answer);
    });
  }
}

/** A container's group has its limits, and the kernel kills a container that needs more memory. */
export async function checkLimits(stage: Stage): Promise<void> {
  const { user, report } = stage;
  report("limits");
  const resources = { limits: { memory: String(MEMORY_BYTES), cpu: "500m" } };
  await runPod(stage, "limited", { restartPolicy: "Never" }, { resources });
  const files = "/sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max";
  const limits = await user.must(`kubectl exec limited -- cat ${files}`);
  assert.equal(limits, `${MEMORY_BYTES}\n50000 100000`);
  // The command is killed together with the container.
  await user.run(
    `kubectl exec limited -- dd if=/dev/zero of=/dev/null count=1 bs=${2 * MEMORY_BYTES}`,
  );
  const reason = "{.status.containerStatuses[0].state.terminated.reason}";
  await user.must(
    `kubectl wait pod/limited '--for=jsonpath=${reason}=OOMKilled' --timeout=${WAIT_MS}ms`,
  );
}

export async function checkDoctor({ user, report }: Stage): Promise<void> {
  report("doctor");
  const { code, stdout, stderr } = await user.run("sagong doctor");
  console.log(code, stdout, stderr);
}

/** Runs a pod with the image of the pod `client`, and waits until it is ready. */
async function runPod(
  { user }: Stage,
  name: string,
  more: object,
  own: object = {},
): Promise<void> {
  const image = await user.must("kubectl get pod client -o 'jsonpath={.spec.containers[0].image}'");
  const containers = [{ name, image, command: ["sleep", "1000"], ...own }];
  const spec = { terminationGracePeriodSeconds: 1, containers, ...more };
  await user.must(
    `kubectl create -f - && kubectl wait --for=condition=Ready pod/${name} --timeout=${WAIT_MS}ms`,
    { input: JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }) },
  );
}
