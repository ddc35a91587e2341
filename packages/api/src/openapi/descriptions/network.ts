/** Texts of `kubectl explain` for services, ingresses and network policies. */
import type { TypeSentences } from "./sentences.ts";

export const NETWORK: TypeSentences = {
  "core.v1.Service": {
    "": "A stable address for a group of pods.",
    spec: "The desired state.",
    status: "Addresses of the load balancer.",
  },
  "core.v1.ServiceSpec": {
    clusterIP:
      "Address of the service in the cluster. Default: assigned by the server. None: the DNS name resolves to the pods' addresses.",
    externalName: "For the type ExternalName: DNS name to which the service refers.",
    externalTrafficPolicy:
      "Pods that get connections from outside. Cluster: pods on all nodes. Local: only pods on the node that received the connection. Default: Cluster.",
    ports: "Ports of the service, and the pods' ports to which they forward.",
    selector:
      "Labels of the pods. Without a selector, you create the service's endpoints yourself.",
    sessionAffinity: "ClientIP: connections of a client always go to the same pod. Default: None.",
    type: "ClusterIP: reachable in the cluster. NodePort: also at a port of every node. LoadBalancer: also at an address outside the cluster. ExternalName: an alias for a DNS name. Default: ClusterIP.",
  },
  "core.v1.ServicePort": {
    name: "Name of the port. Required if the service has several ports.",
    nodePort: "For NodePort and LoadBalancer: port on every node. Default: assigned by the server.",
    port: "Port of the service.",
    protocol: "TCP, UDP or SCTP. Default: TCP.",
    targetPort:
      "Port of the pods, as a number or as the name of a container's port. Default: port.",
  },
  "core.v1.Endpoints": {
    "": "Addresses of the pods behind a service. Replaced by EndpointSlice.",
    subsets: "Groups of addresses with the same ports.",
  },
  "discovery.v1.EndpointSlice": {
    "": "Some of the addresses behind a service.",
    addressType: "IPv4, IPv6 or FQDN. Cannot be changed.",
    endpoints: "Addresses, and whether they are ready.",
    ports: "Ports of all these addresses.",
  },
  "gateway.v1.GatewayClass": {
    "": "A class of gateways, and the controller that implements them.",
  },
  "gateway.v1.Gateway": {
    "": "Accepts requests from outside the cluster, and forwards them by the routes that refer to it.",
  },
  "gateway.v1.HTTPRoute": {
    "": "Forwards a gateway's HTTP requests to services, by host, path, headers and more.",
  },
  "gateway.v1.ReferenceGrant": {
    "": "Allows objects in other namespaces to refer to objects in this namespace.",
  },
  "networking.v1.Ingress": {
    "": "Forwards HTTP requests from outside the cluster to services, by host and path.",
    spec: "The desired state.",
    status: "Addresses at which the ingress is reachable.",
  },
  "networking.v1.IngressSpec": {
    defaultBackend: "Backend for requests that match no rule.",
    ingressClassName:
      "Class of the ingress, which selects its controller. Default: the default class.",
    rules: "Hosts and paths with their backends.",
    tls: "Certificates for hosts.",
  },
  "networking.v1.IngressRule": {
    host: "Host of the request, such as shop.example.com or *.example.com. Default: all hosts.",
    http: "Paths of the host.",
  },
  "networking.v1.HTTPIngressPath": {
    backend: "Backend for requests with this path.",
    path: "Path of the request. It starts with /.",
    pathType:
      "Exact: the whole path must be equal. Prefix: its first elements must be equal. ImplementationSpecific: decided by the controller.",
  },
  "networking.v1.IngressBackend": {
    resource: "Another object in the same namespace, instead of a service.",
    service: "Service in the same namespace, with its port.",
  },
  "networking.v1.IngressTLS": {
    hosts: "Hosts for which the certificate is used.",
    secretName: "Secret with the keys tls.crt and tls.key.",
  },
  "networking.v1.IngressClass": {
    "": "A class of ingresses, and the controller that implements them.",
  },
  "networking.v1.NetworkPolicy": {
    "": "Restricts the connections of the selected pods. Pods without a policy can use all connections.",
    spec: "The allowed connections.",
  },
  "networking.v1.NetworkPolicySpec": {
    egress: "Destinations to which the pods may connect.",
    ingress: "Sources that may connect to the pods.",
    podSelector:
      "Labels of the pods in the namespace to which the policy applies. Empty: all pods.",
    policyTypes:
      "Directions that the policy restricts: Ingress, Egress or both. Default: Ingress, and Egress if there are egress rules.",
  },
  "networking.v1.NetworkPolicyPeer": {
    ipBlock: "Address range.",
    namespaceSelector: "Labels of the other pods' namespaces.",
    podSelector: "Labels of the other pods.",
  },
  "networking.v1.IPAddress": {
    "": "An assigned address, and the object that uses it.",
  },
  "networking.v1.ServiceCIDR": {
    "": "An address range for services.",
  },
};
