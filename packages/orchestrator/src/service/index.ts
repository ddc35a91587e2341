/** A machine's systemd service. */
export { CONTINUE_SERVICE_ALONE } from "./continue-service.js";
export {
  installService,
  isMachineFolder,
  removeService,
  type ServiceDependencies,
  serviceFolder,
} from "./install-service.js";
export { dataDirOf, formatUnit, SERVICE } from "./systemd-unit.js";
export { upgradeService } from "./upgrade-service.js";
export { SECRET_FLAGS } from "./systemd-unit.js";
