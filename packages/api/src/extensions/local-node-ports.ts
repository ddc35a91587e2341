/**
 * On the namespace kube-system, if the cluster runs in a network namespace. The machine then reaches
 * node ports at localhost, and no address of a node or of a load balancer.
 */
export const LOCAL_NODE_PORTS = "sagong.dev/local-node-ports";
