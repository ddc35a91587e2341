// @ts-check
/** Generates the edits of a shop's service, ingress and network policy. Pure. */
import * as make from "./manifests.mjs";

/**
 * @param {import("./data-edits.mjs").ShopAccess} shop
 * @param {{ hasUser: boolean, onService: () => void }} setting `onService` is called when the service is applied.
 * @returns {[string, () => import("./generate-changes.mjs").Action][]}
 */
export function networkEdits({ namespace, pick, set }, { hasUser, onService }) {
  const service = (/** @type {object} */ fields) => {
    onService();
    return applying(
      make.service(namespace, { app: "web", port: 80, targetPort: "http", ...fields }),
    );
  };
  const backends = [{}, {}, { name: "wbe" }, { port: 81 }, hasUser ? {} : { className: "nginx" }];
  const peers = [[], [{}], [{ from: [{ podSelector: { matchLabels: { app: "db" } } }] }]];
  return [
    ["change the selector", () => service({ app: pick(["web", "wbe"]) })],
    [
      "change a port of the service",
      () =>
        service(
          pick([
            { port: 81 },
            { targetPort: 8080 },
            { targetPort: 9090 },
            { targetPort: "htp" },
            {},
          ]),
        ),
    ],
    ["change the port of web", () => applying(set("web", { port: pick([8080, 9090]) }))],
    [
      "edit the ingress",
      () =>
        applying(
          make.ingress(namespace, {
            name: "web",
            port: 80,
            className: "sagong",
            ...pick(backends),
          }),
        ),
    ],
    ["edit the network policy", () => applying(make.networkPolicy(namespace, pick(peers)))],
  ];
}

/** @param {...import("./manifests.mjs").Manifest} apply */
function applying(...apply) {
  return { apply };
}
