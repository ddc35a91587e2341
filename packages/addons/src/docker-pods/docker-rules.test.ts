import { expect, it } from "vitest";
import { containerSecurity } from "../../../node/src/agent/pod/security-context.ts";
import { RESTART_POLICY, SERVICE_REVISION } from "../annotations/index.ts";
import { dockerIsolationOf } from "./container-settings.ts";
import { DOCKER_RULES } from "./docker-rules.ts";

it.each([
  [{}, undefined, undefined],
  [{ [RESTART_POLICY]: "no" }, undefined, "RuntimeDefault"],
  [{ [SERVICE_REVISION]: "run" }, undefined, "RuntimeDefault"],
  [{ [RESTART_POLICY]: "no" }, { type: "Unconfined" }, "Unconfined"],
])("a pod with %j and the profile %j filters by %s", (annotations, seccompProfile, type) => {
  const pod = { metadata: { annotations } };
  const container = { name: "c", securityContext: { seccompProfile } };
  const { seccomp } = containerSecurity(pod, container, "/", dockerIsolationOf(pod, container));
  expect(seccomp?.type).toBe(type);
});

it("hides the variables of services from a Compose service without a token", () => {
  const pod = { metadata: { annotations: { [SERVICE_REVISION]: "1" } } };
  expect(dockerIsolationOf(pod, { name: "c" }).hidesServiceVariables).toBe(true);
  expect(dockerIsolationOf({ metadata: {} }, { name: "c" }).hidesServiceVariables).toBe(false);
});

it("namesOf() resolves the host gateway to the node's address, and searches the peers", () => {
  const annotations = {
    "sagong.dev/host-gateway": "host.docker.internal,my_host",
    "sagong.dev/names": "a=web",
  };
  const node = { hostIp: "192.0.2.1", names: { servers: [], domain: "cluster.local" } };
  expect(DOCKER_RULES.namesOf({ metadata: { uid: "u-1", annotations } }, node)).toMatchObject({
    hostAliases: [{ ip: "192.0.2.1", hostnames: ["host.docker.internal", "my_host"] }],
    searches: ["u-1.peers.cluster.local"],
  });
});
