/** A machine's systemd service. */
export {
  installService,
  isMachineFolder,
  removeService,
  type ServiceDependencies,
  serviceFolder,
} from "./install-service.js";
export { dataDirOf, formatUnit, SERVICE } from "./systemd-unit.js";
export { upgradeService } from "./upgrade-service.js";
