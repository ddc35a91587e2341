/** Offers this pod's network under the given name. Other pods in the namespace can join it. */
export const OFFER_NETWORK = "sagong.dev/offer-network";
/** Runs the pod's containers in the network that another pod offers under this name. */
export const JOIN_NETWORK = "sagong.dev/join-network";
