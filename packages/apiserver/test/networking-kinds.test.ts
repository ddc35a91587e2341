import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/networking.k8s.io/v1";
const backend = { service: { name: "web", port: { number: 80 } } };

testKinds([
  {
    path: `${GROUP}/namespaces/default/ingresses`,
    object: {
      spec: {
        ingressClassName: "nginx",
        defaultBackend: backend,
        tls: [{ hosts: ["*.example.com"], secretName: "cert" }],
        rules: ["a", "b", "c", "d"].map((host) => ({
          host: `${host}.example.com`,
          http: { paths: [{ path: "/", pathType: "Prefix", backend }] },
        })),
      },
    },
    row: ["nginx", "a.example.com,b.example.com,c.example.com + 1 more...", "", "80, 443"],
    refused: [
      [
        { spec: { rules: null, defaultBackend: null } },
        "spec: Invalid value: null: either `defaultBackend` or `rules` must be specified",
      ],
      [
        { spec: { rules: [{ http: { paths: [{ path: "a//b", pathType: "Exact", backend }] } }] } },
        `spec.rules[0].http.paths[0].path: Invalid value: "a//b": must be an absolute path, spec.rules[0].http.paths[0].path: Invalid value: "a//b": must not contain '//'`,
      ],
      [
        { spec: { defaultBackend: { service: { port: { name: "http" } } } } },
        'spec.defaultBackend: Invalid value: "": cannot set both port name & port number',
      ],
      [
        { spec: { rules: [{ host: "10.0.0.1" }] } },
        'spec.rules[0].host: Invalid value: "10.0.0.1": must be a DNS name, not an IP address',
      ],
    ],
    fixed: [[{ spec: { ingressClassName: "A" } }, 'spec.ingressClassName: Invalid value: "A"']],
    status: { loadBalancer: { ingress: [{ ip: "10.0.0.9" }] } },
  },
  {
    path: `${GROUP}/ingressclasses`,
    object: {
      spec: {
        controller: "example.com/ingress",
        parameters: { apiGroup: "example.com", kind: "Settings", name: "own" },
      },
    },
    filled: { metadata: { generation: 1 }, spec: { parameters: { scope: "Cluster" } } },
    row: ["example.com/ingress", "Settings.example.com/own"],
    refused: [
      [
        { spec: { controller: "example.com" } },
        'spec.controller: Invalid value: "example.com": must be a domain-prefixed path (such as "acme.io/foo")',
      ],
      [
        { spec: { parameters: { scope: "Namespace" } } },
        "spec.parameters.namespace: Required value: `parameters.scope` is set to 'Namespace'",
      ],
    ],
    fixed: [
      [
        { spec: { controller: "example.com/other" } },
        'spec.controller: Invalid value: "example.com/other": field is immutable',
      ],
    ],
  },
  {
    path: `${GROUP}/namespaces/default/networkpolicies`,
    object: {
      spec: {
        podSelector: { matchLabels: { app: "db" } },
        egress: [
          {
            ports: [{ port: 53, endPort: 54 }],
            to: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.1.0.0/16"] } }],
          },
        ],
      },
    },
    filled: {
      spec: {
        policyTypes: ["Ingress", "Egress"],
        egress: [{ ports: [{ port: 53, protocol: "TCP" }] }],
      },
    },
    row: ["app=db"],
    warning: "not enforced: pods that share their machine's network",
    refused: [
      [
        { spec: { ingress: [{ from: [{}] }] } },
        "spec.ingress[0].from[0]: Required value: must specify a peer",
      ],
      [
        {
          spec: {
            egress: [{ to: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["11.0.0.0/16"] } }] }],
          },
        },
        'spec.egress[0].to[0].ipBlock.except[0]: Invalid value: "11.0.0.0/16": must be a strict subset of `cidr`',
      ],
      [
        { spec: { podSelector: { matchExpressions: [{ key: "a", operator: "In" }] } } },
        "spec.podSelector.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
      ],
    ],
    fixed: [
      [
        { spec: { policyTypes: ["Both"] } },
        'spec.policyTypes[0]: Unsupported value: "Both": supported values: "Ingress", "Egress"',
      ],
    ],
  },
  {
    path: `${GROUP}/ipaddresses`,
    name: "10.96.0.7",
    object: {
      spec: { parentRef: { resource: "services", namespace: "default", name: "web" } },
    },
    row: ["services/default/web"],
    refused: [
      [{ metadata: { name: "web" } }, "must be a valid IP address"],
      [{ spec: { parentRef: null } }, "spec.parentRef: Required value"],
    ],
    fixed: [[{ spec: { parentRef: { name: "b" } } }, "field is immutable"]],
  },
  {
    path: `${GROUP}/servicecidrs`,
    object: { spec: { cidrs: ["10.97.0.0/16"] } },
    row: ["10.97.0.0/16"],
    refused: [
      [{ spec: { cidrs: [] } }, "spec.cidrs: Required value: at least one CIDR required"],
      [
        { spec: { cidrs: ["10.97.0.1/16"] } },
        'spec.cidrs[0]: Invalid value: "10.97.0.1/16": must not have bits set beyond the prefix length',
      ],
    ],
    fixed: [
      [
        { spec: { cidrs: ["10.98.0.0/16"] } },
        'spec.cidrs[0]: Invalid value: "10.98.0.0/16": field is immutable',
      ],
    ],
    status: {
      conditions: [
        {
          type: "Ready",
          status: "True",
          reason: "Ready",
          message: "",
          lastTransitionTime: "2026-01-01T00:00:00Z",
        },
      ],
    },
  },
]);
