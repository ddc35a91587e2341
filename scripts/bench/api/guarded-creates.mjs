// @ts-check
/**
 * The cost of admission: creates pods with and without matching policies, next to a webhook that
 * applies to other objects.
 */
import { median } from "../shared/statistics.mjs";
import { measureCreates } from "./api-loads.mjs";

const GROUP = "/apis/admissionregistration.k8s.io/v1";
/** Time until the API server applies new policies and webhooks. */
const SETTLED_MS = 500;
const match = {
  resourceRules: [
    { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
  ],
};
const EXPRESSIONS = [
  "object.spec.containers.all(c, has(c.resources.requests))",
  "object.spec.containers.all(c, !c.image.endsWith(':latest'))",
  "'app' in object.metadata.labels && !object.spec.?hostNetwork.orValue(false)",
];

/** @type {readonly { path: string, object: { metadata: { name: string }, [field: string]: unknown } }[]} */
const GUARDS = [
  ...EXPRESSIONS.flatMap((expression, i) => {
    const metadata = { name: `bench-${i}` };
    const policy = { metadata, spec: { matchConstraints: match, validations: [{ expression }] } };
    const binding = { metadata, spec: { policyName: metadata.name, validationActions: ["Deny"] } };
    return [
      { path: `${GROUP}/validatingadmissionpolicies`, object: policy },
      { path: `${GROUP}/validatingadmissionpolicybindings`, object: binding },
    ];
  }),
  {
    path: `${GROUP}/validatingwebhookconfigurations`,
    object: {
      metadata: { name: "bench" },
      webhooks: [
        {
          name: "others.example.com",
          clientConfig: { url: "https://127.0.0.1:1/" },
          rules: [{ ...match.resourceRules[0], resources: ["configmaps"] }],
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
        },
      ],
    },
  },
];

/**
 * Measures both cases in alternation, so that other work on the machine affects both.
 * @param {import("./api-loads.mjs").Bench} bench
 * @param {{ count: number, rounds: number }} load
 * @returns {Promise<import("./api-loads.mjs").Row[]>}
 */
export async function measureGuardedCreates(bench, { count, rounds }) {
  const { client } = bench;
  /** @type {{ free: import("./api-loads.mjs").Row[], guarded: import("./api-loads.mjs").Row[] }} */
  const rows = { free: [], guarded: [] };
  for (let round = 0; round < rounds; round++) {
    for (const kind of /** @type {const} */ (["free", "guarded"])) {
      if (kind === "guarded") {
        for (const { path, object } of GUARDS)
          await client.send(path, { method: "POST", body: JSON.stringify(object) });
        await new Promise((resolve) => setTimeout(resolve, SETTLED_MS));
      }
      const namespace = `${kind}-${round}`;
      const body = JSON.stringify({ metadata: { name: namespace } });
      await client.send("/api/v1/namespaces", { method: "POST", body });
      rows[kind].push(await measureCreates(bench, { namespace, count }));
      if (kind === "guarded")
        for (const { path, object } of GUARDS)
          await client.send(`${path}/${object.metadata.name}`, { method: "DELETE" });
    }
  }
  return [
    medianRow("create pods, no policy", rows.free),
    medianRow("create pods, 3 policies, a webhook", rows.guarded),
  ];
}

/** @param {string} name @param {import("./api-loads.mjs").Row[]} rows */
function medianRow(name, rows) {
  const apiMicros = median(rows.map((row) => row.apiMicros ?? 0));
  const storeMicros = median(rows.map((row) => row.storeMicros ?? 0));
  const middle = rows.find((row) => row.apiMicros === apiMicros) ?? rows[0];
  return { name, figure: middle?.figure ?? "", target: "", apiMicros, storeMicros };
}
