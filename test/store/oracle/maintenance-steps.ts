/**
 * Steps for maintenance, health and lease renewal. Parts of an answer that depend on the server's
 * storage are not compared.
 */
import {
  AlarmAction,
  type AlarmResponse,
  AlarmType,
  AuthService,
  DowngradeAction,
  LeaseKeepAliveRequest,
  LeaseService,
  MaintenanceService,
  SnapshotRequest,
} from "@sagong/kv/testing";
import { HealthService, type MethodDescriptor } from "@sagong/rpc";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import { createHash } from "node:crypto";
import { aLease, aRevision } from "./kv-steps.ts";
import { callStep, type CallStep } from "./step.ts";

const maintenance = MaintenanceService.methods;
const HASH_BYTES = 32;

export const aMaintenanceStep: Arbitrary<CallStep> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc
      .record({
        action: fc.constantFrom(...Object.values(AlarmAction)),
        memberId: fc.constantFrom(0n, 1n, 2n),
        alarm: fc.constantFrom(...Object.values(AlarmType)),
      })
      // An alarm without a kind has no meaning, and crashes etcd if it belongs to no member.
      .filter(({ action, alarm }) => action === AlarmAction.GET || alarm !== AlarmType.NONE)
      .map((fields) => comparedStep(maintenance.alarm, fields, sortedAlarms)),
  },
  {
    weight: 3,
    arbitrary: fc.constant(
      comparedStep(maintenance.status, {}, ({ header, errors, isLearner }) => ({
        header: { revision: header?.revision },
        errors: errors.toSorted(),
        isLearner,
      })),
    ),
  },
  { weight: 1, arbitrary: fc.constant(callStep(maintenance.defragment, {})) },
  {
    weight: 1,
    arbitrary: fc.constant(comparedStep(maintenance.hash, {}, ({ header }) => ({ header }))),
  },
  {
    weight: 3,
    arbitrary: aRevision.map((revision) =>
      comparedStep(maintenance.hashKv, { revision }, ({ header, compactRevision }) => ({
        header,
        compactRevision,
      })),
    ),
  },
  { weight: 1, arbitrary: fc.constant(snapshotStep()) },
  // etcd sends no header in the response to a leadership transfer.
  {
    weight: 2,
    arbitrary: fc
      .constantFrom(0n, 1n, 201n, 202n)
      .map((targetId) => comparedStep(maintenance.moveLeader, { targetId }, () => ({}))),
  },
  {
    weight: 1,
    arbitrary: fc
      .record({
        action: fc.constantFrom(...Object.values(DowngradeAction)),
        version: fc.constantFrom("", "nonsense", "1.0", "99.0"),
      })
      .map((fields) => callStep(maintenance.downgrade, fields)),
  },
  { weight: 1, arbitrary: fc.constant(callStep(AuthService.methods.authStatus, {})) },
  {
    weight: 1,
    arbitrary: fc
      .constantFrom("", "nobody's")
      .map((service) => callStep(HealthService.methods.check, { service })),
  },
);

/** One stream that renews leases one after another. */
export const aRenewal: Arbitrary<CallStep> = fc
  .array(aLease, { minLength: 1, maxLength: 3 })
  .map((ids) => {
    const method = LeaseService.methods.leaseKeepAlive;
    return {
      kind: "call",
      path: method.path,
      request: { ids },
      send: async (channel, names, options) => {
        const call = channel.duplex(method, options);
        for (const id of ids) await call.send(names.toServer(LeaseKeepAliveRequest.create({ id })));
        call.end();
        const renewed = [];
        for await (const response of call.responses) renewed.push(response);
        return { renewed };
      },
    };
  });

/** `tell` returns the parts of the response that must be equal. */
function comparedStep<Request, Response>(
  method: MethodDescriptor<Request, Response, "unary">,
  fields: Partial<Request>,
  tell: (response: Response) => unknown,
): CallStep {
  const request = method.request.create(fields);
  return {
    kind: "call",
    path: method.path,
    request,
    send: async (channel, names, options) =>
      tell(await channel.unary(method, names.toServer(request), options)),
  };
}

/** Sorted alarms without the header, which etcd 3.4 does not send. */
function sortedAlarms({ alarms }: AlarmResponse): unknown {
  const rank = ({ memberId, alarm }: (typeof alarms)[number]): number =>
    Number(memberId) * 10 + alarm;
  return { alarms: alarms.toSorted((a, b) => rank(a) - rank(b)) };
}

/**
 * Checks only that the snapshot is complete, as `etcdctl snapshot save` does. Its pages differ
 * between servers.
 */
function snapshotStep(): CallStep {
  return {
    kind: "call",
    path: maintenance.snapshot.path,
    request: {},
    send: async (channel, _names, options) => {
      const blobs: Uint8Array[] = [];
      const stream = channel.serverStream(maintenance.snapshot, SnapshotRequest.create(), options);
      for await (const { blob } of stream) blobs.push(blob);
      const file = Buffer.concat(blobs);
      const [pages, hash] = [file.subarray(0, -HASH_BYTES), file.subarray(-HASH_BYTES)];
      const isWhole = createHash("sha256").update(pages).digest().equals(hash);
      return { isWhole, isInPages: pages.length > 0 && pages.length % 512 === 0 };
    },
  };
}
