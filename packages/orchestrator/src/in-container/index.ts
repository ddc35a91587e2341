/** A cluster inside one container. */
export {
  BASE_IMAGE,
  chooseContainer,
  type ContainerChoice,
  type ContainerFlags,
  requirePodNetwork,
} from "./choose-container.js";
export {
  ContainerCluster,
  type ContainerContext,
  isContainerRunning,
} from "./container-cluster.js";
export { ENGINES, readContainerRecord } from "./container-record.js";
export type { ClusterAccess } from "./node-messages.js";
export { offerContainer } from "./offer-container.js";
export { openRelays, readContainerNetwork, userAddressFilter } from "./port-relay.js";
export { clusterPorts, containerLayout, INNER_DATA_DIR } from "./run-arguments.js";
export { shareImage, shareWithCluster } from "./share-image.js";
