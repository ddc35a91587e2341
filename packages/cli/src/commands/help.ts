/** Returns the text of `sagong --help`. */
export function sagongHelp(): string {
  return `sagong: an etcd and a Kubernetes control plane in one package

Usage: sagong <command> [flags]

Run an app:
  dev                 run the app of this folder while you work on it
  deploy              release the app of this folder on your servers
  releases            list the releases of the app
  rollback            restore an earlier release

Run a cluster:
  start               run a whole cluster on this machine
  stop                stop the cluster of a data folder
  doctor              check this machine and its cluster, or a store, and show fixes
  init                start the first machine of a control plane on several machines
  join                add this machine to a cluster, as a node or to the control plane
  token               manage the tokens with which other machines join
  node remove         remove a machine from the cluster
  backup              save a cluster in one file; back up and restore volumes
  certs               show when certificates expire, and renew the authorities
  upgrade             restart the control plane's machines with a new version, one by one
  uninstall           remove the service, pods, network rules and data of this machine
  alerts              print alerting rules for Prometheus

Run single components:
  store               run one member of the store, with etcd's flags
  apiserver           serve the Kubernetes API on a store (Sagong's, or etcd)
  controller-manager  run the controllers
  scheduler           assign pods to nodes
  node                run pods on this machine
  proxy               forward connections to services to their pods
  dns                 resolve the DNS names of services and pods
  ingress             forward HTTP requests to services, according to ingresses

Manage objects, on any Kubernetes API server:
  status              show the incidents, apps and latest changes of a cluster
  console             open the web console of a cluster
  mcp                 offer status, why and plan to an AI agent (Model Context Protocol)
  import              convert compose files and Marathon apps to manifests
  apply               create or update objects from manifests
  diff                show what apply would change
  plan                show what apply would do to objects, pods and nodes
  what-if             show what would happen to pods if nodes or workloads changed
  create              create objects from manifests or from flags
  edit                change objects in an editor
  get                 show objects as a table, YAML or JSON, and watch them
  describe            show objects in detail, with their events
  why                 explain why an object is pending, failing or not deleted
  history             show the changes of an object, and who made them
  undo                restore an earlier state of an object
  delete              delete objects
  logs                show the logs of a pod's containers
  exec                run a command in a container
  port-forward        forward ports of this machine to a pod
  cp                  copy files to or from a container
  label               set, change and remove labels
  annotate            set, change and remove annotations
  explain             explain a kind and its fields
  scale               set the number of replicas
  rollout             watch, undo, restart, pause or resume a rollout
  top                 show the CPU and memory usage of nodes and pods
  wait                wait until objects have a condition, or until the cluster is ready

Write operators:
  operator            write the manifests that install an operator
  types               write TypeScript types for custom resources
  envtest             let test suites in Go run on Sagong instead of etcd and kube-apiserver

Manage container images:
  image               pull, push, list, load, save, build and remove images
  registry            run an image registry for docker, podman, skopeo and others

Use the store directly:
  kv                  put, get, watch and more, with etcdctl's commands
  chaos               kill, pause and cut off leaders, and check the store and your program

Set up your shell:
  completion          print a script that completes commands and flags: bash, zsh or fish

Examples:
  sagong start --data-dir ./.sagong
  sagong start --single --members 1
  sagong apply -f web.yaml && sagong rollout status deployment/web
  sagong get pods --watch

Use "sagong <command> --help" for the flags of a command, "sagong --version" for the version.
`;
}
