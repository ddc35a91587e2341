import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { forbiddenSysctl } from "./safe-sysctls.ts";

const findForbiddenSysctls = (
  names: readonly string[],
  spec: Partial<NonNullable<Pod["spec"]>> = {},
) => {
  const sysctls = names.map((name) => ({ name, value: "1" }));
  return forbiddenSysctl({
    metadata: {},
    spec: { containers: [], securityContext: { sysctls }, ...spec },
  });
};

it("forbiddenSysctl() allows only sysctls that are isolated per pod", () => {
  expect(
    findForbiddenSysctls(["net.ipv4.tcp_rmem", "net/ipv4/tcp_wmem", "kernel.shm_rmid_forced"]),
  ).toBeUndefined();
  const sentence = 'forbidden sysctl: "fs.mount-max" not allowlisted';
  expect(findForbiddenSysctls(["net.ipv4.tcp_rmem", "fs.mount-max"])).toBe(sentence);
  expect(findForbiddenSysctls(["net.ipv4.tcp_rmem"], { hostNetwork: true })).toBe(
    'forbidden sysctl: "net.ipv4.tcp_rmem" not allowed with host net enabled',
  );
  expect(findForbiddenSysctls(["net.ipv4.tcp_rmem"], { hostIPC: true })).toBeUndefined();
  expect(findForbiddenSysctls(["kernel.shm_rmid_forced"], { hostIPC: true })).toBe(
    'forbidden sysctl: "kernel.shm_rmid_forced" not allowed with host ipc enabled',
  );
});
