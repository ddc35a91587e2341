// @ts-check
/** Asks the server which rights and data a shop has. */
import { CONFIG_MAPS, ifFound, isApiError, PODS } from "@sagong/api";
import { READABLE, VERBS, widgetsOf } from "./rule-manifests.mjs";

/** @typedef {Map<string, readonly string[]>} Holdings Rights or fields, by `namespace kind/name`. */

const REVIEWS = {
  group: "authorization.k8s.io",
  version: "v1",
  resource: "subjectaccessreviews",
  kind: "SubjectAccessReview",
  namespaced: false,
};

/** @param {any} client @param {string} shop @param {readonly any[]} pods @returns {Promise<Holdings>} */
export async function readHoldings(client, shop, pods) {
  /** @type {Holdings} */
  const holdings = new Map();
  const widgets = await client.list(widgetsOf(shop)).catch((/** @type {any} */ error) => {
    // The first change creates the definition.
    if (error.code !== 404) throw error;
  });
  for (const { metadata, spec = {} } of widgets?.items ?? [])
    holdings.set(`${shop} widget/${metadata.name}`, Object.keys(spec));
  if (!pods.some(({ spec }) => spec.serviceAccountName === "reader")) return holdings;
  const user = `system:serviceaccount:${shop}:reader`;
  const actions = [shop, ""].flatMap((namespace) =>
    VERBS.flatMap((verb) => READABLE.map((resource) => ({ namespace, verb, resource }))),
  );
  const allowed = [];
  for (const resourceAttributes of actions) {
    const { status } = await client.create(REVIEWS, {
      metadata: {},
      spec: { user, resourceAttributes },
    });
    if (status.allowed) allowed.push(JSON.stringify(resourceAttributes));
  }
  return holdings.set(`${shop} deployment/reader`, allowed);
}

/**
 * The server's answer to one more pod of each deployment, by `namespace kind/name`. An empty message
 * admits the pod.
 * @param {any} client @param {readonly any[]} deployments
 * @returns {Promise<import("./compare.mjs").Health["refusals"]>}
 */
export async function readRefusals(client, deployments) {
  const refusals = new Map();
  for (const { metadata, spec } of deployments.filter((one) => one.spec.replicas > 0)) {
    const { namespace, name, generation } = metadata;
    const own = { ...spec.template.metadata, namespace, name: `${name}-next` };
    const message = await client
      .create(PODS, { metadata: own, spec: spec.template.spec }, { dryRun: true })
      .then(
        () => "",
        (/** @type {unknown} */ error) => {
          if (isApiError(error)) return error.message;
          throw error;
        },
      );
    refusals.set(`${namespace} deployment/${name}`, { generation, message });
  }
  return refusals;
}

/**
 * The value that each running pod would get from the settings now, by its UID.
 * @param {any} client @param {string} namespace @param {readonly any[]} pods
 * @returns {Promise<Holdings>}
 */
export async function readVariables(client, namespace, pods) {
  const settings = await ifFound(client.get(CONFIG_MAPS, { namespace, name: "settings" }));
  const running = pods.filter(({ status }) => settings && status.phase === "Running");
  const valueOf = (/** @type {any} */ { valueFrom }) =>
    `${valueFrom?.configMapKeyRef?.key}=${settings.data[valueFrom?.configMapKeyRef?.key]}`;
  return new Map(
    running.map(({ metadata, spec }) => [metadata.uid, spec.containers[0].env?.map(valueOf) ?? []]),
  );
}
