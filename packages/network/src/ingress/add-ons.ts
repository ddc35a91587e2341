/** The program's additions to the ingress. Without them, it follows ingresses and routes alone. */
import type { Secret } from "@sagong/api/gen/core-v1";
import type { Gateway } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import type { ComponentDependencies } from "@sagong/client/controller";
import type { ReservedPaths } from "./http/request-handler.ts";

export interface IngressAddOns {
  /** The hosts whose HTTP requests are redirected to HTTPS. `secretOf` finds TLS secrets. */
  httpsHostsOf(
    object: Ingress | Gateway,
    secretOf: (key: string) => Secret | undefined,
  ): readonly string[];
  openReservedPaths(dependencies: ComponentDependencies): ReservedPaths;
}
