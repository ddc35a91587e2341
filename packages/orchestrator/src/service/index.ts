/** A machine's systemd service. */
export { CONTINUE_SERVICE_ALONE } from "./continue-service.ts";
export {
  installService,
  isMachineFolder,
  removeService,
  type ServiceDependencies,
  serviceFolder,
} from "./install-service.ts";
export { dataDirOf, formatUnit, SERVICE } from "./systemd-unit.ts";
export { upgradeService } from "./upgrade-service.ts";
export { SECRET_FLAGS } from "./systemd-unit.ts";
