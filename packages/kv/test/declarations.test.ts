/** Tests that operator-raised alarms and downgrades reach every member and survive a restart. */
import { encodeUtf8 } from "@sagong/base";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  DowngradeAction,
  DowngradeRequest,
  KvService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
  StatusRequest,
} from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const { alarm, downgrade, status } = MaintenanceService.methods;
const key = encodeUtf8("a");
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[] = [];

async function start(): Promise<void> {
  members = await Promise.all(configs.map((config, i) => startMember(config, { seed: i })));
}

let configs: Awaited<ReturnType<typeof clusterConfigs>>;
beforeAll(async () => {
  dir = await temporaryDir();
  configs = await clusterConfigs(dir.path, 2);
  await start();
});

afterAll(async () => {
  await Promise.all(members.map(stopMember));
  await dir.remove();
});

/** Returns the answer of each member to a put. */
function putOnEachMember() {
  return Promise.all(
    members.map(({ channel }) =>
      channel.unary(KvService.methods.put, PutRequest.create({ key })).then(
        () => "put",
        (error: unknown) => String(error),
      ),
    ),
  );
}

it("an alarm or a downgrade applies to all members, and survives restarts until it is cleared", async () => {
  const [first, second] = members;
  if (!first || !second) throw new Error("no members");
  const raised = { memberId: 7n, alarm: AlarmType.CORRUPT };
  await first.channel.unary(alarm, { action: AlarmAction.ACTIVATE, ...raised });
  const version = "3.5.0";
  await second.channel.unary(downgrade, { action: DowngradeAction.ENABLE, version });
  const corrupt = "RpcError: etcdserver: corrupt cluster";
  expect(await putOnEachMember()).toEqual([corrupt, corrupt]);

  await Promise.all(members.map(stopMember));
  await start();
  expect(await putOnEachMember()).toEqual([corrupt, corrupt]);
  for (const { channel } of members) {
    // Reads still work, and bring the member up to date.
    await channel.unary(KvService.methods.range, RangeRequest.create({ key }));
    expect((await channel.unary(alarm, AlarmRequest.create())).alarms).toEqual([raised]);
    expect(await channel.unary(status, StatusRequest.create())).toMatchObject({
      errors: ["memberID:7 alarm:CORRUPT "],
      downgradeInfo: { enabled: true, targetVersion: version },
    });
  }

  const [again] = members;
  await again?.channel.unary(alarm, { action: AlarmAction.DEACTIVATE, ...raised });
  const cancel = DowngradeRequest.create({ action: DowngradeAction.CANCEL });
  await again?.channel.unary(downgrade, cancel);
  expect(await putOnEachMember()).toEqual(["put", "put"]);
});

it("the status lists an alarm with member ID 0 without naming a member", async () => {
  const [first] = members;
  if (!first) throw new Error("no members");
  const raised = { memberId: 0n, alarm: AlarmType.NOSPACE };
  await first.channel.unary(alarm, { action: AlarmAction.ACTIVATE, ...raised });
  const { errors } = await first.channel.unary(status, StatusRequest.create());
  expect(errors).toEqual(["alarm:NOSPACE "]);
  await first.channel.unary(alarm, { action: AlarmAction.DEACTIVATE, ...raised });
});
