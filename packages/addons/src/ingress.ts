/** The add-ons of the ingress. */
import type { IngressAddOns } from "@sagong/network/ingress";
import { AcmeChallenges } from "./acme/acme-challenges.ts";
import { issuedHostsOf } from "./annotations/index.ts";

export const INGRESS_ADD_ONS: IngressAddOns = {
  httpsHostsOf: issuedHostsOf,
  openReservedPaths: (dependencies) => new AcmeChallenges(dependencies),
};
