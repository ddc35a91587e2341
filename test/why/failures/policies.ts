/** Network policies that refuse wanted connections. */
import type { Failure } from "../support/failure.ts";
import { caller, policy, server, service } from "../support/manifests.ts";
import type { Site } from "../support/site.ts";
import { prints } from "../support/symptoms.ts";

const BLOCKED = "https://oneuptime.com/blog/post/2026-02-09-network-policy-blocking-traffic/view";
const IS_REFUSED = prints("front", /Failed to connect|Connection timed out/);

const podsOf = (app: string): object => ({ podSelector: { matchLabels: { app } } });

async function startWith(site: Site, ...policies: readonly object[]): Promise<void> {
  await site.start(...policies, server("api"), service("api"));
  await site.apply(caller("http://api"));
}

export const POLICY_FAILURES: readonly Failure[] = [
  {
    name: "locked",
    title: "a policy closes the namespace, and none lets the client in",
    source: BLOCKED,
    isGreen: true,
    plant: (site) =>
      startWith(
        site,
        policy("default-deny", { podSelector: {}, policyTypes: ["Ingress"] }),
        ...site.pick(
          [],
          [policy("from-front", { ...podsOf("api"), ingress: [{ from: [podsOf("front")] }] })],
        ),
      ),
    symptom: IS_REFUSED,
    subject: "service/api",
    cause: [/default-deny/],
  },
  {
    name: "outbound",
    title: "an egress policy names a label that the server does not have",
    source: "https://oypron.com/posts/kubernetes-network-policies/",
    isGreen: true,
    plant: (site) => {
      const dns = { ports: ["UDP", "TCP"].map((protocol) => ({ protocol, port: 53 })) };
      const egress = [{ to: [podsOf(site.pick("backend", "api"))] }, dns];
      return startWith(
        site,
        policy("only-api", { ...podsOf("front"), policyTypes: ["Egress"], egress }),
      );
    },
    symptom: IS_REFUSED,
    subject: "deployment/front",
    cause: [/only-api/],
  },
  {
    name: "allowed",
    title: "a policy allows the service's port instead of the pod's",
    source: BLOCKED,
    isGreen: true,
    plant: (site) => {
      const ingress = [{ from: [podsOf("front")], ports: [{ port: site.pick(80, 8080) }] }];
      return startWith(site, policy("from-front", { ...podsOf("api"), ingress }));
    },
    symptom: IS_REFUSED,
    subject: "service/api",
    cause: [/from-front/, /\b8080\b/],
  },
];
