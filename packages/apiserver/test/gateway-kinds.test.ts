import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/gateway.networking.k8s.io/v1";

testKinds([
  {
    path: `${GROUP}/gatewayclasses`,
    object: { spec: { controllerName: "example.com/gateways", description: "ours" } },
    row: ["example.com/gateways", "Unknown", "ours"],
    refused: [[{ spec: { controllerName: "x" } }, 'spec.controllerName: Invalid value: "x"']],
    fixed: [[{ spec: { controllerName: "a.b/c" } }, "Value is immutable"]],
    status: { supportedFeatures: [{ name: "HTTPRoute" }] },
  },
  {
    path: `${GROUP}/namespaces/default/gateways`,
    object: {
      spec: {
        gatewayClassName: "sagong",
        listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
      },
    },
    filled: { spec: { listeners: [{ allowedRoutes: { namespaces: { from: "Same" } } }] } },
    row: ["sagong", "", "Unknown"],
    refused: [
      [{ spec: { gatewayClassName: "" } }, "spec.gatewayClassName: Required value"],
      [
        { spec: { listeners: [{ name: "a", port: 0, protocol: "HTTP" }] } },
        "spec.listeners[0].port: Invalid value: 0",
      ],
    ],
    status: { addresses: [{ type: "IPAddress", value: "10.0.0.1" }] },
  },
  {
    path: `${GROUP}/namespaces/default/httproutes`,
    object: {
      spec: {
        parentRefs: [{ name: "edge" }],
        hostnames: ["web.example.com"],
        rules: [{ backendRefs: [{ name: "web", port: 80 }] }],
      },
    },
    filled: {
      spec: {
        parentRefs: [{ kind: "Gateway" }],
        rules: [
          {
            matches: [{ path: { type: "PathPrefix", value: "/" } }],
            backendRefs: [{ kind: "Service", weight: 1 }],
          },
        ],
      },
    },
    row: ['["web.example.com"]'],
    refused: [
      [
        { spec: { rules: [{ matches: [{ path: { value: "x" } }] }] } },
        'spec.rules[0].matches[0].path.value: Invalid value: "x": must be an absolute path',
      ],
      [
        { spec: { rules: [{ backendRefs: [{ name: "web" }] }] } },
        "spec.rules[0].backendRefs[0].port: Required value: Must have port for Service reference",
      ],
      [
        { spec: { rules: [{ filters: [{ type: "URLRewrite" }] }] } },
        "spec.rules[0].filters[0].urlRewrite: Required value",
      ],
    ],
    status: { parents: [] },
  },
  {
    path: `${GROUP}/namespaces/default/referencegrants`,
    object: {
      spec: {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "a" }],
        to: [{ group: "", kind: "Service" }],
      },
    },
    row: [],
    refused: [[{ spec: { to: [] } }, "spec.to: Required value"]],
  },
]);
