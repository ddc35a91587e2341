/** The add-ons of the API server. */
import type { ApiServerAddOns } from "@sagong/apiserver";
import {
  BACKUP,
  IMAGE_ACTIONS,
  imageActionPath,
  namesAnnotationError,
  NETWORK_SYSCTLS,
  SERVICE_REVISION,
  ULIMITS,
} from "./annotations/index.ts";
import { ROLES } from "./roles.ts";
import { START_ORDER } from "./start-order/admission.ts";

export const API_SERVER_ADD_ONS: ApiServerAddOns = {
  plugins: [START_ORDER],
  findAnnotationError: namesAnnotationError,
  privileges: {
    // The ulimits `nice` and `rtprio` let a process take the CPU from all others.
    patterns: { [NETWORK_SYSCTLS]: /^/, [ULIMITS]: /nice|rtprio/ },
    reason: "kernel settings",
    detail: `pod must not set ${NETWORK_SYSCTLS}, or nice or rtprio in ${ULIMITS}`,
  },
  secretAnnotation: BACKUP,
  // A field in the templates of Compose services would restart all deployed ones.
  declinesToken: ({ metadata }) => metadata.annotations?.[SERVICE_REVISION] !== undefined,
  agentActions: ["/backups", ...IMAGE_ACTIONS.map(imageActionPath)],
  roles: ROLES,
};
