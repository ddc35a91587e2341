// @ts-check
/** Creates and updates of built-in kinds, in each media type. */
import { encodeMessage, envelopeHeader } from "@sagong/api/codec";
import * as limits from "@sagong/api/limits";
import { loadSchema } from "@sagong/api/load-schema";
import {
  sizesByValueCount,
  configMap,
  deployment,
  deploymentsPath,
  keys,
  configMapsPath,
  nameOf,
  post,
  times,
  ENTRIES,
  storedSizeOf,
} from "./shapes.mjs";

const schema = loadSchema();
const PROTOBUF = "application/vnd.kubernetes.protobuf";
const YAML = "application/yaml";
const YAML_DEPLOYMENT = `metadata: {name: a}
spec:
  selector: {matchLabels: {app: a}}
  template:
    metadata: {labels: {app: a}}
    spec:
      containers:
      - name: main
        image: a
        env:
`;
const YAML_HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n";
/** @param {number} count */
export const yamlMap = (count) => YAML_HEAD + times(count, (i) => `  ${nameOf(i)}: v\n`).join("");

/** @param {ReturnType<typeof configMap>} object */
function protobuf({ apiVersion, kind, ...rest }) {
  const bytes = encodeMessage(schema, "io.k8s.api.core.v1.ConfigMap", rest);
  return Buffer.concat([envelopeHeader({ apiVersion, kind }, bytes.length), bytes]);
}

/** @param {number} count */
export const env = (count) => times(count, (i) => ({ name: nameOf(i), value: "v" }));

/** @type {readonly import("./shapes.mjs").Row[]} */
export const WRITE_ROWS = [
  {
    name: "create: bytes of one text",
    usual: 1_000,
    limit: 1_048_000,
    past: limits.MAX_BODY_BYTES,
    requests: (n, ns) => [post(configMapsPath(ns), configMap({ a: "<\n".repeat(n / 2) }))],
  },
  {
    name: "create: keys",
    ...ENTRIES,
    requests: (n, ns) => [post(configMapsPath(ns), configMap(keys(n)))],
  },
  {
    name: "create: keys in protobuf",
    ...ENTRIES,
    requests: (n, ns) => [
      {
        ...post(configMapsPath(ns), protobuf(configMap(keys(n)))),
        type: PROTOBUF,
        accept: PROTOBUF,
      },
    ],
  },
  {
    name: "create: keys in YAML",
    ...ENTRIES,
    requests: (n, ns) => [{ ...post(configMapsPath(ns), yamlMap(n)), type: YAML }],
  },
  {
    name: "create: variables in YAML",
    ...ENTRIES,
    // A variable has 18 tokens.
    past: Math.ceil(limits.MAX_YAML_TOKENS / 18),
    requests: (n, ns) => {
      const lines = times(n, (i) => `        - name: ${nameOf(i)}\n          value: v\n`);
      return [{ ...post(deploymentsPath(ns), YAML_DEPLOYMENT + lines.join("")), type: YAML }];
    },
  },
  {
    name: "create: YAML aliases of 10 kB",
    usual: 2,
    limit: 100,
    past: 5_000,
    requests: (n, ns) => {
      const aliases = times(n, (i) => `  ${nameOf(i)}: *a\n`).join("");
      const body = `${YAML_HEAD}  a: &a ${"x".repeat(10_000)}\n${aliases}`;
      return [{ ...post(configMapsPath(ns), body), type: YAML }];
    },
  },
  {
    name: "create: unknown and duplicate fields",
    ...ENTRIES,
    limit: ENTRIES.limit / 2,
    requests: (n, ns) => {
      const fields = times(n, (i) => `"${nameOf(i)}":1.0,"${nameOf(i)}":1`).join(",");
      return [post(configMapsPath(ns), `{"metadata":{"name":"a"},${fields}}`)];
    },
  },
  {
    name: "create: invalid labels",
    ...ENTRIES,
    status: 422,
    requests: (n, ns) => [post(configMapsPath(ns), configMap({}, { labels: keys(n, "-") }))],
  },
  {
    name: "create: variables",
    ...ENTRIES,
    requests: (n, ns) => [post(deploymentsPath(ns), deployment({ env: env(n) }))],
  },
  {
    name: "create: variables with one name",
    ...ENTRIES,
    requests: (n, ns) => [
      post(deploymentsPath(ns), deployment({ env: times(n, () => ({ name: "a" })) })),
    ],
  },
  {
    name: "create: containers of a pod",
    usual: 2,
    limit: 5_000,
    past: sizesByValueCount(3).limit,
    requests: (n, ns) => {
      const containers = times(n, (i) => ({ name: nameOf(i), image: "a" }));
      const pod = { metadata: { name: "a" }, spec: { containers } };
      return [
        post(`/api/v1/namespaces/${ns}/serviceaccounts`, { metadata: { name: "default" } }),
        post(`/api/v1/namespaces/${ns}/pods`, pod),
      ];
    },
  },
  {
    name: "create: volumes with mounts",
    ...sizesByValueCount(6),
    requests: (n, ns) => {
      const volumes = times(n, (i) => ({ name: nameOf(i), emptyDir: {} }));
      const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
      return [post(deploymentsPath(ns), deployment({ volumeMounts }, { volumes }))];
    },
  },
  {
    name: "create: ports",
    ...ENTRIES,
    requests: (n, ns) => [
      post(
        deploymentsPath(ns),
        deployment({ ports: times(n, (i) => ({ containerPort: i + 1, name: nameOf(i) })) }),
      ),
    ],
  },
  {
    name: "create: digits of a quantity",
    usual: 3,
    limit: limits.MAX_QUANTITY_CHARACTERS,
    past: 3_000_000,
    requests: (n, ns) => [
      post(deploymentsPath(ns), deployment({ resources: { limits: { cpu: "7".repeat(n) } } })),
    ],
  },
  {
    name: "update: keys",
    ...ENTRIES,
    requests: (n, ns) => [
      post(configMapsPath(ns), configMap(keys(storedSizeOf(n)))),
      { method: "PUT", path: `${configMapsPath(ns)}/a`, body: configMap(keys(n, "v")) },
    ],
  },
  {
    name: "update: field managers",
    usual: 3,
    limit: limits.MAX_FIELD_MANAGERS,
    past: limits.MAX_FIELD_MANAGERS + 1,
    requests: (n, ns) => {
      const type = { operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1" };
      const managedFields = times(n, (i) => {
        const fieldsV1 = { "f:data": { [`f:${nameOf(i)}`]: {} } };
        return { manager: nameOf(i), ...type, fieldsV1 };
      });
      const body = configMap({ a: "b" }, { managedFields });
      return [
        post(configMapsPath(ns), configMap({})),
        { method: "PUT", path: `${configMapsPath(ns)}/a`, body },
      ];
    },
  },
];
