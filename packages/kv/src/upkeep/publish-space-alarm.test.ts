import { silentLogger, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { AlarmAction, type AlarmMember, type AlarmRequest, AlarmType } from "../gen/rpc.ts";
import { SpaceAlarmPublisher } from "./publish-space-alarm.ts";

it("SpaceAlarmPublisher does not reject writes itself during a CORRUPT alarm, because the log does", () => {
  const isShut: boolean[] = [];
  const full: AlarmMember = { memberId: 1n, alarm: AlarmType.NOSPACE };
  const damaged: AlarmMember = { memberId: 2n, alarm: AlarmType.CORRUPT };
  const declarations: { alarms: readonly AlarmMember[] } = { alarms: [full] };
  const alarm = new SpaceAlarmPublisher({
    memberId: 3n,
    othersHaveSpace: () => Promise.resolve(true),
    quota: {
      isAlarmed: false,
      isAlarmedByDisk: false,
      disarm: () => {},
      setAlarmOfAll: (isOn) => void isShut.push(isOn),
    },
    declarations,
    membership: { isRemoved: () => false },
    isLeader: () => false,
    change: () => Promise.resolve(),
    isDown: () => false,
    clock: new VirtualClock(),
    logger: silentLogger,
  });
  alarm.onApplied();
  declarations.alarms = [full, damaged];
  alarm.onApplied();
  declarations.alarms = [full];
  alarm.onApplied();
  expect(isShut).toEqual([true, false, true]);
});

it("the leader disarms the alarm of a removed member, and no other alarm", async () => {
  const requests: AlarmRequest[] = [];
  const noSpaceAlarm = (memberId: bigint): AlarmMember => ({ memberId, alarm: AlarmType.NOSPACE });
  // Id 1 is a current member and id 2 is a removed member. The alarms for 0 and 7 were raised by an
  // operator.
  const declarations = {
    alarms: [noSpaceAlarm(0n), noSpaceAlarm(7n), noSpaceAlarm(1n), noSpaceAlarm(2n)],
  };
  const leads = { isLeader: false };
  const alarm = new SpaceAlarmPublisher({
    memberId: 3n,
    othersHaveSpace: () => Promise.resolve(true),
    quota: { isAlarmed: false, isAlarmedByDisk: false, disarm: () => {}, setAlarmOfAll: () => {} },
    declarations,
    membership: { isRemoved: (id) => id === 2n },
    isLeader: () => leads.isLeader,
    change: (request) => {
      requests.push(request);
      declarations.alarms = declarations.alarms.filter((one) => one.memberId !== request.memberId);
      return Promise.resolve();
    },
    isDown: () => false,
    clock: new VirtualClock(),
    logger: silentLogger,
  });
  alarm.onMeasured();
  expect(requests).toEqual([]);
  leads.isLeader = true;
  for (let i = 0; i < 3; i++) {
    alarm.onMeasured();
    await new Promise(setImmediate);
  }
  expect(requests).toEqual([
    { action: AlarmAction.DEACTIVATE, memberId: 2n, alarm: AlarmType.NOSPACE },
  ]);
});

it("the leader disarms a member's alarm once the member has been down for 20 s in a row", () => {
  const requests: AlarmRequest[] = [];
  const clock = new VirtualClock();
  const peer = { isDown: true };
  const alarm = new SpaceAlarmPublisher({
    memberId: 3n,
    othersHaveSpace: () => Promise.resolve(true),
    quota: { isAlarmed: false, isAlarmedByDisk: false, disarm: () => {}, setAlarmOfAll: () => {} },
    declarations: { alarms: [{ memberId: 1n, alarm: AlarmType.NOSPACE }] },
    membership: { isRemoved: () => false },
    isLeader: () => true,
    isDown: () => peer.isDown,
    change: (request) => Promise.resolve(requests.push(request)),
    clock,
    logger: silentLogger,
  });
  const lookAfter = (ms: number, isDown: boolean): void => {
    clock.advance(ms);
    peer.isDown = isDown;
    alarm.onMeasured();
  };
  lookAfter(0, true);
  lookAfter(19_000, false);
  lookAfter(1_000, true);
  lookAfter(19_000, true);
  expect(requests).toEqual([]);
  lookAfter(1_000, true);
  expect(requests).toEqual([
    { action: AlarmAction.DEACTIVATE, memberId: 1n, alarm: AlarmType.NOSPACE },
  ]);
});

it.each([
  { cause: "disk", othersHaveSpace: true, published: 0 },
  { cause: "disk", othersHaveSpace: false, published: 1 },
  { cause: "quota", othersHaveSpace: true, published: 1 },
])(
  "SpaceAlarmPublisher publishes an alarm unless the disk is full and other members have space: %j",
  async (one) => {
    const requests: AlarmRequest[] = [];
    const isAlarmedByDisk = one.cause === "disk";
    const alarm = new SpaceAlarmPublisher({
      memberId: 3n,
      othersHaveSpace: () => Promise.resolve(one.othersHaveSpace),
      quota: { isAlarmed: true, isAlarmedByDisk, disarm: () => {}, setAlarmOfAll: () => {} },
      declarations: { alarms: [] },
      membership: { isRemoved: () => false },
      isLeader: () => false,
      change: (request) => Promise.resolve(requests.push(request)),
      isDown: () => false,
      clock: new VirtualClock(),
      logger: silentLogger,
    });
    alarm.onMeasured();
    await new Promise(setImmediate);
    expect(requests).toHaveLength(one.published);
    expect(alarm.isFullAlone).toBe(one.published === 0);
  },
);
