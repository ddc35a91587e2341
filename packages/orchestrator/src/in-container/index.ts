/** A cluster inside one container. */
export {
  BASE_IMAGE,
  chooseContainer,
  type ContainerChoice,
  type ContainerFlags,
  requirePodNetwork,
} from "./choose-container.ts";
export {
  ContainerCluster,
  type ContainerContext,
  isContainerRunning,
} from "./container-cluster.ts";
export { ENGINES, readContainerRecord } from "./container-record.ts";
export { runHostRelay } from "./host-relay.ts";
export type { ClusterAccess } from "./node-messages.ts";
export { openRelays } from "./port-relay.ts";
export { clusterPorts, containerLayout, INNER_DATA_DIR, RELAY_KEY } from "./run-arguments.ts";
export { shareImage, shareWithCluster } from "./share-image.ts";
