/** Everything that the client port serves, from the tables that the server itself uses. */
import { assert } from "@sagong/base";
import type { ServiceDescriptor } from "@sagong/rpc";
import { ElectionService } from "../gen/election.ts";
import { LockService } from "../gen/lock.ts";
import {
  AuthService,
  ClusterService,
  KvService,
  LeaseService,
  MaintenanceService,
  WatchService,
} from "../gen/rpc.ts";
import { FollowService } from "../gen/follow.ts";
import { MonitorService } from "../gen/monitor.ts";
import { METHODS } from "../rpc/methods.ts";

export { HTTP_ROUTES } from "../http/http-handler.ts";

export const SERVICES: readonly ServiceDescriptor[] = [
  KvService,
  WatchService,
  LeaseService,
  ClusterService,
  MaintenanceService,
  AuthService,
  FollowService,
  MonitorService,
  LockService,
  ElectionService,
];

export function servedMethods(): readonly ServiceDescriptor["methods"][string][] {
  const methods = SERVICES.flatMap((service) => Object.values(service.methods));
  assert(methods.length === METHODS.size, "every service with access rules is listed here");
  return methods;
}
