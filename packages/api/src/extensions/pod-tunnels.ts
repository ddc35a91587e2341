/** The tunnels that carry the traffic of pods between machines. */

/** Annotation of a Node: its public key. Two nodes with keys use WireGuard. */
export const WIREGUARD_KEY = "sagong.dev/wireguard-key";
export const WIREGUARD_PORT = 51_871;
export const WIREGUARD_DEVICE_PREFIX = "sagong-wg";

/**
 * Annotation of a Node. Two nodes with the value `always` use VXLAN even on one link, because many
 * rented networks drop packets with the addresses of pods.
 */
export const NODE_TUNNEL = "sagong.dev/tunnel";
/** Default port of Linux and flannel. */
export const VXLAN_PORT = 8472;
