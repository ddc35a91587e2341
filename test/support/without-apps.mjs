// @ts-check
/** With `--import`, makes the program behave as if it were built without the app platform. */
import { registerHooks } from "node:module";

const REFUSED = /^@sagong\/(?:addons|apps|compose)(?:\/|$)/;
/** The entries from which the program registers add-ons. */
const REGISTERED = /^@sagong\/addons(?:\/(?:apiserver|controllers|dns|ingress|node))?$/;
const NO_ADD_ONS = `data:text/javascript,
  export let API_SERVER_ADD_ONS, DNS_ADD_ONS, INGRESS_ADD_ONS, NODE_ADD_ONS;
  export function controllerAddOns() {}`;

registerHooks({
  resolve(specifier, context, next) {
    if (REGISTERED.test(specifier)) return { url: NO_ADD_ONS, shortCircuit: true };
    // Tools such as `sagong why` read the annotations.
    if (REFUSED.test(specifier) && !context.parentURL?.includes("/packages/insight/"))
      throw new Error(`${context.parentURL} imports ${specifier}, which this program lacks`);
    return next(specifier, context);
  },
});
