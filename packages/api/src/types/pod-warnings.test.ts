import { expect, it } from "vitest";
import type { Container, ContainerPort, PodSpec } from "../gen/core-v1.ts";
import { podWarnings } from "./pod-warnings.ts";

const container = (name: string, ports: readonly ContainerPort[] = []): Container => ({
  name,
  ports,
});
const only = { containers: [container("a")] };

// The expected texts are those of kube-apiserver.
it.each<readonly [string, PodSpec, readonly string[]]>([
  [
    "ports of several containers",
    {
      initContainers: [container("i", [{ name: "http", containerPort: 80 }])],
      containers: [
        container("a", [
          { name: "http", containerPort: 80 },
          { name: "x", containerPort: 81 },
        ]),
        container("b", [
          { name: "x", containerPort: 81, hostPort: 81 },
          { containerPort: 82, hostIP: "1.2.3.4" },
        ]),
      ],
    },
    [
      "spec.containers[0].ports[0]: duplicate port definition with spec.initContainers[0].ports[0]",
      "spec.containers[1].ports[0]: overlapping port definition with spec.containers[0].ports[1]",
      "spec.containers[1].ports[1]: hostIP set without hostPort: {Name: HostPort:0 ContainerPort:82 Protocol:TCP HostIP:1.2.3.4}",
      'spec.containers[0].ports[0]: duplicate port name "http" with spec.initContainers[0].ports[0], services and probes that select ports by name will use spec.initContainers[0].ports[0]',
      'spec.containers[1].ports[0]: duplicate port name "x" with spec.containers[0].ports[1], services and probes that select ports by name will use spec.containers[0].ports[1]',
    ],
  ],
  [
    "one host port with and without an address",
    {
      containers: [
        container("a", [{ containerPort: 80, hostPort: 90 }]),
        container("b", [
          { containerPort: 80, hostPort: 90, hostIP: "1.2.3.4" },
          { containerPort: 80, hostPort: 91 },
        ]),
      ],
    },
    [
      "spec.containers[1].ports[0]: dangerously ambiguous port definition with spec.containers[0].ports[0]",
    ],
  ],
  [
    "a variable that is set twice",
    {
      containers: [
        {
          name: "a",
          env: [
            { name: "X", value: "1" },
            { name: "X", value: "2" },
          ],
        },
      ],
    },
    [
      'spec.containers[0].env[1]: hides previous definition of "X", which may be dropped when using apply',
    ],
  ],
  [
    "deprecated labels of nodes",
    {
      ...only,
      nodeSelector: { "beta.kubernetes.io/os": "linux", disk: "ssd" },
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: "beta.kubernetes.io/arch", operator: "Exists" }] },
              {},
            ],
          },
          preferredDuringSchedulingIgnoredDuringExecution: [
            {
              weight: 1,
              preference: {
                matchExpressions: [
                  { key: "failure-domain.beta.kubernetes.io/zone", operator: "Exists" },
                ],
              },
            },
          ],
        },
      },
    },
    [
      'spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
      'spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].key: beta.kubernetes.io/arch is deprecated since v1.14; use "kubernetes.io/arch" instead',
      'spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].preference.matchExpressions[0].key: failure-domain.beta.kubernetes.io/zone is deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
    ],
  ],
])("podWarnings() warns about %s", (_, spec, warnings) => {
  expect(podWarnings({ spec })).toEqual(warnings);
});
