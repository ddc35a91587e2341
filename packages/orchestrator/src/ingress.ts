// Ingresses and gateways. This separate entry point does not load the other components.
export { ipFamilyOf } from "@sagong/api/meta/ip-address";
export { connectWithKubeconfig } from "@sagong/client/connect-with-kubeconfig";
export {
  INGRESS_DEFAULTS,
  type IngressOptions,
  type RunningIngress,
  startIngress,
} from "@sagong/network/ingress/start-ingress";
export {
  type ParentChannel,
  startIngressWorker,
} from "@sagong/network/ingress/workers/start-ingress-worker";
export type { WorkerProgram } from "@sagong/network/ingress/workers/worker-process";
