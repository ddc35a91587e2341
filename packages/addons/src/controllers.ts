/** The add-ons of the controller manager. */
import { GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES, INGRESS_CLASSES, INGRESSES } from "@sagong/api";
import type { ControllerAddOns } from "@sagong/controllers";
import { AcmeStarter } from "./acme/starter.ts";
import { isLoadingDump, restartPolicyOf } from "./annotations/index.ts";
import { ConfigRestartController } from "./config-restart/reconciler.ts";
import { SavedClaimController } from "./saved-claims/reconciler.ts";
import { StartOrderController } from "./start-order/reconciler.ts";

/** Only a cluster with an ingress orders certificates. A copy must not contact an authority. */
export function controllerAddOns({
  hasIngress = false,
}: { readonly hasIngress?: boolean } = {}): ControllerAddOns {
  return {
    immediate: (context) => [
      new StartOrderController(context),
      new ConfigRestartController(context),
      new SavedClaimController(context),
    ],
    deferred: (context, serves) => {
      if (!hasIngress || !serves(INGRESSES, INGRESS_CLASSES)) return [];
      const hasGateways = serves(GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES);
      return [new AcmeStarter(context, { hasGateways })];
    },
    // A restore would overwrite the writes that a database confirms while its dump loads.
    isWithheld: isLoadingDump,
    // Under Docker's restart policies, a container that has exited keeps its pod unready for good.
    updatesUnready: (pod) => restartPolicyOf(pod) !== undefined,
  };
}
