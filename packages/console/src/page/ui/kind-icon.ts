/** The icons of kinds. All kinds that are not listed share one icon. */
import {
  Activity,
  Box,
  Boxes,
  CalendarClock,
  Copy,
  Database,
  FileCog,
  Folder,
  Gauge,
  Globe,
  HardDrive,
  KeyRound,
  Layers,
  ListChecks,
  type LucideIcon,
  Network,
  Puzzle,
  Rocket,
  Route,
  DoorOpen,
  Scaling,
  Server,
  Shapes,
  Shield,
  ShieldCheck,
  UserRound,
  Waypoints,
  Archive,
} from "lucide-preact";
import { pluralOf } from "../../table/plural-of.ts";

const ICONS: Readonly<Record<string, LucideIcon>> = {
  Pod: Box,
  Deployment: Rocket,
  ReplicaSet: Copy,
  StatefulSet: Layers,
  DaemonSet: Boxes,
  Job: ListChecks,
  CronJob: CalendarClock,
  HorizontalPodAutoscaler: Scaling,
  PodDisruptionBudget: ShieldCheck,
  Service: Network,
  Endpoints: Waypoints,
  EndpointSlice: Waypoints,
  Ingress: Globe,
  IngressClass: Globe,
  Gateway: DoorOpen,
  GatewayClass: DoorOpen,
  HTTPRoute: Route,
  NetworkPolicy: Shield,
  ConfigMap: FileCog,
  Secret: KeyRound,
  PersistentVolumeClaim: Archive,
  PersistentVolume: HardDrive,
  StorageClass: Database,
  Node: Server,
  Namespace: Folder,
  Event: Activity,
  ResourceQuota: Gauge,
  LimitRange: Gauge,
  ServiceAccount: UserRound,
  Role: ShieldCheck,
  RoleBinding: ShieldCheck,
  ClusterRole: ShieldCheck,
  ClusterRoleBinding: ShieldCheck,
  CustomResourceDefinition: Puzzle,
};

const BY_NAME = new Map(
  Object.entries(ICONS).flatMap(([kind, icon]) => [
    [kind.toLowerCase(), icon],
    [pluralOf(kind).toLowerCase().replaceAll(" ", ""), icon],
  ]),
);

/** Returns the icon of a kind (`Deployment`) or of a type (`deployments.apps`). */
export function kindIcon(kindOrType: string): LucideIcon {
  const [name = ""] = kindOrType.toLowerCase().split(".");
  return BY_NAME.get(name) ?? Shapes;
}
